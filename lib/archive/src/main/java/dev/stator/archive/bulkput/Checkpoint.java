package dev.stator.archive.bulkput;

import dev.stator.model.bulkput.BulkPutCounts;
import java.util.ArrayList;
import java.util.List;

/**
 * How far a bulk put has come in one group of objects. Every record that it covers is committed or
 * reported.
 *
 * @param objects the objects that were started, in the order of the group
 * @param reportedAhead the indexes of the next object's records that are in a report although the
 *     checkpoint does not cover them. The next task does not report them again
 * @param attempt that of the task which returned the checkpoint; 0 in those of earlier releases
 */
public record Checkpoint(
    List<Position> objects, BulkPutCounts counts, List<Long> reportedAhead, long attempt) {
  public static final Checkpoint START =
      new Checkpoint(List.of(), BulkPutCounts.NONE, List.of(), 0);

  public Checkpoint {
    // The JSON of earlier releases lacks the list.
    reportedAhead = reportedAhead == null ? List.of() : List.copyOf(reportedAhead);
  }

  /** Whether and how the reading of an object has ended. */
  public enum State {
    OPEN,
    COMPLETE,
    MALFORMED
  }

  /**
   * The processed start of one object.
   *
   * @param bytes the stored bytes that were read, which can be ahead of the records
   */
  public record Position(long records, long bytes, State state) {
    public static final Position START = new Position(0, 0, State.OPEN);
  }

  /** Returns the number of objects that need no more work, which is also the next one's index. */
  public int endedObjects() {
    return (int) objects.stream().filter(object -> object.state() != State.OPEN).count();
  }

  public Position position(int object) {
    return object < objects.size() ? objects.get(object) : Position.START;
  }

  /** Returns the checkpoint after more work on the next object. */
  public Checkpoint advance(Position position, BulkPutCounts added) {
    var positions = new ArrayList<>(objects.subList(0, endedObjects()));
    positions.add(position);
    return new Checkpoint(positions, counts.plus(added), reportedAhead, attempt);
  }

  /** Returns the checkpoint with what a task has reported. */
  public Checkpoint withReports(List<Long> ahead, long taskAttempt) {
    return new Checkpoint(objects, counts, ahead, taskAttempt);
  }
}
