package dev.stator.client.data.migrate;

import com.fasterxml.jackson.core.JsonProcessingException;
import dev.stator.client.CommandFailure;
import dev.stator.client.data.migrate.clock.PeriodicTask;
import dev.stator.client.data.migrate.state.Checkpoints;
import dev.stator.client.data.migrate.state.StateFile;
import dev.stator.client.data.migrate.table.ItemKeys;
import dev.stator.client.data.migrate.table.TableReader;
import dev.stator.client.data.migrate.table.TableWriter;
import dev.stator.client.support.progress.Progress;
import dev.stator.proto.json.JsonMappers;
import dev.stator.runtime.concurrent.Parallel;
import dev.stator.runtime.text.Figures;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.services.dynamodb.model.AttributeValue;

/** Copies the unfinished scan segments to the target. */
record ScanCopy(
    TableReader source, TableWriter target, Checkpoints checkpoints, Progress progress) {

  /**
   * @param estimatedItems the source's item count, which may be hours old
   * @param check run regularly, so that a long scan fails as soon as it cannot succeed
   */
  void run(int workers, long estimatedItems, PeriodicTask check) throws InterruptedException {
    var start = checkpoints.state();
    int segments = start.segments().size();
    if (start.finishedSegments() == segments) {
      return;
    }
    progress.say(
        Figures.format(
            "Scanning in %d segments at up to %,.0f read units a second.",
            segments, source.limiter().rate()));
    long startNanos = System.nanoTime();
    progress.show(() -> status(start.copiedItems(), startNanos, estimatedItems));
    Parallel.run(
        segments,
        workers,
        number -> {
          var segment = start.segments().get(number);
          if (segment.finished()) {
            return;
          }
          source.scan(
              number,
              segments,
              parseKey(segment.lastKey()),
              (items, lastKey) -> {
                target.write(items.stream().map(TableWriter::put).toList());
                checkpoints.copied(
                    number,
                    items.size(),
                    lastKey == null ? null : ItemKeys.toJson(lastKey).toString());
                check.runIfDue();
                return true;
              });
        });
    checkpoints.save();
    progress.say(
        Figures.format(
            "The scan is finished: %,d items copied.", checkpoints.state().copiedItems()));
  }

  private static @Nullable Map<String, AttributeValue> parseKey(@Nullable String json) {
    try {
      return json == null ? null : ItemKeys.fromJson(JsonMappers.standard().readTree(json));
    } catch (JsonProcessingException e) {
      throw new CommandFailure(
          "The state file has a damaged scan position.", StateFile.START_AGAIN);
    }
  }

  private String status(long itemsAtStart, long startNanos, long estimatedItems) {
    var state = checkpoints.state();
    long items = state.copiedItems();
    double perSecond = (items - itemsAtStart) / ((System.nanoTime() - startNanos) / 1e9);
    long throttles = source.limiter().throttles();
    return Figures.format(
        "scan: %,d%s items, %,.0f/s, %d/%d segments done%s",
        items,
        estimatedItems > items ? Figures.format(" of about %,d", estimatedItems) : "",
        perSecond,
        state.finishedSegments(),
        state.segments().size(),
        throttles > 0 ? Figures.format(", %,d throttled", throttles) : "");
  }
}
