package dev.stator.control.data.bulkput;

import dev.stator.archive.bulkput.BulkPutPlan;
import dev.stator.archive.bulkput.Checkpoint;
import dev.stator.control.data.datajob.JobContext;
import dev.stator.model.bulkput.BulkPutCounts;
import dev.stator.model.bulkput.SettledRecords;
import dev.stator.model.datajob.JobProgress;
import dev.stator.runtime.concurrent.Parallel;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/** The stored checkpoints of a bulk put's groups, and the progress of its tasks. Thread-safe. */
final class BulkPutProgress {
  private final JobContext context;
  private final BulkPutPlan plan;
  private final List<Checkpoint> checkpoints;

  /** The number of checkpoints that each group has stored. */
  private final int[] stored;

  /** By group, what a running task has processed since the checkpoint. */
  private final Map<Integer, BulkPutCounts> running = new HashMap<>();

  /** The attempts of all stored checkpoints. */
  private final Set<Long> attempts = new HashSet<>();

  private String waitingFor = "";

  private BulkPutProgress(JobContext context, BulkPutPlan plan) {
    this.context = context;
    this.plan = plan;
    this.checkpoints = new ArrayList<>(Collections.nCopies(plan.groups().size(), Checkpoint.START));
    this.stored = new int[checkpoints.size()];
  }

  /** Reads the checkpoints that the job has stored. */
  static BulkPutProgress load(JobContext context, BulkPutPlan plan)
      throws IOException, InterruptedException {
    var progress = new BulkPutProgress(context, plan);
    Parallel.run(plan.groups().size(), context.services().tasks().parallelism(), progress::load);
    return progress;
  }

  private void load(int group) throws IOException {
    while (!isFinished(group)) {
      var checkpoint = context.recall(nextName(group), Checkpoint.class);
      if (checkpoint == null) {
        return;
      }
      set(group, checkpoint);
    }
  }

  /** Stores a group's next checkpoint. If a former leader has stored one, that one counts. */
  void store(int group, Checkpoint next) throws IOException, InterruptedException {
    set(group, context.remember(nextName(group), Checkpoint.class, () -> next));
  }

  private synchronized String nextName(int group) {
    return "checkpoint/" + group + "/" + stored[group];
  }

  private synchronized void set(int group, Checkpoint checkpoint) {
    checkpoints.set(group, checkpoint);
    stored[group]++;
    attempts.add(checkpoint.attempt());
    running.remove(group);
    waitingFor = "";
  }

  synchronized void update(int group, long items, long bytes) {
    running.put(group, new BulkPutCounts(items, 0, bytes, Map.of()));
  }

  synchronized void retrying(int group, String error) {
    running.remove(group);
    waitingFor = error;
  }

  synchronized Checkpoint checkpoint(int group) {
    return checkpoints.get(group);
  }

  synchronized List<Checkpoint> checkpoints() {
    return List.copyOf(checkpoints);
  }

  synchronized Set<Long> attempts() {
    return Set.copyOf(attempts);
  }

  boolean isFinished(int group) {
    return checkpoint(group).endedObjects() == plan.groups().get(group).size();
  }

  synchronized BulkPutCounts counts() {
    return Stream.concat(checkpoints.stream().map(Checkpoint::counts), running.values().stream())
        .reduce(BulkPutCounts.NONE, BulkPutCounts::plus);
  }

  /** Writes the counts and the settled records to the job's record. */
  void publish() throws IOException, InterruptedException {
    var counts = counts();
    context.progress(total(counts));
    var attributes = new HashMap<>(counts.attributes());
    attributes.put(BulkPutCounts.TOTAL_INPUT_BYTES, Long.toString(plan.bytes()));
    long jobNumber = SettledRecords.of(context.job()).jobNumber();
    if (jobNumber != 0) {
      attributes.putAll(new SettledRecords(jobNumber, plan.coveredBy(checkpoints())).attributes());
    }
    context
        .services()
        .updateJob(context.job().id(), job -> job.with(attributes).with(context.progress()));
  }

  private synchronized JobProgress total(BulkPutCounts counts) {
    long ended = checkpoints.stream().mapToLong(Checkpoint::endedObjects).sum();
    long objects = plan.groups().stream().mapToLong(List::size).sum();
    return new JobProgress("writing", ended, objects, counts.items(), counts.inputBytes(), "")
        .waitingFor(waitingFor);
  }
}
