package dev.stator.router.request.operation.pitr;

import dev.stator.model.cluster.ClusterImage;
import dev.stator.model.cluster.TableRecord;
import dev.stator.model.pitr.PitrSettings;
import dev.stator.model.pitr.Window;
import dev.stator.proto.pitr.PitrProperties;
import dev.stator.router.request.json.JsonOutput;
import dev.stator.router.request.operation.Call;
import dev.stator.router.request.operation.OperationHandler;
import dev.stator.router.request.operation.Reply;
import org.jspecify.annotations.Nullable;

/**
 * DescribeContinuousBackups: like DynamoDB, reports continuous backups as enabled once a table is
 * created. The restorable times are those of the latest window, so they never span a gap.
 */
public final class DescribeContinuousBackups implements OperationHandler {
  @Override
  public Reply handle(Call call) {
    var image = call.services().properties().image();
    var arn = call.tableArn();
    var table = image.table(arn.account(), arn.region(), arn.name());
    if (table == null) {
      throw ArchiveSearch.notFound(image, arn, call.nowMillis());
    }
    return reply(
        call.tables().shown(table),
        PitrSettings.of(image, table),
        window(image, table, call.nowMillis()));
  }

  /** Returns the latest window that contains a whole second, or null if there is none yet. */
  static @Nullable Window window(ClusterImage image, TableRecord table, long nowMillis) {
    var archive = PitrProperties.of(image, table);
    if (archive == null) {
      return null;
    }
    return archive.restorable(PitrProperties.watermarkMillis(image), nowMillis).reversed().stream()
        .map(Window::wholeSeconds)
        .filter(window -> !window.isEmpty())
        .findFirst()
        .orElse(null);
  }

  static Reply reply(TableRecord table, @Nullable PitrSettings settings, @Nullable Window window) {
    var out = new JsonOutput().beginObject().name("ContinuousBackupsDescription").beginObject();
    boolean created = table.status() != TableRecord.Status.CREATING;
    out.name("ContinuousBackupsStatus").text(created ? "ENABLED" : "DISABLED");
    out.name("PointInTimeRecoveryDescription").beginObject();
    if (settings != null && window != null) {
      out.name("EarliestRestorableDateTime").number(window.fromMillis() / 1_000.0);
      out.name("LatestRestorableDateTime").number(window.toMillis() / 1_000.0);
    }
    out.name("PointInTimeRecoveryStatus").text(settings == null ? "DISABLED" : "ENABLED");
    if (settings != null) {
      out.name("RecoveryPeriodInDays").number(settings.recoveryDays());
    }
    return Reply.ok(out.endObject().endObject().endObject());
  }
}
