package dev.stator.client.experiment.workload.value;

/**
 * This process's part of a run that several generators share.
 *
 * @param index from 0
 */
public record Share(int index, int count) {
  public static final Share WHOLE = new Share(0, 1);

  /** The first generator creates the tables and loads the data. */
  public boolean isFirst() {
    return index == 0;
  }
}
