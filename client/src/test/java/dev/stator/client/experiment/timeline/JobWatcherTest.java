package dev.stator.client.experiment.timeline;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.stator.admin.AdminException;
import dev.stator.model.cluster.JobRecord;
import dev.stator.model.cluster.JobSpec;
import java.util.List;
import org.junit.jupiter.api.Test;

class JobWatcherTest {
  private volatile List<JobRecord> jobs = List.of();
  private volatile boolean available = true;

  private static JobRecord done(long id, JobSpec spec) {
    return JobRecord.of(id, spec, "", 0).ended(JobRecord.State.DONE, "", id * 60_000);
  }

  private List<JobRecord> list() {
    if (!available) {
      throw new AdminException("No leader.", "Wait.");
    }
    return jobs;
  }

  @Test
  void recordsEachJobThatFinishesDuringTheRunOnce() {
    var old = done(1, new JobSpec.Merge(1, 2));
    var split = new JobSpec.Split(1, null, 3);
    var recorder = new TimelineRecorder();
    jobs = List.of(old, JobRecord.of(2, split, "", 0));
    try (var watcher = new JobWatcher(this::list, recorder, line -> {})) {
      watcher.start();
      available = false;
      assertFalse(watcher.poll());
      jobs =
          List.of(
              old,
              done(2, split),
              done(3, new JobSpec.Move(3, "n1", "n4")),
              done(4, new JobSpec.Drain("n1")),
              JobRecord.of(5, split, "", 0).ended(JobRecord.State.FAILED, "no", 1));
      available = true;
      assertTrue(watcher.poll());
      assertTrue(watcher.poll());
    }
    assertEquals(
        List.of(EventKind.SPLIT, EventKind.MOVE),
        recorder.timeline().events().stream().map(Timeline.Event::kind).toList());
  }
}
