package dev.stator.storage.health;

import dev.stator.model.write.Expiry;
import dev.stator.rpc.diagnostics.DiagnosticsClient;
import dev.stator.storage.replica.Replicas;
import io.grpc.Channel;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.function.Function;

/** Compares this node's clock with those of other storage nodes. It needs no control plane. */
public final class PeerClocks {
  private static final int PEERS_MAX = 8;
  private static final Duration TIMEOUT = Duration.ofSeconds(2);

  private final String nodeId;
  private final Replicas replicas;
  private final DiagnosticsClient client;

  /** The result of a comparison with one node, or with all of them. */
  public enum Verdict {
    AGREE,
    DISAGREE,
    /**
     * A tie, a slow reply, or a node of an older release that does not tell its time to other
     * nodes.
     */
    UNDECIDED,
    NO_ANSWER
  }

  public PeerClocks(String nodeId, Replicas replicas, Function<String, Channel> channels) {
    this.nodeId = nodeId;
    this.replicas = replicas;
    this.client = new DiagnosticsClient(channels);
  }

  /** Blocks until a majority agrees, or all nodes have answered or timed out. */
  public Verdict compare() {
    var groups = replicas.all().stream().map(each -> each.partition().log().status()).toList();
    boolean hasReplicas =
        replicas.catalog().entries().stream().anyMatch(each -> !each.isTombstone());
    if (hasReplicas && groups.stream().allMatch(group -> group.leader() == null)) {
      // The other nodes may still be starting, and a failed connection is retried only after a
      // pause.
      return Verdict.NO_ANSWER;
    }
    var verdict = askAll(addresses());
    boolean leadsAlone = groups.stream().anyMatch(group -> group.voters().equals(List.of(nodeId)));
    return verdict == Verdict.NO_ANSWER && leadsAlone ? Verdict.AGREE : verdict;
  }

  private List<String> addresses() {
    var byNode = new HashMap<String, String>();
    for (var entry : replicas.catalog().entries()) {
      entry.peers().forEach(peer -> byNode.put(peer.nodeId(), peer.serviceAddress()));
    }
    for (var node : replicas.map().nodes().values()) {
      if (node.replacedBy() == null) {
        byNode.put(node.nodeId(), node.serviceAddress());
      }
    }
    // A replaced node may have had this node's address.
    String own = byNode.remove(nodeId);
    var addresses = new ArrayList<>(Set.copyOf(byNode.values()));
    addresses.remove(own);
    Collections.shuffle(addresses);
    return addresses.subList(0, Math.min(PEERS_MAX, addresses.size()));
  }

  private Verdict askAll(List<String> addresses) {
    var arriving = new LinkedBlockingQueue<Verdict>();
    for (String address : addresses) {
      var _ =
          CompletableFuture.supplyAsync(() -> ask(address), Thread::startVirtualThread)
              .exceptionally(_ -> Verdict.NO_ANSWER)
              .thenAccept(arriving::add);
    }
    var answers = new ArrayList<Verdict>();
    try {
      while (answers.size() < addresses.size()
          && 2 * Collections.frequency(answers, Verdict.AGREE) < addresses.size()) {
        answers.add(arriving.take());
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return Verdict.NO_ANSWER;
    }
    return majority(answers);
  }

  private Verdict ask(String address) {
    try {
      var clock = client.nodeClock(address, TIMEOUT);
      long offsetMillis = Math.abs(clock.offsetMillis());
      if (offsetMillis + clock.errorMillis() <= Expiry.CLOCKS_APART_MILLIS) {
        return Verdict.AGREE;
      }
      return offsetMillis - clock.errorMillis() > Expiry.CLOCKS_APART_MILLIS
          ? Verdict.DISAGREE
          : Verdict.UNDECIDED;
    } catch (StatusRuntimeException e) {
      return e.getStatus().getCode() == Status.Code.PERMISSION_DENIED
          ? Verdict.UNDECIDED
          : Verdict.NO_ANSWER;
    }
  }

  /** This node counts as agreeing, but cannot confirm itself. */
  static Verdict majority(List<Verdict> answers) {
    int agreeing = 1 + Collections.frequency(answers, Verdict.AGREE);
    int disagreeing = Collections.frequency(answers, Verdict.DISAGREE);
    if (disagreeing > agreeing) {
      return Verdict.DISAGREE;
    }
    if (agreeing > Math.max(1, disagreeing)) {
      return Verdict.AGREE;
    }
    return answers.stream().allMatch(Verdict.NO_ANSWER::equals)
        ? Verdict.NO_ANSWER
        : Verdict.UNDECIDED;
  }
}
