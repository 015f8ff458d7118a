package dev.stator.chaos.sim.control;

import dev.stator.chaos.sim.check.Violations;
import dev.stator.chaos.sim.network.SimulatedNetwork;
import dev.stator.control.core.clock.ClusterTime;
import dev.stator.control.core.metadata.MapHistory;
import dev.stator.control.core.metadata.Metadata;
import dev.stator.control.core.metadata.MetadataCodec;
import dev.stator.control.core.metadata.MetadataCommand;
import dev.stator.control.core.metadata.PlacedMetadata;
import dev.stator.control.core.metadata.apply.MetadataState;
import dev.stator.model.Bytes;
import dev.stator.model.cluster.ClusterImage;
import dev.stator.model.cluster.PartitionRecord;
import dev.stator.proto.node.NodeReport;
import dev.stator.proto.node.Registration;
import dev.stator.replication.LogPosition;
import dev.stator.replication.simulation.SimulatedScheduler;
import dev.stator.replication.simulation.Simulation;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.LongConsumer;

/** Three members that replicate the metadata. They crash and change leaders as storage nodes do. */
public final class SimulatedControlPlane {
  public static final String CLUSTER_ID = "simulated";
  public static final List<String> MEMBER_IDS = List.of("c1", "c2", "c3");
  public static final long STREAM_RETENTION_MILLIS = 60_000;

  private final Simulation simulation;
  private final SimulatedNetwork network;
  private final Violations violations;
  private final Path folder;
  private final Map<String, MemberProcess> members = new TreeMap<>();
  private PlacedMetadata latest = PlacedMetadata.NONE;

  public SimulatedControlPlane(
      Simulation simulation, SimulatedNetwork network, Violations violations, Path folder) {
    this.simulation = simulation;
    this.network = network;
    this.violations = violations;
    this.folder = folder;
  }

  /** Stores the metadata of a cluster with one partition, and starts the members. */
  public void form(int clusterVersion, List<String> nodeIds, PartitionRecord partition)
      throws IOException {
    var commands = new ArrayList<MetadataCommand>();
    commands.add(new MetadataCommand.FormCluster(CLUSTER_ID, clusterVersion));
    commands.add(new MetadataCommand.KeepStreams(STREAM_RETENTION_MILLIS));
    for (var id : nodeIds) {
      commands.add(
          new MetadataCommand.AdmitNode(
              new Registration("", "", "region", "zone-" + id, id, id, id, id, "")));
    }
    commands.add(new MetadataCommand.CutKeyspace(List.of(partition)));
    commands.add(new MetadataCommand.ActivatePartition(partition.partitionId()));
    for (var id : MEMBER_IDS) {
      var state = createState(id, new MapHistory());
      var entry =
          commands.stream()
              .map(command -> ByteBuffer.wrap(MetadataCodec.encode(Bytes.EMPTY, command)))
              .toList();
      state.apply(new LogPosition(0, 1), ByteBuffer.wrap(state.stamp()), entry);
      state.flush();
      start(id);
    }
  }

  /** Starts a member from its disk. */
  public void start(String id) throws IOException {
    var history = new MapHistory();
    members.put(
        id,
        new MemberProcess(id, simulation, network, createState(id, history), history, violations));
  }

  private MetadataState createState(String id, MapHistory history) throws IOException {
    var state =
        new MetadataState(
            Files.createDirectories(folder.resolve(id)),
            /* durable= */ false,
            () ->
                ClusterTime.exact(
                    SimulatedScheduler.EPOCH_MILLIS + simulation.nowNanos() / 1_000_000),
            (peer, out) -> member(peer.id()).state().writeTo(out),
            history);
    state.onApplied(entry -> {
      if (entry.index() > latest.position().index()) {
        latest = state.placed();
      }
    });
    return state;
  }

  private MemberProcess member(String id) {
    return Objects.requireNonNull(members.get(id));
  }

  /** Returns the newest metadata that any member has applied. */
  public Metadata metadata() {
    return latest.metadata();
  }

  public ClusterImage map() {
    return metadata().image();
  }

  /** Sends a job to the members that believe that they lead. It can be refused or lost. */
  public void submit(MetadataCommand.SubmitJob job) {
    members.values().forEach(member -> member.submit(job));
  }

  /**
   * Sends a heartbeat. A member that believes that it leads replies with its term, unless the
   * node's is later.
   */
  public void heartbeat(NodeReport report, long nodeTerm, LongConsumer reply) {
    var node = report.nodeId();
    for (var id : MEMBER_IDS) {
      network.send(
          node,
          id,
          () ->
              member(id)
                  .heartbeat(
                      report, nodeTerm, term -> network.send(id, node, () -> reply.accept(term))));
    }
  }

  /** Sends the map of any member to a node. It can be older than one that was sent before. */
  public void fetchMap(String node, Consumer<ClusterImage> reply) {
    var id = MEMBER_IDS.get(simulation.random().nextInt(MEMBER_IDS.size()));
    if (simulation.alive(id)) {
      var map = member(id).state().metadata().image();
      network.send(id, node, () -> reply.accept(map));
    }
  }
}
