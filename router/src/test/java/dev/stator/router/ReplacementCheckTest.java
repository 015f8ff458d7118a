package dev.stator.router;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.stator.model.cluster.ClusterImage;
import dev.stator.model.cluster.ClusterProperties;
import dev.stator.model.clusterbackup.ClusterBackup;
import dev.stator.model.clusterbackup.ReplacedProperty;
import dev.stator.proto.cluster.ImageChunks;
import dev.stator.proto.wire.CheckReplacedReply;
import dev.stator.proto.wire.CheckReplacedRequest;
import dev.stator.proto.wire.ControlPlaneServiceGrpc;
import dev.stator.proto.wire.MapUpdate;
import dev.stator.proto.wire.ReplacementServiceGrpc;
import dev.stator.proto.wire.WatchRequest;
import dev.stator.rpc.control.ControlPlaneClient;
import dev.stator.rpc.map.MapFile;
import dev.stator.runtime.grpc.GrpcChannels;
import dev.stator.runtime.grpc.GrpcServer;
import dev.stator.runtime.security.Security;
import dev.stator.testing.Await;
import dev.stator.testing.TestPorts;
import io.grpc.stub.StreamObserver;
import io.prometheus.client.CollectorRegistry;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ReplacementCheckTest {
  private static final ClusterProperties WITH_BACKUP =
      ClusterProperties.EMPTY.with(ClusterBackup.PREFIX + "1", "{}");

  @TempDir Path data;
  private final CompletableFuture<Void> checked = new CompletableFuture<>();

  /** Sends the new map only to a watch that starts after the check, so the router must wait. */
  private final class Maps extends ControlPlaneServiceGrpc.ControlPlaneServiceImplBase {
    @Override
    public void watch(WatchRequest request, StreamObserver<MapUpdate> updates) {
      if (checked.isDone()) {
        var image = image(2, WITH_BACKUP.with(ReplacedProperty.KEY, ReplacedProperty.VALUE));
        updates.onNext(MapUpdate.newBuilder().setImage(new ImageChunks(image).next()).build());
      }
      updates.onCompleted();
    }
  }

  private final class Replaced extends ReplacementServiceGrpc.ReplacementServiceImplBase {
    @Override
    public void checkReplaced(
        CheckReplacedRequest request, StreamObserver<CheckReplacedReply> observer) {
      checked.complete(null);
      observer.onNext(CheckReplacedReply.newBuilder().setReplaced(true).build());
      observer.onCompleted();
    }
  }

  @Test
  void aRouterAsksAtItsStart() throws IOException {
    new MapFile(data.resolve("map")).store(image(1, WITH_BACKUP));
    try (var member = GrpcServer.start("127.0.0.1", 0, new Maps(), new Replaced())) {
      var config = RouterConfig.of(data, "127.0.0.1", 0, List.of("127.0.0.1:" + member.port()));
      try (var router = Router.start(config, new CollectorRegistry())) {
        Await.until("the router knows", () -> ReplacedProperty.isSet(router.map()));
      }
    }
  }

  @Test
  void onlyAClusterWithBackupsWaitsForTheMap() throws IOException {
    try (var member = GrpcServer.start("127.0.0.1", 0, new Maps(), new Replaced())) {
      assertFalse(check(member.port(), ClusterProperties.EMPTY, Await.TIMEOUT));
      assertTrue(check(member.port(), WITH_BACKUP, Await.TIMEOUT));
    }
  }

  @Test
  void anEarlierReleaseOrAnOutageDoesNotPreventTheStart() throws IOException {
    try (var member = GrpcServer.start("127.0.0.1", 0, new Maps())) {
      assertFalse(check(member.port(), WITH_BACKUP, Await.TIMEOUT));
    }
    assertFalse(check(TestPorts.reserve(), WITH_BACKUP, Duration.ofMillis(1)));
  }

  /** Returns whether the map shows a replacement after the check. */
  private boolean check(int port, ClusterProperties saved, Duration timeout) throws IOException {
    var file = Files.createTempDirectory(data, "router").resolve("map");
    new MapFile(file).store(image(1, saved));
    try (var channels = new GrpcChannels(Security.NONE);
        var controlPlane = new ControlPlaneClient(List.of("127.0.0.1:" + port), channels::to);
        var map = controlPlane.watch("test", new MapFile(file), _ -> {})) {
      ReplacementCheck.await(map, controlPlane, timeout);
      return ReplacedProperty.isSet(map.image());
    }
  }

  private static ClusterImage image(long version, ClusterProperties properties) {
    return new ClusterImage("cluster", version, Map.of(), new TreeMap<>(), Map.of())
        .withClusterVersion(ReplacedProperty.SINCE_VERSION)
        .withProperties(properties);
  }
}
