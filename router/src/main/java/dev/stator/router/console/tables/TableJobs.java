package dev.stator.router.console.tables;

import dev.stator.model.bulkput.BulkPutSpec;
import dev.stator.model.cluster.ClusterImage;
import dev.stator.model.datajob.DataJob;
import dev.stator.model.datajob.SnapshotSource;
import dev.stator.proto.cluster.IndexBuild;
import dev.stator.router.console.endpoint.ConsoleAction;
import dev.stator.router.console.endpoint.ConsoleCall;
import dev.stator.router.console.endpoint.ConsoleEndpoint;
import dev.stator.router.console.endpoint.ConsoleJson;
import dev.stator.router.request.json.JsonOutput;
import dev.stator.router.request.table.TableArn;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * {@code tables/jobs}: returns the data jobs and index backfills of {@code table}, or of all
 * tables. A job is left out unless the user may describe its table, backup, export, import or bulk
 * put. The jobs of cluster backups need stator:ViewStatus.
 */
final class TableJobs implements ConsoleEndpoint.Handler {
  private static final int JOBS_MAX = 200;
  private static final Duration BACKFILLS_TIMEOUT = Duration.ofSeconds(1);
  private static final Comparator<JobView> RUNNING_THEN_NEWEST =
      Comparator.comparing((JobView job) -> job.endedMillis() != 0)
          .thenComparingLong(job -> -job.startedMillis());

  private final Supplier<ClusterImage> map;
  private final Function<Duration, List<IndexBuild>> indexBuilds;

  private record Reply(List<JobView> jobs, int total) {}

  /**
   * @param indexBuilds returns the progress of all backfills, or none after the timeout
   */
  TableJobs(Supplier<ClusterImage> map, Function<Duration, List<IndexBuild>> indexBuilds) {
    this.map = map;
    this.indexBuilds = indexBuilds;
  }

  @Override
  public JsonOutput handle(ConsoleCall call) {
    String table = call.body().optionalText("table");
    var image = map.get();
    boolean showsCause = call.allows(ConsoleAction.VIEW_STATUS);
    var jobs =
        Stream.concat(
                backfills(call, image, table).map(build -> JobView.of(build, showsCause)),
                dataJobs(call, image, table).map(job -> JobView.of(job, showsCause)))
            .sorted(RUNNING_THEN_NEWEST)
            .toList();
    return ConsoleJson.of(new Reply(jobs.stream().limit(JOBS_MAX).toList(), jobs.size()));
  }

  private static Stream<DataJob> dataJobs(
      ConsoleCall call, ClusterImage image, @Nullable String table) {
    var user = call.principal();
    var jobs =
        table == null
            ? DataJob.all(image)
            : DataJob.ofTable(image, user.account(), user.region(), table);
    return jobs.stream()
        .filter(job ->
            job.tableName().isEmpty()
                || (job.account().equals(user.account()) && job.region().equals(user.region())))
        .filter(job -> mayDescribe(call, image, job));
  }

  /** Calls the control plane only while the map shows a backfill. */
  private Stream<IndexBuild> backfills(
      ConsoleCall call, ClusterImage image, @Nullable String table) {
    var user = call.principal();
    var backfilling =
        image
            .tables()
            .after(user.account(), user.region(), "")
            .filter(each -> table == null || each.name().equals(table))
            .filter(each -> each.schema().hasBackfillingIndex())
            .filter(each -> call.allows("dynamodb:DescribeTable", each))
            .toList();
    return backfilling.isEmpty()
        ? Stream.empty()
        : indexBuilds.apply(BACKFILLS_TIMEOUT).stream()
            .filter(build -> backfilling.stream().anyMatch(build::isOf));
  }

  private static boolean mayDescribe(ConsoleCall call, ClusterImage image, DataJob job) {
    String arn = new TableArn(job.account(), job.region(), job.tableName()).toString();
    return switch (job.kind()) {
      case BACKUP, VERIFY ->
          call.allows("dynamodb:DescribeBackup", arn + "/backup/" + backupId(job));
      case EXPORT -> call.allows("dynamodb:DescribeExport", arn + "/export/" + job.id());
      case IMPORT -> call.allows("dynamodb:DescribeImport", arn + "/import/" + job.id());
      case BULK_PUT -> call.allows("dynamodb:DescribeBulkOperation", BulkPutSpec.arn(job));
      case CLUSTER_BACKUP, CLUSTER_VERIFY, CLUSTER_RESTORE ->
          call.allows(ConsoleAction.VIEW_STATUS);
      case REFILL, INDEX_REPAIR -> false;
      case RESTORE -> {
        var table = image.table(job.account(), job.region(), job.tableName());
        yield table == null
            ? call.allows("dynamodb:DescribeTable", arn)
            : call.allows("dynamodb:DescribeTable", table);
      }
    };
  }

  /** A verification names its backup, and a backup has the ID of its job. */
  private static String backupId(DataJob job) {
    return SnapshotSource.of(job) instanceof SnapshotSource.Backup(var id) ? id : job.id();
  }
}
