package dev.stator.rpc.node;

import com.google.protobuf.ByteString;
import dev.stator.model.Bytes;
import dev.stator.proto.node.FencingToken;
import dev.stator.proto.node.NodeCodec;
import dev.stator.proto.wire.DataTaskRequest;
import dev.stator.proto.wire.DataTaskServiceGrpc;
import dev.stator.proto.wire.DataTaskUpdate;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.StreamObserver;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;

/** Runs a task on a storage node and follows its updates. */
public final class DataTaskClient {
  /** A node that is silent for longer is paused or cut off. */
  private static final Duration SILENCE_MAX = Duration.ofSeconds(8);

  private DataTaskClient() {}

  /** How a task ended. */
  public sealed interface Outcome {
    record Done(Bytes result) implements Outcome {}

    record Retry(String message) implements Outcome {}

    /** The leader is empty if it is not known. */
    record NotLeader(String leader) implements Outcome {}

    record Failed(String code, String message) implements Outcome {}

    record Unreachable(String message) implements Outcome {}
  }

  /** Receives the totals of the running attempt. */
  public interface Listener {
    Listener NONE = (_, _) -> {};

    void progress(long items, long bytes);
  }

  /** Blocks until the task ends. An interrupt cancels it. */
  public static Outcome run(
      Channel channel,
      FencingToken token,
      String type,
      byte[] request,
      String storeId,
      Listener listener)
      throws InterruptedException {
    var call = channel.newCall(DataTaskServiceGrpc.getRunTaskMethod(), CallOptions.DEFAULT);
    var updates = new Updates(listener);
    ClientCalls.asyncServerStreamingCall(
        call,
        DataTaskRequest.newBuilder()
            .setToken(NodeCodec.encode(token))
            .setType(type)
            .setStoreId(storeId)
            .setRequest(ByteString.copyFrom(request))
            .build(),
        updates);
    try {
      while (true) {
        if (!updates.arrived.tryAcquire(SILENCE_MAX.toMillis(), TimeUnit.MILLISECONDS)) {
          return new Outcome.Unreachable("no response for " + SILENCE_MAX.toSeconds() + " seconds");
        }
        if (updates.outcome.isDone()) {
          return updates.outcome.resultNow();
        }
      }
    } finally {
      if (!updates.outcome.isDone()) {
        call.cancel("The task is no longer needed", null);
      }
    }
  }

  private static final class Updates implements StreamObserver<DataTaskUpdate> {
    private final Listener listener;
    private final Semaphore arrived = new Semaphore(0);
    private final CompletableFuture<Outcome> outcome = new CompletableFuture<>();

    Updates(Listener listener) {
      this.listener = listener;
    }

    @Override
    public void onNext(DataTaskUpdate update) {
      listener.progress(update.getItems(), update.getBytes());
      switch (update.getState()) {
        case RUNNING -> arrived.release();
        case DONE -> end(new Outcome.Done(Bytes.wrap(update.getResult().toByteArray())));
        case RETRY, UNRECOGNIZED -> end(new Outcome.Retry(update.getMessage()));
        case NOT_LEADER -> end(new Outcome.NotLeader(update.getCode()));
        case FAILED -> end(new Outcome.Failed(update.getCode(), update.getMessage()));
      }
    }

    @Override
    public void onError(Throwable failure) {
      end(new Outcome.Unreachable(String.valueOf(failure.getMessage())));
    }

    @Override
    public void onCompleted() {
      end(new Outcome.Unreachable("the call ended without a result"));
    }

    private void end(Outcome result) {
      outcome.complete(result);
      arrived.release();
    }
  }
}
