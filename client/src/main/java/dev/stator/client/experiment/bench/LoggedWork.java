package dev.stator.client.experiment.bench;

import dev.stator.client.experiment.bench.driver.Result;
import dev.stator.client.experiment.bench.driver.Work;
import dev.stator.client.experiment.bench.driver.WorkerOperation;
import dev.stator.client.experiment.traffic.ApiCall;
import dev.stator.client.experiment.traffic.CallResult;
import dev.stator.client.experiment.traffic.TrafficLog;
import java.util.List;

/** Reports the operations of a workload to a {@link TrafficLog}. */
public record LoggedWork(Work work, String table, TrafficLog log) implements Work {
  @Override
  public boolean next(int worker, WorkerOperation operation) {
    return work.next(worker, operation);
  }

  @Override
  public void done(int worker, WorkerOperation operation, Result result, Answer answer) {
    var call =
        new ApiCall(
            operation.op.operation(),
            List.of(table),
            operation.op.isWrite() ? ApiCall.Access.WRITE : ApiCall.Access.READ);
    log(log, call, operation, result, answer);
    work.done(worker, operation, result, answer);
  }

  /** Reports an operation that has just ended. */
  public static void log(
      TrafficLog log, ApiCall call, WorkerOperation operation, Result result, Answer answer) {
    log.requestEnded(call, operation.intendedNanos, System.nanoTime());
    log.count(
        call,
        switch (result) {
          case OK -> CallResult.OK;
          case THROTTLED -> CallResult.ofError(answer.text(), "UnprocessedItems");
          case CONDITION_FAILED, CONFLICT, ERROR ->
              CallResult.ofError(answer.text(), CallResult.NO_RESPONSE.code());
        });
  }
}
