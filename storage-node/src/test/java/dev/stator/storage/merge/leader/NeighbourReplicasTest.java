package dev.stator.storage.merge.leader;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.stator.model.Bytes;
import dev.stator.model.cluster.ClusterImage;
import dev.stator.model.cluster.NodeRecord;
import dev.stator.model.cluster.PartitionRecord;
import dev.stator.proto.node.OrderResult;
import dev.stator.rpc.node.NodeClient;
import dev.stator.runtime.concurrent.Scheduler;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.MethodDescriptor;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class NeighbourReplicasTest {
  private static final class UnusedChannel extends Channel {
    @Override
    public <Q, R> ClientCall<Q, R> newCall(MethodDescriptor<Q, R> method, CallOptions options) {
      throw new UnsupportedOperationException();
    }

    @Override
    public String authority() {
      return "unused";
    }
  }

  /** A merge keeps the neighbour's record from its start, so the leader may not be listed in it. */
  @Test
  void anOrderReachesTheSuccessorOfAReplacedNode() throws Exception {
    var neighbour =
        new PartitionRecord(2, Bytes.EMPTY, null, 1, List.of("n1", "n2", "n3"), "n1", true);
    var replaced = new NodeRecord("n1", "r", "a", "h", "", "", "", "n4", false);
    var image = new ClusterImage("c", 1, Map.of("n1", replaced), new TreeMap<>(), Map.of());
    var asked = new ArrayList<String>();
    var replicas =
        new NeighbourReplicas(
            Scheduler.SYSTEM,
            neighbour,
            () -> image,
            nodeId -> {
              asked.add(nodeId);
              return new NodeClient(new UnusedChannel(), Duration.ZERO);
            });

    var result =
        replicas.order(
            _ ->
                asked.getLast().equals("n4")
                    ? new OrderResult.Done()
                    : new OrderResult.NotLeader("n4"),
            Duration.ZERO);

    assertEquals(new OrderResult.Done(), result);
    assertEquals(List.of("n2", "n4"), asked);
  }
}
