package dev.stator.chaos.sim.node;

import com.google.protobuf.Message;
import dev.stator.chaos.sim.network.SimulatedNetwork;
import dev.stator.proto.node.NodeCodec;
import dev.stator.proto.node.OrderResult;
import dev.stator.proto.wire.JobStepReply;
import dev.stator.proto.wire.OrderReply;
import dev.stator.proto.wire.RemoveReplicaRequest;
import dev.stator.proto.wire.SplitPartitionRequest;
import java.util.HashSet;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;

/** Checks how one node handles orders, across its restarts. */
final class OrderCheck implements SimulatedNetwork.Observer {
  private final SimulatedNode node;
  private final SimulatedNode.World world;
  private final Set<Long> removed = new HashSet<>();
  private long controlPlaneTerm;

  OrderCheck(SimulatedNode node, SimulatedNode.World world) {
    this.node = node;
    this.world = world;
  }

  /** Records the term in the reply to a heartbeat. */
  void learnedTerm(long term) {
    controlPlaneTerm = Math.max(controlPlaneTerm, term);
  }

  void openedFromBase(long childId) {
    if (removed.contains(childId)) {
      world.violations().report(node.node() + " bootstrapped the removed partition " + childId);
    }
  }

  @Override
  public Consumer<Object> received(Object request) {
    long term = tokenTerm((Message) request);
    boolean late = term != 0 && term < controlPlaneTerm;
    return response -> {
      if (response instanceof OrderReply reply) {
        answered(request, late, NodeCodec.decode(reply));
      } else if (response instanceof JobStepReply reply) {
        answered(request, late, NodeCodec.decode(reply.getOrder()));
        if (NodeCodec.decode(reply.getOrder()) instanceof OrderResult.Done
            && reply.getAt().isEmpty()) {
          world.violations().report(node.node() + " reported a split without its key");
        }
      }
    };
  }

  private void answered(Object request, boolean late, OrderResult result) {
    if (late && !(result instanceof OrderResult.Refused)) {
      world
          .violations()
          .report(
              "%s accepted a %s from a former control plane leader"
                  .formatted(node.node(), request.getClass().getSimpleName()));
    }
    if (request instanceof SplitPartitionRequest split && result instanceof OrderResult.Working) {
      var replica = Objects.requireNonNull(node.replica(split.getPartitionId()));
      world.cluster().splitOrdered(split.getJobId(), replica.partition().log().servingTerm());
    }
    if (request instanceof RemoveReplicaRequest remove && result instanceof OrderResult.Done) {
      removed.add(remove.getPartitionId());
    }
  }

  /** Returns 0 for a request without a fencing token. */
  private static long tokenTerm(Message request) {
    var field = request.getDescriptorForType().findFieldByName("token");
    if (field == null) {
      return 0;
    }
    var token = (Message) request.getField(field);
    return (Long) token.getField(token.getDescriptorForType().findFieldByName("term"));
  }
}
