package dev.stator.storage.gsi.propagation;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import dev.stator.model.Bytes;
import dev.stator.model.cluster.ClusterImage;
import dev.stator.proto.node.OrderResult;
import dev.stator.rpc.node.NodeClient.IndexCommand;
import dev.stator.rpc.node.NodeClient.Shipment;
import dev.stator.runtime.concurrent.Scheduler;
import dev.stator.testing.Await;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;

/** The test ends each linger, and holds the call for partition 1 until then. */
class GsiNodeCallsTest {
  private static final long SLOW = 9;

  private final CompletableFuture<Void> lingerEnded = new CompletableFuture<>();
  private final List<List<Long>> calls = new CopyOnWriteArrayList<>();
  private final Scheduler scheduler =
      (Scheduler)
          Proxy.newProxyInstance(
              Scheduler.class.getClassLoader(),
              new Class<?>[] {Scheduler.class},
              (_, method, _) -> method.getName().equals("parkNanos") ? lingerEnded.join() : 0L);
  private CompletableFuture<Void> held = new CompletableFuture<>();
  private int version = 5;
  private final GsiNodeCalls sender = new GsiNodeCalls(this::map, this::call, scheduler);

  @Test
  void commandsThatArriveDuringACallShareTheNextAndGetTheirOwnResults() {
    var results = shipInTurn(10, 1, 2, 3, 4);
    assertEquals(List.of(List.of(1L), List.of(2L, 3L, 4L)), calls);
    for (int i = 0; i < results.size(); i++) {
      assertEquals(new OrderResult.NotLeader("leader of " + (i + 1)), results.get(i));
    }
  }

  @Test
  void aCallIsLimitedInBytes() {
    shipInTurn(GsiNodeCalls.CALL_BYTES_MAX / 2, 1, 2, 3, 4);
    assertEquals(List.of(1, 1, 2), calls.stream().map(List::size).sorted().toList());
  }

  @Test
  void beforeVersionFiveEachCommandHasItsOwnCall() {
    version = 4;
    shipInTurn(10, 1, 2, 3);
    assertEquals(List.of(List.of(1L), List.of(2L), List.of(3L)), calls);
  }

  @Test
  void aSlowPartitionGetsCallsOfItsOwn() {
    assertInstanceOf(OrderResult.Refused.class, shipInTurn(10, 1, 2, SLOW).getLast());
    held = new CompletableFuture<>();
    lingerEnded.obtrudeException(new AssertionError("a slow partition lingered"));
    calls.clear();
    assertEquals(new OrderResult.Done(), shipInTurn(10, 1, SLOW).getLast());
  }

  private List<OrderResult> shipInTurn(int bytes, long... partitions) {
    var results = new ArrayList<CompletableFuture<Shipment>>();
    for (long partition : partitions) {
      var command = new IndexCommand(partition, Bytes.wrap(new byte[bytes]));
      var result = new CompletableFuture<Shipment>();
      results.add(result);
      result.completeAsync(() -> sender.ship("node", command), this::runUntilBlocked);
    }
    lingerEnded.complete(null);
    held.complete(null);
    return results.stream().map(result -> result.join().order()).toList();
  }

  private void runUntilBlocked(Runnable task) {
    var thread = Thread.ofPlatform().start(task);
    Await.until(
        "the thread waits or ends",
        () -> thread.getState() == Thread.State.WAITING || !thread.isAlive());
  }

  private List<Shipment> call(String address, List<IndexCommand> commands) {
    calls.add(commands.stream().map(IndexCommand::partitionId).toList());
    if (commands.getFirst().partitionId() == 1) {
      held.join();
    }
    return commands.stream()
        .map(command -> new Shipment(result(command.partitionId(), commands.size() > 1)))
        .toList();
  }

  private static OrderResult result(long partition, boolean shared) {
    if (partition != SLOW) {
      return new OrderResult.NotLeader("leader of " + partition);
    }
    return shared ? new OrderResult.Working("slow") : new OrderResult.Done();
  }

  private ClusterImage map() {
    return ClusterImage.EMPTY.withClusterVersion(version);
  }
}
