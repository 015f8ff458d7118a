package dev.stator.router.request.operation.pitr;

import dev.stator.model.cluster.ClusterImage;
import dev.stator.model.cluster.PropertyChange;
import dev.stator.model.cluster.TableRecord;
import dev.stator.model.error.ErrorCode;
import dev.stator.model.error.RequestException;
import dev.stator.model.pitr.PitrSettings;
import dev.stator.router.request.datajob.DataJobs;
import dev.stator.router.request.operation.Call;
import dev.stator.router.request.operation.OperationHandler;
import dev.stator.router.request.operation.Reply;
import dev.stator.router.support.property.MapPolling;
import dev.stator.router.support.property.PropertyStore;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * UpdateContinuousBackups: enables or disables point-in-time recovery, or changes its recovery
 * period. After enabling, it waits briefly for the first restorable time, which DynamoDB's reply
 * has.
 */
public final class UpdateContinuousBackups implements OperationHandler {
  private static final Duration FIRST_WINDOW_TIMEOUT = Duration.ofSeconds(3);

  private record Updated(TableRecord table, @Nullable PitrSettings settings, boolean started) {}

  @Override
  public Reply handle(Call call) {
    var properties = call.services().properties();
    var updated = properties.update(image -> edit(call, image));
    var table = updated.table();
    if (updated.started()) {
      MapPolling.await(
          properties,
          image -> DescribeContinuousBackups.window(image, table, call.nowMillis()) != null,
          FIRST_WINDOW_TIMEOUT);
    }
    var window = DescribeContinuousBackups.window(properties.image(), table, call.nowMillis());
    return DescribeContinuousBackups.reply(table, updated.settings(), window);
  }

  private static PropertyStore.Edit<Updated> edit(Call call, ClusterImage image) {
    var table = PitrErrors.requireTable(image, call.tableArn());
    call.reauthorize(table, "");
    switch (call.tables().shown(table).status()) {
      case CREATING ->
          throw new RequestException(
              ErrorCode.CONTINUOUS_BACKUPS_UNAVAILABLE,
              "Backups are being enabled for the table: " + table.name() + ". Please retry later");
      case DELETING -> throw PitrErrors.tableNotFound(table.name());
      case ACTIVE, UPDATING -> {}
    }
    var before = PitrSettings.of(image, table);
    var after = requested(call, before);
    if (after != null) {
      DataJobs.requireSupported(image);
    }
    var result = new Updated(table, after, before == null && after != null);
    if (Objects.equals(before, after)) {
      return new PropertyStore.Edit<>(List.of(), result);
    }
    String key = PitrSettings.key(table);
    var change =
        PropertyChange.replace(
            key, image.properties().get(key), after == null ? null : after.encode());
    return new PropertyStore.Edit<>(List.of(change), result);
  }

  private static @Nullable PitrSettings requested(Call call, @Nullable PitrSettings before) {
    var specification =
        Objects.requireNonNull(call.members().members("PointInTimeRecoverySpecification"));
    if (!specification.flag("PointInTimeRecoveryEnabled")) {
      return null;
    }
    Long days = specification.number("RecoveryPeriodInDays");
    return new PitrSettings(
        before == null ? UUID.randomUUID().toString() : before.archiveId(),
        days == null ? PitrSettings.RECOVERY_DAYS_MAX : days.intValue());
  }
}
