package dev.stator.storage.service;

import dev.stator.proto.cluster.WireBytes;
import dev.stator.proto.node.NodeCodec;
import dev.stator.proto.node.OrderResult;
import dev.stator.proto.wire.DataTaskRequest;
import dev.stator.proto.wire.DataTaskServiceGrpc;
import dev.stator.proto.wire.DataTaskUpdate;
import dev.stator.proto.wire.DataTaskUpdate.State;
import dev.stator.rpc.node.DataTaskClient.Outcome;
import dev.stator.storage.datatask.TaskRunner;
import dev.stator.storage.replica.OrderTokens;
import io.grpc.Status;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import java.util.concurrent.CancellationException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Passes tasks to the node's {@link TaskRunner}, and streams their progress and outcome. */
public final class DataTaskService extends DataTaskServiceGrpc.DataTaskServiceImplBase {
  private final Supplier<@Nullable TaskRunner> runner;
  private final Supplier<@Nullable OrderTokens> tokens;

  /** The suppliers return null until the node serves. */
  public DataTaskService(
      Supplier<@Nullable TaskRunner> runner, Supplier<@Nullable OrderTokens> tokens) {
    this.tokens = tokens;
    this.runner = runner;
  }

  @Override
  public void runTask(DataTaskRequest request, StreamObserver<DataTaskUpdate> observer) {
    var tasks = runner.get();
    var orderTokens = tokens.get();
    if (tasks == null || orderTokens == null) {
      observer.onError(
          Status.UNAVAILABLE.withDescription("the node is starting").asRuntimeException());
      return;
    }
    if (orderTokens.checkTerm(NodeCodec.decode(request.getToken()))
        instanceof OrderResult.Refused(var why)) {
      observer.onError(Status.FAILED_PRECONDITION.withDescription(why).asRuntimeException());
      return;
    }
    var call = (ServerCallStreamObserver<DataTaskUpdate>) observer;
    var task =
        tasks.submit(request.getType(), request.getRequest().toByteArray(), request.getStoreId());
    call.setOnCancelHandler(() -> task.outcome().cancel(true));
    Thread.ofVirtual().name("task-updates").start(() -> follow(task, call));
  }

  private static void follow(TaskRunner.Task task, ServerCallStreamObserver<DataTaskUpdate> call) {
    while (true) {
      try {
        var outcome = task.outcome().get(1, TimeUnit.SECONDS);
        call.onNext(encode(outcome, progress(task)).build());
        call.onCompleted();
        return;
      } catch (TimeoutException e) {
        if (call.isReady()) {
          call.onNext(progress(task).build());
        }
      } catch (CancellationException | ExecutionException | InterruptedException e) {
        call.onError(
            Status.UNAVAILABLE.withDescription("the task was stopped").asRuntimeException());
        return;
      }
    }
  }

  private static DataTaskUpdate.Builder progress(TaskRunner.Task task) {
    return DataTaskUpdate.newBuilder()
        .setItems(task.context().items())
        .setBytes(task.context().bytes());
  }

  private static DataTaskUpdate.Builder encode(Outcome outcome, DataTaskUpdate.Builder update) {
    return switch (outcome) {
      case Outcome.Done(var result) -> update.setState(State.DONE).setResult(WireBytes.out(result));
      case Outcome.Retry(var message) -> update.setState(State.RETRY).setMessage(message);
      case Outcome.Unreachable(var message) -> update.setState(State.RETRY).setMessage(message);
      case Outcome.NotLeader(var leader) -> update.setState(State.NOT_LEADER).setCode(leader);
      case Outcome.Failed(var code, var message) ->
          update.setState(State.FAILED).setCode(code).setMessage(message);
    };
  }
}
