package dev.stator.router.delivery.trigger;

import dev.stator.runtime.file.DurableFile;
import dev.stator.runtime.file.PrivateDirectory;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.function.BooleanSupplier;

/**
 * Writes one file per shard and one line per change, and fsyncs before it accepts a batch. A
 * partial line left by a crash is truncated, because that change is delivered again.
 */
final class FolderDestination implements Destination {
  private final Path folder;

  FolderDestination(Path folder) {
    this.folder = folder;
  }

  @Override
  public Verdict deliver(EventBatch batch, ResponseBuffer response, BooleanSupplier mayGoOn) {
    var file = folder.resolve(batch.trigger().name() + "-" + batch.shard() + ".jsonl");
    try {
      append(file, batch.lines());
      return new Taken();
    } catch (IOException e) {
      return new Unreachable("cannot write " + file + ": " + e.getMessage());
    }
  }

  private void append(Path file, JoinedBytes lines) throws IOException {
    PrivateDirectory.create(folder, /* fsync= */ true);

    try (var channel =
        FileChannel.open(
            file, StandardOpenOption.CREATE, StandardOpenOption.READ, StandardOpenOption.WRITE)) {
      if (channel.size() == 0) {
        DurableFile.fsyncNewEntry(file);
      }
      long end = endOfLastLine(channel);
      channel.truncate(end).position(end);
      try {
        write(channel, lines);
      } catch (IOException e) {
        channel.truncate(end); // the changes will be delivered again
        throw e;
      }
    }
  }

  private static void write(FileChannel channel, JoinedBytes lines) throws IOException {
    lines.open().transferTo(Channels.newOutputStream(channel));
    channel.force(true);
  }

  private static long endOfLastLine(FileChannel channel) throws IOException {
    var chunk = ByteBuffer.allocate(8192);
    for (long end = channel.size(); end > 0; ) {
      long start = Math.max(0, end - chunk.capacity());
      chunk.clear().limit((int) (end - start));
      while (chunk.hasRemaining() && channel.read(chunk, start + chunk.position()) >= 0) {}
      for (int i = chunk.position() - 1; i >= 0; i--) {
        if (chunk.get(i) == '\n') {
          return start + i + 1;
        }
      }
      end = start;
    }
    return 0;
  }
}
