package dev.stator.control.core.metadata.apply;

import dev.stator.control.core.clock.ClusterTime;
import dev.stator.control.core.metadata.AppliedEntry;
import dev.stator.control.core.metadata.MapHistory;
import dev.stator.control.core.metadata.Metadata;
import dev.stator.control.core.metadata.MetadataCodec;
import dev.stator.control.core.metadata.MetadataCommand;
import dev.stator.control.core.metadata.MetadataCommand.ReadmitNode;
import dev.stator.control.core.metadata.MetadataResult;
import dev.stator.control.core.metadata.MetadataStateCodec;
import dev.stator.control.core.metadata.PlacedMetadata;
import dev.stator.control.core.metadata.StateSource;
import dev.stator.model.version.UnsupportedVersionException;
import dev.stator.replication.LogPosition;
import dev.stator.replication.Peer;
import dev.stator.replication.ReplicatedState;
import dev.stator.runtime.file.ChecksummedFile;
import dev.stator.runtime.file.DurableFile;
import dev.stator.runtime.file.MirroredFile;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.zip.CRC32C;
import java.util.zip.CheckedOutputStream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The metadata on one member: an immutable value in memory that every entry replaces, and a file
 * that is rewritten when the log requests a flush. The file includes its log position, so a restart
 * replays exactly the entries that the file lacks.
 */
public final class MetadataState implements ReplicatedState<MetadataResult> {
  /**
   * The cluster property with the time at which the members were last equal. It is removed when
   * they differ.
   */
  public static final String MEMBERS_EQUAL_KEY = "scrub/members";

  private static final Logger LOG = LoggerFactory.getLogger(MetadataState.class);

  private final MirroredFile file;
  private final Path fetched;
  private final boolean durable;
  private final Supplier<ClusterTime> clock;
  private final StateSource source;
  private final MapHistory history;
  private final CompletableFuture<Void> rejected = new CompletableFuture<>();
  private volatile PlacedMetadata current = PlacedMetadata.NONE;
  private volatile long fetchedChecksum;
  private volatile Consumer<AppliedEntry> listener = _ -> {};
  private boolean replaced;

  /**
   * @param folder the directory of the state file
   * @param durable false to skip fsync
   * @param clock the time for the entries that this member proposes
   */
  public MetadataState(
      Path folder,
      boolean durable,
      Supplier<ClusterTime> clock,
      StateSource source,
      MapHistory history) {
    this.file = MirroredFile.of(folder.resolve("metadata"));
    this.fetched = folder.resolve("metadata.fetched");
    this.durable = durable;
    this.clock = clock;
    this.source = source;
    this.history = history;
  }

  /** The metadata as this member has applied it. */
  public Metadata metadata() {
    return current.metadata();
  }

  /** Sets the listener that is called after each entry. It must not block or throw. */
  public void onApplied(Consumer<AppliedEntry> listener) {
    this.listener = listener;
  }

  public PlacedMetadata placed() {
    return current;
  }

  /** Writes the whole state and its position in the log. */
  public void writeTo(OutputStream out) throws IOException {
    MetadataStateCodec.write(current, out);
  }

  /** Fails if the log or a peer's state is of a version that this process does not support. */
  public CompletionStage<Void> rejected() {
    return rejected.minimalCompletionStage();
  }

  private PlacedMetadata read(InputStream in) throws IOException {
    try (in) {
      return MetadataStateCodec.read(in);
    } catch (UnsupportedVersionException e) {
      rejected.completeExceptionally(e);
      throw new IOException(e.getMessage(), e);
    }
  }

  @Override
  public String groupName() {
    return "the control plane";
  }

  @Override
  public LogPosition open() throws IOException {
    try {
      current = read(file.open());
    } catch (NoSuchFileException e) {
      current = PlacedMetadata.NONE;
    }
    history.publish(current.metadata().image(), null);
    return current.position();
  }

  @Override
  public byte[] stamp() {
    return MetadataStamp.encode(clock.get(), metadata());
  }

  /** Whether the command must wait, because it would end a stream with a past date. */
  public boolean backdatesStreamEnd(MetadataCommand command) {
    return MetadataStamp.backdatesStreamEnd(clock.get(), metadata(), command);
  }

  @Override
  public List<MetadataResult> apply(
      LogPosition position, ByteBuffer stamp, List<ByteBuffer> commands) {
    var draft = MetadataStamp.draft(current.metadata(), position.index(), stamp);
    var results = new ArrayList<MetadataResult>(commands.size());
    boolean readmits = false;
    for (var bytes : commands) {
      try {
        var requested = MetadataCodec.decode(bytes);
        readmits |= requested.command() instanceof ReadmitNode;
        results.add(
            requested.appliesIn(position.term())
                ? MetadataRules.apply(draft, requested.requestId(), requested.command())
                : new MetadataResult.Refused("The command was decided in an earlier term."));
      } catch (UnsupportedVersionException e) {
        rejected.completeExceptionally(e);
        throw e;
      } catch (IOException e) {
        throw new UncheckedIOException("Entry " + position.index() + " cannot be applied", e);
      }
    }
    var previous = current.metadata();
    var before = previous.image();
    var after = draft.finish();
    current = new PlacedMetadata(position, after);
    if (readmits && before.clusterVersion() < ReadmitNode.SINCE_VERSION) {
      flushForRollback();
    }
    if (after.image().version() != before.version()) {
      boolean sameCluster = after.image().clusterId().equals(before.clusterId());
      // A member that differed may have sent a wrong map, which no delta would correct.
      boolean equalAgain =
          !before.properties().containsKey(MEMBERS_EQUAL_KEY)
              && after.image().properties().containsKey(MEMBERS_EQUAL_KEY);
      history.publish(after.image(), sameCluster && !equalAgain ? draft.delta() : null);
    }
    listener.accept(new AppliedEntry(position.index(), previous, after, draft.delta()));
    return results;
  }

  private void flushForRollback() {
    try {
      var _ = flush();
    } catch (IOException e) {
      LOG.warn("Cannot store the metadata. Do not roll this member back until it can", e);
    }
  }

  @Override
  public void skip(LogPosition position) {
    current = new PlacedMetadata(position, current.metadata());
  }

  /** Decodes another member's state through a temporary file. It does not change this state. */
  public PlacedMetadata download(DurableFile.Content content) throws IOException {
    var temporary = fetched.resolveSibling("metadata.majority");
    try {
      DurableFile.replace(temporary, content, /* fsync= */ false);
      return read(Files.newInputStream(temporary));
    } finally {
      Files.deleteIfExists(temporary);
    }
  }

  /** Stores another state for the member's next start. This state is not flushed again. */
  public synchronized void replaceOnReopen(PlacedMetadata correct) throws IOException {
    file.write(out -> MetadataStateCodec.write(correct, out), durable);
    replaced = true;
  }

  @Override
  public synchronized LogPosition flush() throws IOException {
    if (replaced) {
      throw new IOException("The stored metadata was replaced with the majority's");
    }
    var placed = current;
    file.write(out -> MetadataStateCodec.write(placed, out), durable);
    return placed.position();
  }

  @Override
  public LogPosition fetch(Peer peer) throws IOException {
    var crc = new CRC32C();
    try {
      DurableFile.replace(
          fetched, out -> source.fetch(peer, new CheckedOutputStream(out, crc)), durable);
      fetchedChecksum = crc.getValue();
      return readFetched().position();
    } catch (IOException | RuntimeException e) {
      try {
        discardFetched();
      } catch (IOException notDeleted) {
        e.addSuppressed(notDeleted);
      }
      throw e;
    }
  }

  private PlacedMetadata readFetched() throws IOException {
    ChecksummedFile.require(fetched, fetchedChecksum, "it differs from what the leader sent.");
    return read(Files.newInputStream(fetched));
  }

  @Override
  public void discardFetched() throws IOException {
    DurableFile.deleteWithStaged(fetched);
  }

  @Override
  public LogPosition swap() throws IOException {
    var placed = readFetched();
    file.write(out -> Files.copy(fetched, out), durable);
    Files.delete(fetched);
    current = placed;
    history.publish(placed.metadata().image(), null);
    return placed.position();
  }

  @Override
  public void close() {}
}
