package dev.stator.router.request.operation.bulkput;

import dev.stator.model.bulkput.BulkPutJobs;
import dev.stator.model.bulkput.BulkPutSpec;
import dev.stator.model.cluster.ClusterImage;
import dev.stator.model.cluster.PropertyChange;
import dev.stator.model.cluster.RestorePoint;
import dev.stator.model.cluster.TableRecord;
import dev.stator.model.datajob.DataJob;
import dev.stator.model.error.ErrorCode;
import dev.stator.model.error.RequestException;
import dev.stator.model.load.LoadTarget;
import dev.stator.model.objectstore.ObjectNames;
import dev.stator.router.delivery.global.Binding;
import dev.stator.router.request.datajob.DataJobs;
import dev.stator.router.request.json.JsonOutput;
import dev.stator.router.request.operation.Call;
import dev.stator.router.request.operation.OperationHandler;
import dev.stator.router.request.operation.Reply;
import dev.stator.router.request.table.Tables;
import dev.stator.router.support.property.PropertyStore;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** StartBulkPutItems: submits a job that writes the items in a bucket to an existing table. */
public final class StartBulkPutItems implements OperationHandler {
  private static final Duration TOKEN_LIFETIME = Duration.ofHours(8);
  private static final int RUNNING_MAX = 50;

  @Override
  public Reply handle(Call call) {
    var request = BulkPutRequest.read(call.members());
    var arn = call.tableArn();
    var properties = call.services().properties();
    // Another router may already have reported the end of the previous job.
    properties.refresh(image ->
        BulkPutJobs.activeKeys(image, image.table(arn.account(), arn.region(), arn.name())));
    return BulkOperations.description(properties.update(image -> submit(call, image, request)));
  }

  private static PropertyStore.Edit<DataJob> submit(
      Call call, ClusterImage image, BulkPutRequest request) {
    if (image.clusterVersion() < BulkPutSpec.SINCE_VERSION) {
      throw RequestException.validation(
          "Bulk put needs cluster version %d. Upgrade every process, then run `stator upgrade finalize`."
              .formatted(BulkPutSpec.SINCE_VERSION));
    }
    var jobs = BulkOperations.list(call, image);
    var earlier = withSameToken(call, jobs, request);
    if (earlier != null) {
      return new PropertyStore.Edit<>(List.of(), earlier);
    }
    var table = table(call, image, request);
    DataJobs.requireSupported(image);
    requireRoom(image, jobs, table);
    String generation = Long.toString(RestorePoint.of(image).generation());
    var job = newJob(call, request, table).with(Map.of(BulkPutSpec.GENERATION, generation));
    if (BulkPutSpec.of(job).tier() == BulkPutSpec.Tier.ACCELERATED
        && !table.schema().vectorIndexes().isEmpty()) {
      throw RequestException.validation(
          "PerformanceTier ACCELERATED is not supported for tables with vector indexes");
    }
    String last = BulkPutSpec.LAST_JOB_PROPERTY;
    String value = new JsonOutput().beginObject().name("id").text(job.id()).endObject().toString();
    return new PropertyStore.Edit<>(
        List.of(
            job.creation(),
            PropertyChange.replace(last, image.properties().get(last), value),
            Binding.requireAbsent(table)),
        job);
  }

  /** Returns the job that this request repeats, if any. */
  private static @Nullable DataJob withSameToken(
      Call call, List<DataJob> jobs, BulkPutRequest request) {
    String token = request.token();
    for (var job : jobs) {
      if (token != null
          && token.equals(job.attributes().get(BulkOperations.TOKEN))
          && call.nowMillis() - job.startedMillis() < TOKEN_LIFETIME.toMillis()) {
        var spec = BulkPutSpec.of(job);
        if (!job.tableName().equals(call.tableArn().name())
            || !spec.equals(request.spec(spec.table()))) {
          throw new RequestException(
              ErrorCode.IDEMPOTENT_PARAMETER_MISMATCH,
              "The ClientToken was used with other parameters in the last 8 hours");
        }
        return job;
      }
    }
    return null;
  }

  private static TableRecord table(Call call, ClusterImage image, BulkPutRequest request) {
    var arn = call.tableArn();
    var table = image.table(arn.account(), arn.region(), arn.name());
    if (table == null) {
      throw Tables.absent(arn);
    }
    var access = call.context().access();
    if (access.isEnforced()) {
      // The table may have been replaced since the request was authorized.
      var authorizer = call.authorizer();
      var resource = authorizer.resources().ofRecord(table, "");
      BulkPutAccess.items(authorizer, call.principal(), resource, request.reports())
          .forEach(check -> authorizer.require(access, check));
    }
    if (table.status() == TableRecord.Status.CREATING
        || table.status() == TableRecord.Status.DELETING) {
      throw inUse(table, "is being created or deleted");
    }
    if (table.schema().replica() != null || Binding.of(image, table) != null) {
      throw RequestException.validation("Bulk put is not supported for global tables");
    }
    if (table.schema().hasBackfillingIndex()) {
      throw inUse(table, "is creating an index");
    }
    call.tables().keys().requireAccessible(table);
    return table;
  }

  private static void requireRoom(ClusterImage image, List<DataJob> jobs, TableRecord table) {
    if (BulkPutJobs.isActiveOn(image, table)) {
      throw inUse(table, "has a bulk operation in progress");
    }
    if (jobs.stream().filter(job -> !job.ended()).count() >= RUNNING_MAX) {
      throw new RequestException(
          ErrorCode.LIMIT_EXCEEDED,
          "Subscriber limit exceeded: Only "
              + RUNNING_MAX
              + " bulk operations can be in progress at the same time");
    }
  }

  private static RequestException inUse(TableRecord table, String reason) {
    return new RequestException(ErrorCode.RESOURCE_IN_USE, "Table " + table.name() + " " + reason);
  }

  private static DataJob newJob(Call call, BulkPutRequest request, TableRecord table) {
    var spec = request.spec(LoadTarget.of(table));
    var attributes = new HashMap<>(spec.attributes());
    attributes.putAll(request.echoed(call.principal().account()));
    var identity = call.principal().identity();
    if (identity != null) {
      attributes.put(
          StoredCaller.ATTRIBUTE, StoredCaller.encode(identity, call.principal().origin()));
    }
    var job =
        DataJob.start(
            DataJob.Kind.BULK_PUT,
            table.account(),
            table.region(),
            table.name(),
            call.nowMillis(),
            attributes);
    String longest =
        spec.reportName(
            job.id(), Long.MAX_VALUE, BulkPutSpec.OutputType.CONDITION_CHECK_FAILURE, 0);
    if (ObjectNames.nameProblem(longest) != null) {
      throw RequestException.validation(
          "Invalid S3 prefix. The names of the reports would be longer than 1024 bytes.");
    }
    return job;
  }
}
