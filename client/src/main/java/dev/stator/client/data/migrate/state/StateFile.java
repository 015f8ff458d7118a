package dev.stator.client.data.migrate.state;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import dev.stator.client.CommandFailure;
import dev.stator.proto.json.JsonMappers;
import dev.stator.runtime.file.DurableFile;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The state file, locked against other processes while it is open. */
public final class StateFile implements AutoCloseable {
  /** Does not advise deleting the target, which has the only current data after a cut-over. */
  public static final String START_AGAIN =
      "To start again, migrate the table that the application uses to a new table, with a new state file.";

  private final Path path;
  private final FileChannel lock;

  private StateFile(Path path, FileChannel lock) {
    this.path = path;
    this.lock = lock;
  }

  public static StateFile open(Path path) throws IOException {
    var absolute = path.toAbsolutePath();
    if (Files.isDirectory(absolute)) {
      throw CommandFailure.usage(absolute + " is a directory.", "Give --state the name of a file.");
    }
    FileChannel channel;
    try {
      // The state file itself is replaced on every save, so it cannot hold the lock.
      channel =
          FileChannel.open(
              Path.of(absolute + ".lock"), StandardOpenOption.CREATE, StandardOpenOption.WRITE);
    } catch (IOException e) {
      throw unwritable(absolute, e);
    }
    if (!tryLock(channel)) {
      channel.close();
      throw new CommandFailure(
          "Another 'stator migrate' is using " + absolute + ".",
          "Stop it, then repeat the command.");
    }
    return new StateFile(absolute, channel);
  }

  private static boolean tryLock(FileChannel channel) throws IOException {
    try {
      return channel.tryLock() != null;
    } catch (OverlappingFileLockException e) {
      return false;
    }
  }

  public Path path() {
    return path;
  }

  /** Returns the saved state, or null if the file does not exist. */
  public @Nullable MigrationState read() throws IOException {
    if (!Files.exists(path)) {
      return null;
    }
    try {
      var json = JsonMappers.standard().readTree(Files.readAllBytes(path));
      if (isState(json)) {
        return JsonMappers.standard().treeToValue(json, MigrationState.class);
      }
    } catch (JsonProcessingException e) {
      throw unreadable();
    }
    throw unreadable();
  }

  private static boolean isState(JsonNode json) {
    return json.path("format").asInt() == MigrationState.FORMAT
        && Stream.of("source", "target", "segments", "shards").allMatch(json::hasNonNull)
        && (!json.has("reverse") || isState(json.path("reverse")));
  }

  /** Replaces the file atomically. */
  void write(MigrationState state) {
    try {
      DurableFile.replace(
          path, JsonMappers.standard().writerWithDefaultPrettyPrinter().writeValueAsBytes(state));
    } catch (IOException e) {
      throw unwritable(path, e);
    }
  }

  private CommandFailure unreadable() {
    return new CommandFailure(
        path + " is damaged, or is not a state file of this version of 'stator migrate'.",
        "Check --state. " + START_AGAIN);
  }

  private static CommandFailure unwritable(Path path, IOException e) {
    return new CommandFailure(
        "Cannot write the state file " + path + ": " + e + ".",
        "Check that its directory exists, is writable and has space, or choose another with --state.");
  }

  @Override
  public void close() throws IOException {
    lock.close();
  }
}
