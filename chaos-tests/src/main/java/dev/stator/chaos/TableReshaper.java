package dev.stator.chaos;

import dev.stator.admin.AdminClient;
import dev.stator.admin.AdminException;
import dev.stator.model.Bytes;
import dev.stator.model.cluster.ClusterImage;
import dev.stator.model.cluster.JobRecord;
import dev.stator.model.cluster.JobSpec;
import dev.stator.model.cluster.PartitionRecord;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Splits, moves and merges the partitions of one table in turn, which the random jobs rarely do.
 * The table keeps few partitions, so they stay large. Only one thread calls {@link #step}.
 */
final class TableReshaper {
  private static final int PARTITIONS_MAX = 3;

  private final AdminClient admin;
  private final RunLog runLog;
  private final List<Reshaping> kinds;
  private final List<Reshaping> completed = new CopyOnWriteArrayList<>();
  private @Nullable JobRecord running;
  private int turn;

  TableReshaper(AdminClient admin, Set<Reshaping> allowed, RunLog runLog) {
    this.admin = admin;
    this.runLog = runLog;
    this.kinds =
        Stream.of(Reshaping.SPLIT, Reshaping.MOVE, Reshaping.MERGE)
            .filter(allowed::contains)
            .filter(kind -> kind != Reshaping.MERGE || allowed.contains(Reshaping.SPLIT))
            .toList();
  }

  /**
   * Submits the next job once the previous one has ended. A failure is followed by a job of the
   * same kind.
   *
   * @param rows a sample of the table's rows
   */
  void step(List<Bytes> rows, Random random) {
    try {
      if (kinds.isEmpty() || isJobRunning()) {
        return;
      }
      var spec = draw(kinds.get(turn % kinds.size()), rows, random);
      if (spec == null) {
        turn++;
      } else {
        var job = admin.submit(spec, /* acceptZoneRisk= */ true);
        runLog.say("job " + job.jobId() + ", for the table: " + job.spec().text());
        running = job;
      }
    } catch (AdminException e) {
      // The control plane is down, or has refused the job.
    }
  }

  private boolean isJobRunning() {
    if (running == null) {
      return false;
    }
    var job = admin.job(running.jobId());
    if (job == null || job.runs()) { // null while the control plane is down
      return true;
    }
    if (job.state() == JobRecord.State.DONE) {
      completed.add(Reshaping.of(job.spec()));
      turn++;
    }
    running = null;
    return false;
  }

  private @Nullable JobSpec draw(Reshaping kind, List<Bytes> rows, Random random) {
    var image = admin.image();
    var holders = rows.stream().sorted().map(row -> holder(image, row)).distinct().toList();
    var row = rows.get(random.nextInt(rows.size()));
    return switch (kind) {
      case SPLIT ->
          holders.size() < PARTITIONS_MAX || !completed.contains(kind)
              ? new JobSpec.Split(holder(image, row).partitionId(), row, 0)
              : null;
      case MOVE -> Reshaper.move(image, holder(image, row), random);
      case MERGE ->
          holders.size() > 1
              ? mergeWithNext(image, holders.get(random.nextInt(holders.size() - 1)))
              : null;
      case TRANSFER -> null;
    };
  }

  private static JobSpec mergeWithNext(ClusterImage image, PartitionRecord left) {
    var right = holder(image, Objects.requireNonNull(left.end()));
    return new JobSpec.Merge(left.partitionId(), right.partitionId());
  }

  private static PartitionRecord holder(ClusterImage image, Bytes row) {
    return Objects.requireNonNull(image.partitionOf(row));
  }

  /** Whether a job of each kind has completed. */
  boolean hasCoverage() {
    return completed.containsAll(kinds);
  }

  /** Returns the number of completed jobs of each kind. */
  List<String> summary() {
    return kinds.stream().map(kind -> kind + " " + Collections.frequency(completed, kind)).toList();
  }
}
