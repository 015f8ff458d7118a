package dev.stator.router.request.operation.bulkput;

import dev.stator.model.cluster.ClusterImage;
import dev.stator.model.datajob.DataJob;
import dev.stator.model.error.RequestException;
import dev.stator.router.request.json.JsonOutput;
import dev.stator.router.request.operation.Call;
import dev.stator.router.request.operation.OperationHandler;
import dev.stator.router.request.operation.Reply;
import dev.stator.router.support.property.PropertyStore;
import java.util.List;

/** CancelBulkOperation: stops a bulk put. The items that it has written stay. */
public final class CancelBulkOperation implements OperationHandler {
  @Override
  public Reply handle(Call call) {
    var job = call.services().properties().update(image -> cancel(call, image));
    var out = new JsonOutput().beginObject();
    BulkOperations.writeStatus(job, out);
    return Reply.ok(out.endObject());
  }

  /** A repeated request succeeds, because its first reply may have been lost. */
  private static PropertyStore.Edit<DataJob> cancel(Call call, ClusterImage image) {
    var job = BulkOperations.find(call, image);
    if (job.isCancelled()) {
      return new PropertyStore.Edit<>(List.of(), job);
    }
    if (job.state() != DataJob.State.RUNNING) {
      throw RequestException.validation(
          "The bulk operation cannot be cancelled, because it has completed or failed");
    }
    var cancelled = job.aborting(DataJob.Failure.CANCELLED);
    return new PropertyStore.Edit<>(List.of(cancelled.replacing(image)), cancelled);
  }
}
