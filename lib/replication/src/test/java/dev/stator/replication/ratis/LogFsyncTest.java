package dev.stator.replication.ratis;

import static dev.stator.replication.ReplicatedLog.ANY_TERM;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.stator.replication.Futures;
import dev.stator.replication.ListState;
import dev.stator.replication.LogLimits;
import dev.stator.replication.Peer;
import dev.stator.replication.Proposal;
import dev.stator.replication.RatisReplication;
import dev.stator.replication.ReplicationConfig;
import dev.stator.replication.ratis.disk.SegmentFile;
import dev.stator.runtime.security.Security;
import dev.stator.testing.Await;
import dev.stator.testing.Slow;
import dev.stator.testing.TestPorts;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import jdk.jfr.Recording;
import jdk.jfr.consumer.RecordingFile;
import org.junit.jupiter.api.Test;

/** Observes the fsync calls of a real log with the JDK's flight recorder. */
@Slow
class LogFsyncTest extends FollowerFixture {
  @Test
  void theDirectoryOfANewSegmentIsFsyncedBeforeTheReply() throws Exception {
    var answers = new PeerAnswers(follower());
    Futures.get(send(answers, -1, 1));
    var nextTerm = request(0, 1).setLeaderTerm(TERM + 1);
    Futures.get(answers.append(request(0, 0).setLeaderTerm(TERM + 1).build()));
    nextTerm.getEntriesBuilder(0).setTerm(TERM + 1);
    nextTerm.getServerRequestBuilder().setCallId(Long.MAX_VALUE);

    var fsynced = fsyncedDuring(() -> Futures.get(answers.append(nextTerm.build())));

    assertTrue(fsynced.contains(SegmentFile.directory(groupDirectory())), fsynced.toString());
  }

  @Test
  void aTruncationIsFsynced() throws Exception {
    Futures.get(send(new PeerAnswers(follower()), -1, 5));

    var fsynced = fsyncedDuring(() -> Futures.get(division().getRaftLog().truncate(3)));

    var segment = SegmentFile.list(groupDirectory()).getLast().path();
    assertTrue(fsynced.containsAll(List.of(segment, segment.getParent())), fsynced.toString());
  }

  @Test
  void aLogThatNeedNotSurviveIsNotFsynced() throws Exception {
    int port = TestPorts.reserve();
    var config =
        new ReplicationConfig(
            dir.resolve("temporary"),
            "n1",
            "127.0.0.1",
            port,
            Duration.ofSeconds(60),
            /* quorumReads= */ false,
            /* fsync= */ false,
            LogLimits.withOwnAccount(),
            Security.NONE);
    try (var server = RatisReplication.start(config)) {
      var disk = new ListState.Disk();
      disk.releaseBase();
      var peers = List.of(new Peer("n1", "127.0.0.1:" + port, ""));
      var log = server.open(group.getUuid(), peers, new ListState(disk, Map.of()));
      log.campaign();
      Await.until("n1 serves", () -> log.status().serving());

      var fsynced =
          fsyncedDuring(() ->
              assertInstanceOf(
                  Proposal.Committed.class, Futures.get(log.propose(ANY_TERM, new byte[1]))));

      assertEquals(
          List.of(),
          fsynced.stream()
              .filter(file -> file.getFileName().toString().startsWith("log_"))
              .toList());
    }
  }

  private Path groupDirectory() throws Exception {
    return RatisStateMachine.of(division()).storage().directory();
  }

  /** Returns this test's files and directories that any thread fsyncs while the step runs. */
  private List<Path> fsyncedDuring(Callable<?> step) throws Exception {
    var events = dir.resolve("fsyncs.jfr");
    try (var recording = new Recording()) {
      recording.enable("jdk.FileForce").withoutThreshold().withoutStackTrace();
      recording.start();
      step.call();
      recording.stop();
      recording.dump(events);
    }
    return RecordingFile.readAllEvents(events).stream()
        .filter(event -> event.hasField("path") && event.getString("path") != null)
        .map(event -> Path.of(event.getString("path")))
        .filter(path -> path.startsWith(dir))
        .toList();
  }
}
