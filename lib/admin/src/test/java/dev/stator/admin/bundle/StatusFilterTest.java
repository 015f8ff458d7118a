package dev.stator.admin.bundle;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.stator.admin.status.StatusJson;
import dev.stator.admin.status.StatusReport;
import dev.stator.model.Bytes;
import dev.stator.model.cluster.JobRecord;
import dev.stator.model.cluster.JobSpec;
import dev.stator.model.history.ClusterEvent;
import dev.stator.proto.cluster.IndexBuild;
import dev.stator.rpc.health.HealthReport;
import dev.stator.rpc.health.ReplicaCondition;
import dev.stator.rpc.health.ReplicaVote;
import dev.stator.runtime.health.Finding;
import dev.stator.runtime.health.Finding.Check;
import dev.stator.runtime.health.FindingSources;
import java.util.HashSet;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class StatusFilterTest {
  private static final Bytes KEY = Bytes.wrap(new byte[] {0x5e, (byte) 0xc2, (byte) 0xe7});

  private static Finding finding(Check check, String start) {
    return check.failure(List.of("n1"), start + KEY.hex(), "Repair it.");
  }

  private static JobRecord job(JobSpec spec, String text) {
    return new JobRecord(1, spec, "balancer", KEY.hex(), JobRecord.State.FAILED, text, text, 0, 0);
  }

  @Test
  void keysAndQuotedErrorsAreRemoved() {
    var health =
        new HealthReport(
            List.of(
                finding(Check.REPLICAS, "The replica has stopped: Corruption at "),
                finding(Check.KEYS, "The key is revoked. "),
                finding(Check.OBJECT_STORE, "Backups have stopped. "),
                finding(Check.BACKUPS, "The backup has failed. "),
                finding(Check.LOAD, FindingSources.CHECK_FAILED),
                Check.DISKS.failure(List.of("n2"), "Cannot write to /d: full.", "Free space.")));
    var replica =
        new StatusReport.Replica(
            "n1", "A", "STOPPED", 1, 0, KEY.hex(), ReplicaCondition.STOPPED, ReplicaVote.VOTER);
    var report =
        new StatusReport(
            "cluster",
            1,
            3,
            false,
            "c1",
            List.of("c1"),
            health,
            List.of(),
            List.of(new StatusReport.Partition(1, "[-, -)", null, 1, true, 0, List.of(replica), 0)),
            List.of(
                job(new JobSpec.Split(1, KEY, 2), "The key " + KEY.hex() + " is outside"),
                job(new JobSpec.Merge(1, 2), KEY.hex()),
                job(new JobSpec.Move(1, "n1", "n2"), "n2 cannot join: " + KEY.hex())),
            List.of(new IndexBuild("0", "r", "T", "I", 0, 0, 0, "partition 1: " + KEY.hex())),
            List.of());

    String json = StatusJson.format(StatusFilter.status(report));

    assertFalse(json.contains(KEY.hex()), json);
    for (String kept :
        List.of(
            "The replica has stopped: [withheld: Corruption]",
            "Cannot write to /d: full.",
            "split partition 1 into it and 2",
            "n2 cannot join: [withheld]")) {
      assertTrue(json.contains(kept), kept + " in " + json);
    }
  }

  @Test
  void theCauseOfAFailureIsRemovedFromItsEvent() {
    String text = "Failed to drain n1 (job 3). " + KEY.hex();
    var event = ClusterEvent.of(ClusterEvent.Category.NODES, ClusterEvent.Level.ERROR, text);

    String json = EventsJson.format(List.of(event));

    assertTrue(json.contains("\"Failed to drain n1 (job 3). [withheld]\""), json);
  }

  @Test
  void directoriesAreDistinctAndStayInTheirParent() {
    var taken = new HashSet<String>();

    assertEquals(
        List.of("d/__1__80", "d/__1__80_2", "d/__", "d/_._x"),
        Stream.of("[:1]:80", "[:1]:80", "..", "../x")
            .map(name -> BundleServer.directory("d/", name, taken))
            .toList());
  }
}
