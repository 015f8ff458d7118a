package dev.stator.client.experiment.fault;

/** Faults that are injected at given times while a load runs. */
public interface FaultSchedule {
  FaultSchedule NONE =
      new FaultSchedule() {
        @Override
        public void start(long originNanos) {}

        @Override
        public void finish() {}
      };

  /**
   * Starts to inject the faults, and does not block.
   *
   * @param originNanos the {@link System#nanoTime} from which their times count
   */
  void start(long originNanos);

  /** Called when the load has stopped sending. No fault is injected after it returns. */
  void finish() throws InterruptedException;
}
