package dev.stator.replication.transport;

import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.stator.replication.Futures;
import dev.stator.testing.Await;
import java.io.IOException;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;

/** Records what happens to one call on a lane. */
final class LaneCall implements Lane.Callback {
  final CompletableFuture<byte[]> outcome = new CompletableFuture<>();
  final CompletableFuture<Boolean> slow = new CompletableFuture<>();

  static Lane open(PeerClient client, String address) {
    client.lanes().open(address);
    Await.until("the lane is open", () -> client.lanes().to(address) != null);
    return Objects.requireNonNull(client.lanes().to(address));
  }

  static LaneCall start(Lane lane, int kind, byte[] request) {
    var call = new LaneCall();
    assertTrue(lane.call(kind, request, call), "the lane declined the call");
    return call;
  }

  byte[] reply() {
    return Futures.get(outcome);
  }

  String failure() {
    return Futures.get(outcome.handle((_, failure) -> String.valueOf(failure)));
  }

  @Override
  public void replied(byte[] reply) {
    outcome.complete(reply);
  }

  @Override
  public void failed(IOException cause) {
    outcome.completeExceptionally(cause);
  }

  @Override
  public void meanwhile() {
    slow.complete(true);
  }
}
