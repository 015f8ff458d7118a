package dev.stator.storage.node;

import static org.junit.jupiter.api.Assertions.assertAll;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.Message;
import dev.stator.model.recovery.ResumeOrder;
import dev.stator.proto.cluster.ClusterCodec;
import dev.stator.proto.node.FencingToken;
import dev.stator.proto.node.NodeCodec;
import dev.stator.proto.node.OrderResult;
import dev.stator.proto.wire.DataTaskServiceGrpc;
import dev.stator.proto.wire.NodeServiceGrpc;
import dev.stator.proto.wire.ReplicaRecoveryServiceGrpc;
import dev.stator.testing.Await;
import io.grpc.CallOptions;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.ClientCalls;
import java.io.InputStream;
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
