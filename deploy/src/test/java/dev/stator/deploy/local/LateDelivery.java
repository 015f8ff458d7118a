package dev.stator.deploy.local;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.stator.admin.AdminClient;
import dev.stator.model.cluster.JobRecord;
import dev.stator.model.cluster.NodeRecord;
import dev.stator.model.cluster.PartitionRecord;
import dev.stator.model.encryption.EncryptionState;
import dev.stator.model.recovery.PartitionRecovery;
import dev.stator.proto.node.FencingToken;
import dev.stator.proto.node.OrderResult;
import dev.stator.proto.wire.MetadataBackupServiceGrpc;
import dev.stator.proto.wire.RestoreChunk;
import dev.stator.runtime.grpc.GrpcChannels;
import dev.stator.runtime.lifecycle.Closing;
import dev.stator.runtime.security.ProcessRole;
import dev.stator.testing.Await;
import io.grpc.Channel;
import io.grpc.StatusException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicReference;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

/**
 * Ends the term of every Raft group of a cluster, and then delivers its recorded calls again. Nodes
 * must reject the orders, and the other calls must change no item, index or metadata.
 */
final class LateDelivery implements AutoCloseable {
  private static final String DEPOSED = "The order is from a former leader of the control plane";
  private static final Pattern COUNTER = Pattern.compile("'N':'\\d+'");

  private final Closing parts = new Closing();
  private final List<GrpcChannels> channelsOfRoles = new ArrayList<>();
  private final TcpCluster cluster;
  private final AdminClient admin;

  LateDelivery(TcpCluster cluster) throws IOException {
    this.cluster = cluster;
    this.admin =
        parts.add(
            new AdminClient(
                List.of(cluster.member.serviceAddress()),
                cluster.config().security(ProcessRole.CONTROL_PLANE)));
    for (var role : ProcessRole.values()) {
      channelsOfRoles.add(parts.add(new GrpcChannels(cluster.config().security(role))));
    }
  }

  /**
   * @param regions all clusters of the test
   */
  void run(List<RecordedCall> calls, List<TcpCluster> regions) throws IOException {
    cluster.restartMember();
    cluster.member.image().partitions().values().forEach(this::changeLeader);
    awaitFence(
        calls.stream()
            .filter(this::isOrder)
            .mapToLong(call -> call.token().term())
            .max()
            .orElseThrow());
    var before = state();

    // In reverse, so that a late deletion does not hide the effect of a late creation.
    for (var call : calls.reversed()) {
      if (cluster.hasNodePort(call.port())) {
        cluster.runningNodes().forEach(node -> deliverToNode(call, node));
      } else if (cluster.hasMemberPort(call.port())) {
        if (!call.mayBeForgotten()) {
          deliver(call, channelsTo(cluster.member.serviceAddress()));
        }
      } else if (String.valueOf(cluster.router.regions().transport().address())
          .endsWith(":" + call.port())) {
        var peer = regions.stream().filter(each -> each != cluster).findFirst().orElseThrow();
        deliver(
            call, List.of(peer.router.regions().transport().channel(cluster.config().region())));
      }
    }

    deliverRestore();
    assertEquals(before, state(), "A late call took effect");
  }

  /** No test has recorded this call, because only a member without data accepts it. */
  private void deliverRestore() {
    var restore =
        new RecordedCall(
            MetadataBackupServiceGrpc.getRestoreMetadataMethod(),
            RestoreChunk.getDefaultInstance(),
            /* port= */ 0,
            /* fromControlPlane= */ false,
            System.nanoTime());
    String reply = deliver(restore, channelsTo(cluster.member.serviceAddress()));
    assertTrue(reply.contains("is not waiting for a restore"), reply);
  }

  private boolean isOrder(RecordedCall call) {
    return call.fromControlPlane() && cluster.hasNodePort(call.port());
  }

  private void changeLeader(PartitionRecord partition) {
    long id = partition.partitionId();
    var firstTerm = new AtomicReference<Long>();
    Await.until(
        "another leader of partition " + id,
        () -> {
          for (var node : cluster.runningNodes()) {
            var client = admin.node(node, Await.TIMEOUT);
            for (var replica : client.status().replicas()) {
              if (replica.partitionId() == id && replica.serving()) {
                firstTerm.compareAndSet(null, replica.term());
                if (replica.term() > firstTerm.get()) {
                  return true;
                }
                var voters = replica.voters();
                client.transferLeadership(
                    FencingToken.NONE,
                    id,
                    voters.get((voters.indexOf(node.nodeId()) + 1) % voters.size()));
              }
            }
          }
          return false;
        });
  }

  private void awaitFence(long endedTerm) {
    var token = new FencingToken(endedTerm, 0, "");
    for (var node : cluster.runningNodes()) {
      Await.until(
          node.nodeId() + " knows the new term",
          () ->
              admin
                  .node(node, Await.TIMEOUT)
                  .verify(token, /* partitionId= */ 0, 1)
                  .order()
                  .equals(new OrderResult.Refused(DEPOSED)));
    }
  }

  private void deliverToNode(RecordedCall call, NodeRecord node) {
    String reply = deliver(call, channelsTo(node.serviceAddress()));
    if (isOrder(call)) {
      assertTrue(call.token().term() > 0, call.name() + " needs a fencing token");
      String expected = call.token().nodeId().equals(node.nodeId()) ? DEPOSED : "The order is for";
      assertTrue(reply.contains(expected), call.name() + " was not rejected: " + reply);
    } else if (call.name().equals("NodeService/TrimStream")) {
      assertTrue(reply.contains("not_leader"), "A late trim would delete newer records: " + reply);
    }
  }

  private List<? extends Channel> channelsTo(String address) {
    return channelsOfRoles.stream().map(channels -> channels.to(address)).toList();
  }

  /** Returns the service's reply or refusal, on the first channel that may make the call. */
  private static String deliver(RecordedCall call, List<? extends Channel> channels) {
    var reply = new AtomicReference<String>();
    Await.until(
        "the service answers a late " + call.name(),
        () -> {
          for (var channel : channels) {
            try {
              reply.set(call.send(channel));
              return true;
            } catch (StatusException e) {
              reply.set(e.getMessage());
              switch (e.getStatus().getCode()) {
                case FAILED_PRECONDITION, INVALID_ARGUMENT -> {
                  return true;
                }
                case UNAVAILABLE, PERMISSION_DENIED -> {}
                default -> throw new AssertionError(call.name(), e);
              }
            }
          }
          return false;
        });
    return reply.get();
  }

  /** Leaves out what background work changes. */
  private Map<String, Object> state() throws IOException {
    var state = new TreeMap<String, Object>();
    try (var operator =
        new AdminClient(
            List.of(cluster.member.serviceAddress()),
            cluster.config().security(ProcessRole.ADMIN))) {
      state.put(
          "jobs",
          operator.jobs().stream()
              .filter(job -> job.origin().isEmpty())
              .map(JobRecord::spec)
              .toList());
      state.put("triggers", operator.ask(client -> client.triggers().list()).size());
    }
    var image = cluster.member.image();
    state.put("nodes", image.nodes().keySet());
    state.put("members", cluster.member.voters());
    state.put("settings", image.propertySet().withPrefix("setting/"));
    state.put("recoveries", PartitionRecovery.all(image.propertySet()));
    state.put("last key", EncryptionState.of(image).lastKeyId());
    state.put("customer keys", EncryptionState.of(image).customerKeys().keySet());
    image
        .partitions()
        .values()
        .forEach(each ->
            state.put(
                "partition " + each.partitionId(), List.of(each.rangeEpoch(), each.replicas())));
    image
        .tables()
        .values()
        .forEach(each ->
            state.put(
                "table " + each.name(), List.of(each.schema().tableId(), items(each.name()))));
    return state;
  }

  private String items(String table) {
    var items = new AtomicReference<String>();
    Await.until(
        table + " is readable and agrees with its index",
        () -> {
          items.set(cluster.attempt("Scan", "{'TableName':'" + table + "','ConsistentRead':true}"));
          String index =
              cluster.attempt("Scan", "{'TableName':'" + table + "','IndexName':'ByCount'}");
          return !(items.get() + index).contains("__type")
              && counters(items.get()).equals(counters(index));
        });
    return items.get();
  }

  private static List<String> counters(String page) {
    return COUNTER.matcher(page).results().map(MatchResult::group).sorted().toList();
  }

  @Override
  public void close() {
    parts.close();
  }
}
