package dev.stator.storage.bulkput;

import dev.stator.model.bulkput.BulkPutSpec;
import dev.stator.runtime.admission.BackgroundPacer;

/**
 * Controls the write rate of one task.
 *
 * @param bufferBytes the heap of the records that are sorted into batches together
 * @param batchWrites the most writes in a batch. Other writes of its partition wait for its entry
 */
record Pacing(int bufferBytes, int batchWrites, int batchesInFlight, BackgroundPacer.Work work) {
  static Pacing of(BulkPutSpec.Tier tier, BackgroundPacer.Work work) {
    return switch (tier) {
      case STANDARD -> new Pacing(1 << 20, 128, 1, work);
      case ACCELERATED -> new Pacing(4 << 20, 2048, 4, work);
    };
  }

  /** Makes a call, and then yields to requests, unless batches are sent concurrently. */
  <T> T send(Call<T> call) throws InterruptedException {
    if (batchesInFlight > 1) {
      return call.run();
    }
    work.beginStep();
    T reply = call.run();
    work.paceStep();
    return reply;
  }

  interface Call<T> {
    T run() throws InterruptedException;
  }
}
