package dev.stator.control;

import dev.stator.control.cluster.membership.MemberDirectory;
import dev.stator.control.core.nodes.NodeReports;
import dev.stator.control.service.Leadership;
import dev.stator.model.cluster.ClusterImage;
import dev.stator.model.cluster.NodeRecord;
import dev.stator.replication.Peer;
import dev.stator.rpc.control.MetadataBackupClient;
import dev.stator.rpc.node.NodeSurveyClient;
import io.grpc.Channel;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executors;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Stops a member of a control plane that a metadata restore has replaced. Such a member gets no
 * heartbeats, so it asks the silent storage nodes for their generation. Without a leader it may not
 * know any nodes, so it also asks the other members. Until it stops, {@link
 * dev.stator.rpc.control.GenerationHeader} fences it.
 */
final class GenerationCheck {
  private static final Duration INTERVAL = Duration.ofSeconds(2);

  /** Any node that has seen the restore can report it. */
  private static final int NODES_PER_ROUND_MAX = 32;

  private final MemberFolder folder;
  private final MemberDirectory directory;
  private final Leadership leadership;
  private final Supplier<ClusterImage> map;
  private final NodeReports reports;
  private final Function<String, Channel> channels;
  private final CompletableFuture<Void> replaced = new CompletableFuture<>();

  GenerationCheck(
      MemberFolder folder,
      MemberDirectory directory,
      Leadership leadership,
      Supplier<ClusterImage> map,
      NodeReports reports,
      Function<String, Channel> channels) {
    this.folder = folder;
    this.directory = directory;
    this.leadership = leadership;
    this.map = map;
    this.reports = reports;
    this.channels = channels;
  }

  /** Fails when another process of the cluster has seen a later restore than this member. */
  CompletionStage<Void> replaced() {
    return replaced.minimalCompletionStage();
  }

  /** Returns the delay until the next round. */
  Duration runRound() {
    boolean leads = leadership.serving();
    boolean hasRun = folder.started() || folder.rejoining();
    if (!hasRun || folder.clusterId().isEmpty() || (leadership.inTouch() && !leads)) {
      return INTERVAL;
    }
    try (var executor = Executors.newVirtualThreadPerTaskExecutor()) {
      var nodes = new ArrayList<>(map.get().nodes().values());
      Collections.shuffle(nodes);
      nodes.stream()
          .filter(node -> node.replacedBy() == null && !reports.alive(node.nodeId()))
          .limit(NODES_PER_ROUND_MAX)
          .forEach(node -> executor.execute(() -> checkNode(node)));
      if (!leads) {
        directory.others().forEach(peer -> executor.execute(() -> checkMember(peer)));
      }
    }
    return INTERVAL;
  }

  private void checkNode(NodeRecord node) {
    check(
        "storage node " + node.nodeId(),
        new NodeSurveyClient(channels).generation(node.serviceAddress(), folder.clusterId()));
  }

  private void checkMember(Peer peer) {
    var member = MetadataBackupClient.describe(channels, peer.serviceAddress());
    if (member != null && member.clusterId().equals(folder.clusterId())) {
      check("member " + member.memberId(), member.generation());
    }
  }

  private void check(String source, long generation) {
    if (generation > folder.generation()) {
      replaced.completeExceptionally(
          new IOException(
              "This member's data is from before a metadata restore, as %s reports. To use this machine again, move the directory aside, and start it with --rejoin or --join. Keep the directory: it may have changes that the restore lacks. See docs/operate/recovery/disks.md."
                  .formatted(source)));
    }
  }
}
