package dev.stator.control.data.verification;

import dev.stator.archive.file.FileRef;
import dev.stator.archive.tablebackup.FileVerifier;
import dev.stator.archive.tablebackup.VerifyFiles;
import dev.stator.model.cluster.ClusterImage;
import dev.stator.model.settings.BackupSettings;
import dev.stator.proto.json.JsonText;
import dev.stator.proto.json.JsonTree;
import java.io.IOException;
import java.time.Duration;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Reads the files of one item within {@code backup.verify-rate}, one task at a time. It saves its
 * position in a cluster property, so that the next leader continues there.
 */
final class PacedReader implements FileVerifier.Selection, FileVerifier.Reader {
  private static final long SAVE_INTERVAL_MILLIS = 30_000;

  /** A small file counts as this much, which limits the requests to the object store. */
  private static final long FILE_BYTES_MIN = 64 << 10;

  /** The control plane's services for the reader. */
  interface Environment {
    ClusterImage image();

    void run(VerifyFiles task) throws IOException, InterruptedException;

    /** Stores the position, or removes it if it is null. */
    void save(@Nullable String position) throws IOException, InterruptedException;

    /** Waits for the time, or until the rate is changed. */
    void pause(Duration time) throws InterruptedException;

    long monotonicMillis();
  }

  /** The last file that was read. Everything before it is intact. */
  record Position(String itemId, long part, long batch, String file) {
    static @Nullable Position of(ClusterImage image) {
      String text = image.properties().get(BackupSettings.VERIFY_POSITION);
      if (text == null) {
        return null;
      }
      var tree = JsonTree.read(text);
      return new Position(
          tree.text("item", ""), tree.number("part"), tree.number("batch"), tree.text("file", ""));
    }

    String encode() {
      return JsonText.object(out -> {
        out.writeStringField("item", itemId);
        out.writeNumberField("part", part);
        if (batch > 0) {
          out.writeNumberField("batch", batch);
        }
        out.writeStringField("file", file);
      });
    }
  }

  private final Environment environment;
  private final String itemId;
  private final @Nullable Position start;
  private long savedMillis;
  private long currentBatch;

  /**
   * @param resume false if the item has damage, which only a whole pass can clear
   */
  PacedReader(Environment environment, String itemId, boolean resume) {
    this.environment = environment;
    this.itemId = itemId;
    var position = Position.of(environment.image());
    this.start = resume && position != null && position.itemId().equals(itemId) ? position : null;
    this.savedMillis = environment.monotonicMillis();
  }

  static long bytes(VerifyFiles task) {
    return task.files().stream().mapToLong(FileRef::bytes).sum();
  }

  @Override
  public VerifyFiles select(long part, long batch, VerifyFiles files) {
    currentBatch = batch;
    if (start == null) {
      return files;
    }
    int order =
        part == start.part()
            ? Long.compare(batch, start.batch())
            : Long.compare(part, start.part());
    if (order > 0) {
      return files;
    }
    var names = files.files().stream().map(FileRef::name).toList();
    var read = Set.copyOf(order < 0 ? names : names.subList(0, names.indexOf(start.file()) + 1));
    return files.only(file -> !read.contains(file.name()));
  }

  @Override
  public void read(long part, VerifyFiles task) throws IOException, InterruptedException {
    long rate = BackupSettings.VERIFY_RATE.get(environment.image());
    if (rate == 0) {
      throw new IOException("The background verification was turned off");
    }
    long cost =
        task.files().stream().mapToLong(file -> Math.max(file.bytes(), FILE_BYTES_MIN)).sum();
    environment.pause(Duration.ofMillis(cost * 1_000 / rate));
    environment.run(task);
    if (environment.monotonicMillis() - savedMillis >= SAVE_INTERVAL_MILLIS) {
      environment.save(
          new Position(itemId, part, currentBatch, task.files().getLast().name()).encode());
      savedMillis = environment.monotonicMillis();
    }
  }

  /** Removes the position after the item's result has been recorded. */
  void finish() throws IOException, InterruptedException {
    var position = Position.of(environment.image());
    if (position != null && position.itemId().equals(itemId)) {
      environment.save(null);
    }
  }
}
