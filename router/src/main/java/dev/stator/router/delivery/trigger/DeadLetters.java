package dev.stator.router.delivery.trigger;

import dev.stator.router.request.json.JsonOutput;
import dev.stator.runtime.file.DurableFile;
import dev.stator.runtime.file.PrivateDirectory;
import java.io.FileOutputStream;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;

/** A folder with one file for each discarded batch, which holds the reason and the event. */
final class DeadLetters {
  private final Path folder;

  DeadLetters(Path folder) {
    this.folder = folder;
  }

  /** Returns when the file is durable. */
  void write(EventBatch batch, String reason, int attempts) throws IOException {
    PrivateDirectory.create(folder, /* fsync= */ true);
    var events = batch.events();
    var spec = batch.trigger().spec();
    var out = new JsonOutput().beginObject();
    out.name("reason").text(reason);
    out.name("attempts").number(attempts);
    out.name("givenUpAt").text(Instant.now().toString());
    out.name("trigger").text(batch.trigger().name());
    out.name("target").text(spec.target().text());
    out.name("table").text(spec.table());
    out.name("shardId").text(batch.shard().toString());
    out.name("startSequenceNumber").text(events.getFirst().at().text());
    out.name("endSequenceNumber").text(events.getLast().at().text());
    out.name("batchSize").number(events.size());
    out.name("event");
    var name =
        "%s-%s-%s.json"
            .formatted(batch.trigger().name(), batch.shard(), events.getFirst().at().text());
    var unfinished = folder.resolve(name + ".new");
    try (var file = new FileOutputStream(unfinished.toFile())) {
      file.write(out.buffer(), 0, out.length());
      batch.body().open().transferTo(file);
      file.write('}');
      file.getFD().sync();
    }
    DurableFile.rename(unfinished, folder.resolve(name), true);
  }
}
