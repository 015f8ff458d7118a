package dev.stator.rpc.directory;

import dev.stator.proto.wire.NodeCounterServiceGrpc;
import dev.stator.proto.wire.ReadCounterRequest;
import dev.stator.rpc.directory.CounterCalls.Answer;
import io.grpc.Channel;
import io.grpc.StatusRuntimeException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Compares a starting member's {@link DirectoryCounters} with the storage nodes' records. */
public final class NodeCounterClient {
  private static final Logger LOG = LoggerFactory.getLogger(NodeCounterClient.class);

  private NodeCounterClient() {}

  /**
   * Asks the nodes that called most recently. Blocks, but does not wait for those that are down.
   */
  public static void compare(DirectoryCounters counters, Function<String, Channel> channels) {
    CounterCalls.awaitMajority(
        counters.stored().getPeersList().reversed().stream()
            .limit(DirectoryCounters.WITNESSES_MAX)
            .map(node ->
                CompletableFuture.supplyAsync(
                    () -> ask(counters, channels.apply(node.getAddress())),
                    Thread::startVirtualThread))
            .toList());
    counters.logIfNotCompared();
  }

  private static Answer ask(DirectoryCounters counters, Channel node) {
    var request =
        ReadCounterRequest.newBuilder().setDirectoryId(counters.stored().getDirectoryId());
    try {
      var reply =
          NodeCounterServiceGrpc.newBlockingStub(node)
              .withDeadlineAfter(CounterCalls.TIMEOUT_SECONDS, TimeUnit.SECONDS)
              .readCounter(request.build());
      counters.compare(reply.getDirectoryId(), reply.getSeen());
      return counters.classify(reply.getKnownMillis());
    } catch (StatusRuntimeException e) {
      LOG.debug("No directory counter from a node: {}", e.getMessage());
      return Answer.NONE;
    }
  }
}
