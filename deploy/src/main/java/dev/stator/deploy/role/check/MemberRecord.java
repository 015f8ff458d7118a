package dev.stator.deploy.role.check;

import dev.stator.deploy.settings.Environment;
import dev.stator.deploy.settings.Setting;
import dev.stator.runtime.file.DurableFile;
import dev.stator.runtime.file.MirroredFile;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.CompletionStage;
import org.slf4j.LoggerFactory;

/**
 * A file outside the data disk which shows that a control plane member has run on this machine.
 * Without it, members whose disks are not mounted look like the first start of a new cluster. Only
 * its existence counts; its text is for the operator.
 *
 * @param data the member's data directory
 */
public record MemberRecord(Path file, Path data) {

  public static Setting<Path> setting(Environment environment) {
    return Setting.of(
        "member-record",
        "FILE",
        environment::path,
        "A file outside the data disk that the member creates. While it exists, an empty --data forms no new cluster."
            + " Default: a file for each --data in ~/.local/state/stator/members.");
  }

  /**
   * Returns the record of a member without {@code --member-record}. Its name depends on the path as
   * given, because a symbolic link may resolve only while the disk is mounted.
   */
  public static MemberRecord byDefault(Environment environment, Path data) {
    byte[] path = data.toAbsolutePath().normalize().toString().getBytes(StandardCharsets.UTF_8);
    String name = UUID.nameUUIDFromBytes(path).toString();
    return new MemberRecord(environment.stateDirectory().resolve("members", name), data);
  }

  /** Whether the file would disappear with a directory. */
  public boolean isInside(Path directory) throws IOException {
    return realPath(file).startsWith(realPath(directory));
  }

  /** Whether a member has run here, but its data is missing. */
  public boolean isDataMissing() {
    return Files.exists(file) && isUnused();
  }

  /** Returns the refusal of a start for which {@link #isDataMissing} is true. */
  public StartException refusal() {
    return new StartException(
        "%s has no data, but %s shows that a control plane member has run on this machine."
            .formatted(data, file),
        "Mount the data disk, or correct --data. If the disk is lost for good and the other members have a leader, add --rejoin; otherwise see docs/operate/recovery/disks.md. To start a new, empty cluster, delete %s and start again."
            .formatted(file));
  }

  /** Resolves the symbolic links in the part of a path that exists. */
  private static Path realPath(Path path) throws IOException {
    var absolute = path.toAbsolutePath().normalize();
    var parent = absolute.getParent();
    return parent == null || Files.exists(absolute)
        ? absolute.toRealPath()
        : realPath(parent).resolve(absolute.getFileName());
  }

  /** A damaged member file counts as used, so that the member reports the damage. */
  private boolean isUnused() {
    return !MirroredFile.of(data.resolve("member")).exists()
        || (DataDirectory.recorded(data, "started").orElse("").equals("false")
            && DataDirectory.recorded(data, "joins").isEmpty()
            && DataDirectory.recorded(data, "generation").isEmpty());
  }

  /** Creates the file now if the directory has been used, and otherwise when its log is open. */
  public void writeOnceUsed(CompletionStage<?> logOpened) {
    if (isUnused()) {
      logOpened.thenRun(this::write);
    } else {
      write();
    }
  }

  private void write() {
    if (Files.exists(file)) {
      return;
    }
    String text =
        "A Stator control plane member keeps its data in %s.\nWhile this file exists, it forms no new cluster if that directory is empty.\n"
            .formatted(data);
    try {
      var parent = Objects.requireNonNull(file.toAbsolutePath().getParent());
      DurableFile.createDirectories(parent, /* fsync= */ true);
      DurableFile.replace(file, text.getBytes(StandardCharsets.UTF_8));
    } catch (IOException e) {
      LoggerFactory.getLogger(MemberRecord.class)
          .warn(
              "Cannot create {}, so a start without the data disk may form a new cluster. Set --member-record to a writable file outside that disk, and restart: {}",
              file,
              e.toString());
    }
  }
}
