package dev.stator.control;

import dev.stator.archive.store.ObjectStoreConfig;
import dev.stator.replication.Peer;
import dev.stator.rpc.control.ControlPlaneClient;
import dev.stator.runtime.grpc.GrpcChannels;
import dev.stator.runtime.lifecycle.Closing;
import dev.stator.runtime.security.Security;
import dev.stator.testing.Await;
import dev.stator.testing.TestPorts;
import io.prometheus.client.CollectorRegistry;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Members of a control plane in this process, over real Raft and real gRPC on loopback. */
final class TestControlPlane implements AutoCloseable {

  final List<Peer> members = new ArrayList<>();
  private final Path folder;
  private final Map<String, ControlPlane> running = new HashMap<>();
  private final Closing closing = new Closing();
  private final GrpcChannels channels = closing.add(new GrpcChannels());

  TestControlPlane(Path folder, int size) throws IOException {
    this.folder = folder;
    for (int i = 1; i <= size; i++) {
      members.add(newPeer("c" + i));
    }
  }

  ControlPlane start(String memberId) throws IOException {
    return start(memberId, folder.resolve(memberId));
  }

  ControlPlane start(String memberId, Path data) throws IOException {
    return start(memberId, data, false);
  }

  ControlPlane start(String memberId, Path data, boolean rejoins) throws IOException {
    var self =
        members.stream().filter(member -> member.id().equals(memberId)).findFirst().orElseThrow();
    return start(self, data, members, List.of(), rejoins);
  }

  /** Returns a member with unused ports. */
  static Peer newPeer(String memberId) throws IOException {
    return new Peer(
        memberId, "127.0.0.1:" + TestPorts.reserve(), "127.0.0.1:" + TestPorts.reserve());
  }

  /** Starts a member with neither --members nor --join. */
  ControlPlane startAlone(Peer self) throws IOException {
    return start(self, folder.resolve(self.id()), List.of(), List.of(), false);
  }

  ControlPlane join(Peer self, Peer via) throws IOException {
    return start(self, folder.resolve(self.id()), List.of(), List.of(via.serviceAddress()), false);
  }

  ControlPlane start(Peer self, Path data, List<Peer> founders, List<String> join, boolean rejoins)
      throws IOException {
    var member = ControlPlane.start(config(self, data, founders, join, rejoins));
    running.put(self.id(), member);
    return member;
  }

  static ControlPlaneConfig config(
      Peer self, Path data, List<Peer> founders, List<String> join, boolean rejoins) {
    return config(self, data, founders, join, rejoins, /* autoRejoins= */ false);
  }

  static ControlPlaneConfig autoRejoinConfig(Peer self, Path data, List<Peer> founders) {
    return config(self, data, founders, List.of(), /* rejoins= */ false, /* autoRejoins= */ true);
  }

  private static ControlPlaneConfig config(
      Peer self,
      Path data,
      List<Peer> founders,
      List<String> join,
      boolean rejoins,
      boolean autoRejoins) {
    return new ControlPlaneConfig(
        data,
        self.id(),
        /* az= */ "",
        "127.0.0.1",
        "127.0.0.1",
        port(self.raftAddress()),
        port(self.serviceAddress()),
        founders,
        join,
        rejoins,
        autoRejoins,
        3,
        3,
        3,
        3,
        1,
        ControlPlaneConfig.STREAM_RETENTION,
        Map.of("balancer.enabled", "false"),
        /* unsetSettings= */ Set.of(),
        Duration.ofSeconds(1),
        true,
        new CollectorRegistry(),
        Security.NONE,
        ObjectStoreConfig.NONE,
        /* sharedProcess= */ false);
  }

  void stop(String memberId) {
    var member = running.remove(memberId);
    if (member != null) {
      member.close();
    }
  }

  private static int port(String address) {
    return Integer.parseInt(address.substring(address.indexOf(':') + 1));
  }

  /** The leader, once there is one. */
  String awaitLeader() {
    Await.until("a leader", () -> running.values().stream().anyMatch(ControlPlane::leads));
    for (var entry : running.entrySet()) {
      if (entry.getValue().leads()) {
        return entry.getKey();
      }
    }
    return awaitLeader();
  }

  ControlPlane member(String memberId) {
    var member = running.get(memberId);
    if (member == null) {
      throw new IllegalArgumentException(memberId + " is not running");
    }
    return member;
  }

  ControlPlaneClient client() {
    return client(members);
  }

  ControlPlaneClient client(List<Peer> known) {
    return closing.add(
        new ControlPlaneClient(known.stream().map(Peer::serviceAddress).toList(), channels::to));
  }

  @Override
  public void close() {
    List.copyOf(running.keySet()).forEach(this::stop);
    closing.close();
  }
}
