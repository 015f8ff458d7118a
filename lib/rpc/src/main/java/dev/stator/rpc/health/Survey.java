package dev.stator.rpc.health;

import dev.stator.model.cluster.NodeRecord;
import dev.stator.rpc.diagnostics.DiagnosticsClient;
import dev.stator.rpc.diagnostics.KnownRouter;
import dev.stator.rpc.diagnostics.ProcessFacts;
import dev.stator.rpc.membership.MemberReport;
import dev.stator.runtime.security.ProcessRole;
import java.time.Instant;
import java.util.Collection;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Everything that the rules know about a cluster.
 *
 * @param now the caller's clock
 * @param snapshot has an empty map if no member sent one
 * @param routers what each member knows from heartbeats, so a router can occur several times
 */
public record Survey(
    Instant now,
    ClusterSnapshot snapshot,
    MemberReport members,
    List<Server> servers,
    List<KnownRouter> routers) {
  /** Returns 0 if there is no cluster map. */
  public int clusterVersion() {
    return snapshot.image().version() == 0 ? 0 : snapshot.image().clusterVersion();
  }

  public boolean hasLeader() {
    return members.leader() != null;
  }

  /** Returns the nodes that have been drained, and so may be stopped. */
  public Set<String> drained() {
    var image = snapshot.image();
    var drained =
        image.nodes().values().stream()
            .filter(NodeRecord::draining)
            .map(NodeRecord::nodeId)
            .collect(Collectors.toCollection(HashSet::new));
    if (!drained.isEmpty()) {
      image
          .partitions()
          .values()
          .forEach(partition -> partition.replicas().forEach(drained::remove));
    }
    return drained;
  }

  public List<Server> servers(ProcessRole role) {
    return servers.stream().filter(server -> server.role() == role).toList();
  }

  /** Returns the facts of the servers that reported any. */
  public Map<Server, ProcessFacts> facts() {
    var facts = new LinkedHashMap<Server, ProcessFacts>();
    for (var server : servers) {
      if (server.answer() instanceof DiagnosticsClient.Reported reported) {
        facts.put(server, reported.facts());
      }
    }
    return facts;
  }

  public static List<String> names(Collection<Server> servers) {
    return servers.stream().map(Server::name).toList();
  }
}
