package dev.stator.control.data.datajob;

import dev.stator.model.datajob.JobProgress;
import java.util.Arrays;

/** Adds up the progress of one stage's tasks. Thread-safe. */
final class StageProgress {
  private final String stage;
  private final long[] items;
  private final long[] bytes;
  private final JobProgress earlier;
  private final long batchesLeft;
  private long done;
  private String waitingFor = "";

  /**
   * @param earlier the progress of the stage's finished batches
   * @param batchesLeft includes this batch
   */
  StageProgress(String stage, int tasks, JobProgress earlier, long batchesLeft) {
    this.earlier = earlier;
    this.batchesLeft = batchesLeft;
    this.stage = stage;
    this.items = new long[tasks];
    this.bytes = new long[tasks];
  }

  synchronized void update(int task, long taskItems, long taskBytes) {
    items[task] = taskItems;
    bytes[task] = taskBytes;
  }

  synchronized long items(int task) {
    return items[task];
  }

  synchronized long bytes(int task) {
    return bytes[task];
  }

  synchronized void finished() {
    done++;
    waitingFor = "";
  }

  synchronized void retrying(String error) {
    waitingFor = error;
  }

  synchronized JobProgress total() {
    return new JobProgress(
            stage,
            earlier.done() + done,
            earlier.done() + batchesLeft * items.length,
            earlier.items() + Arrays.stream(items).sum(),
            earlier.bytes() + Arrays.stream(bytes).sum(),
            "")
        .waitingFor(waitingFor);
  }
}
