package dev.stator.control;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.stator.model.cluster.ClusterImage;
import dev.stator.replication.Peer;
import dev.stator.rpc.diagnostics.DiagnosticsClient;
import dev.stator.rpc.diagnostics.KnownRouter;
import dev.stator.rpc.diagnostics.RouterHeartbeats;
import dev.stator.rpc.health.ClusterSurveyor;
import dev.stator.rpc.latency.HiddenPauseMonitor;
import dev.stator.rpc.membership.MemberProbe;
import dev.stator.rpc.membership.MemberReport;
import dev.stator.runtime.grpc.GrpcChannels;
import dev.stator.testing.Await;
import dev.stator.testing.Slow;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A router's heartbeats to members in this process, and the survey that reads them. */
@Slow
class RouterHeartbeatsTest {
  @Test
  void aTimeoutSaysNothingAboutOtherRoutersButARefusalDoes() throws Exception {
    var image = ClusterImage.EMPTY.withClusterVersion(4);
    var rounds = new AtomicInteger();
    var silent = new ServerSocket(0, 0, InetAddress.getLoopbackAddress());
    var members = List.of("127.0.0.1:" + silent.getLocalPort());
    try (silent;
        var channels = new GrpcChannels();
        var heartbeats =
            new RouterHeartbeats(
                "127.0.0.1:8000",
                () -> members,
                channels::to,
                () -> image,
                () -> rounds.incrementAndGet() < 0,
                new HiddenPauseMonitor(System::nanoTime))) {
      heartbeats.start();
      Await.until("the first heartbeat has timed out", () -> rounds.get() > 1);
      assertFalse(heartbeats.knowsOfOthers());
      silent.close();
      Await.until("the refusal is a result", heartbeats::knowsOfOthers);
      assertFalse(heartbeats.areOthersReady());
    }
  }

  @Test
  void aRouterAndItsShutdownStayKnownWithoutTheLeader(@TempDir Path folder) throws Exception {
    try (var control = new TestControlPlane(folder, 3);
        var channels = new GrpcChannels()) {
      for (var member : control.members) {
        control.start(member.id());
      }
      var addresses = control.members.stream().map(Peer::serviceAddress).toList();
      var diagnostics = new DiagnosticsClient(channels::to);
      var image = ClusterImage.EMPTY.withClusterVersion(4);
      var hiddenNanos = new AtomicLong();
      var pauses = new HiddenPauseMonitor(() -> System.nanoTime() - hiddenNanos.get());
      try (var heartbeats =
          new RouterHeartbeats(
              "0.0.0.0:8000", () -> addresses, channels::to, () -> image, () -> true, pauses)) {
        heartbeats.start();
        Await.until(
            "every member knows the router",
            () ->
                addresses.stream()
                    .allMatch(each ->
                        diagnostics.listRouters(each).known().stream()
                            .anyMatch(router -> !router.stopped())));
        control.stop(control.awaitLeader());

        heartbeats.compareClocks();
        assertEquals(0, pauses.peerMillisAfterPause());
        hiddenNanos.set(Duration.ofHours(1).toNanos());
        Await.until(
            "the other members show the pause",
            () -> {
              heartbeats.compareClocks();
              return pauses.peerMillisAfterPause() > 0;
            });
      }

      var probe = new MemberProbe(channels::to, Await.TIMEOUT);
      var survey =
          new ClusterSurveyor(channels::to, /* quick= */ true)
              .survey(image, () -> MemberReport.collect(probe, addresses));
      var router = survey.routers().stream().reduce(KnownRouter::merge).orElseThrow();
      assertEquals("127.0.0.1:8000", router.address());
      assertTrue(router.stopped());
    }
  }
}
