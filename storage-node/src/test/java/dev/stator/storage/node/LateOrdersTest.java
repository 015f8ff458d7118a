package dev.stator.storage.node;

import static org.junit.jupiter.api.Assertions.assertAll;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.Message;
import dev.stator.model.Bytes;
import dev.stator.model.recovery.ResumeOrder;
import dev.stator.model.table.StreamView;
import dev.stator.proto.cluster.ClusterCodec;
import dev.stator.proto.item.StorageCall;
import dev.stator.proto.item.StorageReply;
import dev.stator.proto.log.LogCommand;
import dev.stator.proto.node.FencingToken;
import dev.stator.proto.node.NodeCodec;
import dev.stator.proto.node.OrderResult;
import dev.stator.proto.wire.DataTaskServiceGrpc;
import dev.stator.proto.wire.NodeServiceGrpc;
import dev.stator.proto.wire.ReplicaRecoveryServiceGrpc;
import dev.stator.proto.wire.TrimStreamRequest;
import dev.stator.rpc.node.NodeClient;
import dev.stator.storage.fixture.Commands;
import dev.stator.testing.Await;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.ClientInterceptors;
import io.grpc.ForwardingClientCall.SimpleForwardingClientCall;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.ClientCalls;
import java.io.InputStream;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Delivers orders late: after a later order, or with the token of a deposed leader (INV-12). */
class LateOrdersTest extends StorageNodesFixture {
  private static final String DEPOSED = "The order is from a former leader of the control plane";

  /** Only peers call this method, which shares the request type of an order. */
  private static final MethodDescriptor<?, ?> NO_ORDER = NodeServiceGrpc.getShipIndexRowsMethod();

  @Test
  void aRestartedNodeRejectsEveryLateOrderBeforeItsFirstHeartbeat() throws Exception {
    createPartition();
    publish(partition());
    announceFencingTerm(2);
    Await.until(
        "the node learns the term",
        () ->
            client("na")
                .verify(token("na"), 1, 1)
                .order()
                .equals(new OrderResult.Refused(DEPOSED)));
    rejectHeartbeats();
    stopNode("na");
    startNode("A");
    publish(partition());

    assertTrue(orders().contains(NodeServiceGrpc.getStopReplicaMethod()));
    for (var order : orders()) {
      String reply = await(() -> send(order));
      assertTrue(reply.contains(DEPOSED), order.getFullMethodName() + ": " + reply);
    }
    assertEquals(
        new OrderResult.Refused(DEPOSED),
        recoveryClient("na").resumeSurvivor(token("na"), new ResumeOrder(1, 1, 1, true)));
    assertEquals(Set.of(), nodes.get("na").stoppedPartitions());

    Await.until(
        "an operator's order runs",
        () -> client("na").stopReplica(FencingToken.NONE, 1, "test") instanceof OrderResult.Done);
  }

  /** All orders are from one term of the control plane, and nb sees none of the later ones. */
  @Test
  void aLateChangeOfVotersDoesNotUndoALaterOne() {
    createPartition();
    var withoutNc = peers().subList(0, 2);
    lead("nb");
    long termOfNb = term("nb");
    var lateForNb = token("nb");
    var lateForNa = token("na");

    var atSameLeader =
        await(() -> {
          lead("na");
          long term = term("na");
          if (!(client("na").changeVoters(token("na"), 1, term, peers())
              instanceof OrderResult.Done)) {
            return null;
          }
          var result = client("na").changeVoters(lateForNa, 1, term, withoutNc);
          return result instanceof OrderResult.NotLeader ? null : result;
        });
    lead("nb");
    var atNextLeader = client("nb").changeVoters(lateForNb, 1, termOfNb, withoutNc);

    assertAll(
        () ->
            assertEquals(
                new OrderResult.Refused("A later change of the voters has been ordered"),
                atSameLeader),
        () -> assertInstanceOf(OrderResult.NotLeader.class, atNextLeader),
        () -> assertEquals(3, client("nb").status().replica(1).voters().size()));
  }

  @Test
  void aLateStreamTrimKeepsNewerRecords() {
    createPartition();
    publish(partition());
    propose(new LogCommand.SetTable(Commands.streamed(StreamView.NEW_IMAGE, 1)));
    put("old", 1);
    var sent = new ArrayList<TrimStreamRequest>();

    // Repeated, because an election would make the leader refuse the late calls.
    Await.until(
        "a trim and its late copies run in one term",
        () -> {
          String leader = leader();
          var channel = channels.to(nodes.get(leader).serviceAddress());
          sent.clear();
          var result =
              new NodeClient(
                      ClientInterceptors.intercept(channel, recordTrims(sent)), Await.TIMEOUT)
                  .trimStream(1, term(leader), Commands.TABLE.tableId(), Duration.ZERO);
          put("new", steps.incrementAndGet());
          var node = NodeServiceGrpc.newBlockingStub(channel);
          return result instanceof OrderResult.Done
              && sent.stream().allMatch(late -> node.trimStream(late).getDone());
        });

    assertEquals(1, await(this::streamRecords));
  }

  private static ClientInterceptor recordTrims(List<TrimStreamRequest> sent) {
    return new ClientInterceptor() {
      @Override
      public <Q, R> ClientCall<Q, R> interceptCall(
          MethodDescriptor<Q, R> method, CallOptions options, Channel next) {
        return new SimpleForwardingClientCall<>(next.newCall(method, options)) {
          @Override
          public void sendMessage(Q message) {
            sent.add((TrimStreamRequest) message);
            super.sendMessage(message);
          }
        };
      }
    };
  }

  /** Returns null if the leader has changed. */
  private @Nullable Integer streamRecords() {
    var exchange = nodes.get(leader()).exchange();
    var list = new StorageCall.Shards(1, Commands.TABLE.tableId(), Commands.LABEL, Bytes.EMPTY);
    if (!(exchange.call(list).join() instanceof StorageReply.Shards(var shards, _, _))) {
      return null;
    }
    var shard = shards.getFirst();
    var read = new StorageCall.Changes(1, shard.id(), shard.start(), 100, 1 << 20);
    return exchange.call(read).join() instanceof StorageReply.Changes(var page)
        ? page.changes().size()
        : null;
  }

  private long term(String id) {
    return client(id).status().replica(1).term();
  }

  private static List<MethodDescriptor<?, ?>> orders() {
    return Stream.of(
            NodeServiceGrpc.getServiceDescriptor(),
            ReplicaRecoveryServiceGrpc.getServiceDescriptor(),
            DataTaskServiceGrpc.getServiceDescriptor())
        .flatMap(service -> service.getMethods().stream())
        .filter(method -> !method.equals(NO_ORDER))
        .filter(method -> request(method).getDescriptorForType().findFieldByName("token") != null)
        .toList();
  }

  private static Message.Builder request(MethodDescriptor<?, ?> method) {
    return ((Message) method.parseRequest(InputStream.nullInputStream())).toBuilder();
  }

  /** Returns the reply or the error as text, or null while the node is starting. */
  private <Q, R> @Nullable String send(MethodDescriptor<Q, R> method) {
    var request = request(method);
    for (var field : request.getDescriptorForType().getFields()) {
      switch (field.getName()) {
        case "token" -> request.setField(field, NodeCodec.encode(token("na")));
        case "partition_id" -> request.setField(field, 1L);
        case "partition", "left", "right" ->
            request.setField(field, ClusterCodec.encode(partition()));
        default -> {}
      }
    }
    try {
      return ClientCalls.blockingUnaryCall(
              channels.to(nodes.get("na").serviceAddress()),
              method,
              CallOptions.DEFAULT.withDeadlineAfter(Await.TIMEOUT),
              method.parseRequest(request.build().toByteString().newInput()))
          .toString();
    } catch (StatusRuntimeException e) {
      return e.getStatus().getCode() == Status.Code.UNAVAILABLE ? null : e.getMessage();
    }
  }
}
