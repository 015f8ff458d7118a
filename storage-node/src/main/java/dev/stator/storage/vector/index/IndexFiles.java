package dev.stator.storage.vector.index;

import dev.stator.model.Bytes;
import dev.stator.model.table.VectorIndex;
import dev.stator.runtime.file.TemporaryDirectory;
import dev.stator.storage.vector.distance.Similarity;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collection;
import org.apache.lucene.index.IndexWriter;
import org.apache.lucene.index.IndexWriterConfig;
import org.apache.lucene.index.ReaderManager;
import org.apache.lucene.index.SegmentInfos;
import org.apache.lucene.index.Term;
import org.apache.lucene.store.AlreadyClosedException;
import org.apache.lucene.store.Directory;
import org.apache.lucene.store.MMapDirectory;
import org.apache.lucene.store.NoLockFactory;
import org.apache.lucene.util.IOUtils;
import org.jspecify.annotations.Nullable;

/**
 * An open index. Thread-safe. Changes are visible after {@link #refresh} and durable after {@link
 * #commit}. After any failure, the caller closes it.
 */
public final class IndexFiles implements AutoCloseable {
  /**
   * Lucene warns that its own SIMD code is off, which Stator does not use. The field keeps the
   * logger, and so its level, from being collected.
   */
  private static final java.util.logging.Logger LIBRARY_LOG =
      java.util.logging.Logger.getLogger("org.apache.lucene");

  static {
    LIBRARY_LOG.setLevel(java.util.logging.Level.SEVERE);
  }

  private final Path path;
  private final VectorIndex definition;
  private final Directory directory;
  private final ExplicitMerges merges = new ExplicitMerges();
  private final IndexWriter writer;
  private final ReaderManager readers;
  private final SegmentSizes sizes = new SegmentSizes();
  private volatile boolean closed;

  private IndexFiles(Path path, VectorIndex definition, Directory directory) throws IOException {
    this.path = path;
    this.definition = definition;
    this.directory = directory;
    this.writer =
        new IndexWriter(
            directory,
            new IndexWriterConfig(null)
                .setCodec(GraphFormat.codec())
                .setMergePolicy(merges)
                .setMergeScheduler(merges.scheduler())
                .setMaxFullFlushMergeWaitMillis(0)
                .setCommitOnClose(false));
    try {
      this.readers = new ReaderManager(writer);
    } catch (IOException | RuntimeException e) {
      IOUtils.closeWhileHandlingException(writer);
      throw e;
    }
  }

  /**
   * Opens the last commit in a directory, or an empty index if there is none.
   *
   * @param keys null if the files are not encrypted
   */
  public static IndexFiles open(Path path, VectorIndex definition, @Nullable FileKeys keys)
      throws IOException {
    Directory plain =
        new MMapDirectory(path, NoLockFactory.INSTANCE) {
          @Override
          public void sync(Collection<String> names) throws IOException {
            if (!TemporaryDirectory.contains(path)) {
              super.sync(names);
            }
          }
        };
    var directory =
        keys == null ? plain : new EncryptedDirectory(plain, path, keys, definition.dimensions());
    try {
      return new IndexFiles(path, definition, directory);
    } catch (IOException | RuntimeException e) {
      IOUtils.closeWhileHandlingException(directory);
      throw e;
    }
  }

  /** Adds an entry, or replaces the one with its key. */
  public void put(IndexEntry entry) throws IOException {
    writer.updateDocument(
        term(entry.key()), Fields.document(entry, Similarity.of(definition.distance())));
  }

  public void delete(Bytes key) throws IOException {
    writer.deleteDocuments(term(key));
  }

  private static Term term(Bytes key) {
    return new Term(Fields.KEY, Fields.ref(key));
  }

  /** Writes the buffered changes as a flat segment, and shows them to later snapshots. */
  public void refresh() throws IOException {
    readers.maybeRefreshBlocking();
  }

  /** Returns the state at the last refresh, or null if the index is closed. */
  public @Nullable IndexSnapshot snapshot() throws IOException {
    try {
      return new IndexSnapshot(readers.acquire(), definition, sizes, () -> closed);
    } catch (AlreadyClosedException e) {
      return null;
    }
  }

  /** Runs at most one merge on this thread, and returns whether it did. Closing aborts it. */
  public boolean merge(Segment.Planner planner) throws IOException {
    return merge(planner, () -> {});
  }

  /** Like {@link #merge(Segment.Planner)}, and calls {@code pace} often during the merge. */
  public boolean merge(Segment.Planner planner, Runnable pace) throws IOException {
    boolean merged = merges.run(writer, planner, pace);
    if (merged) {
      refresh();
    }
    return merged;
  }

  public synchronized void commit() throws IOException {
    if (writer.hasUncommittedChanges()) {
      writer.commit();
    }
  }

  /** Commits, and makes an empty directory a copy of the index by linking its files. */
  public synchronized void copyTo(Path target) throws IOException {
    writer.commit();
    for (String name : SegmentInfos.readLatestCommit(directory).files(true)) {
      try {
        Files.createLink(target.resolve(name), path.resolve(name));
      } catch (IOException | UnsupportedOperationException noLinks) {
        Files.copy(path.resolve(name), target.resolve(name));
      }
    }
  }

  /** Discards the changes since the last commit. Open snapshots remain usable. */
  @Override
  public synchronized void close() {
    closed = true;
    IOUtils.closeWhileHandlingException(readers, writer, directory);
  }
}
