package dev.stator.router.request.operation.pitr;

import dev.stator.model.cluster.ClusterImage;
import dev.stator.model.cluster.TableDescriptor;
import dev.stator.model.cluster.TableRecord;
import dev.stator.model.error.RequestException;
import dev.stator.model.pitr.PitrArchive;
import dev.stator.model.pitr.PitrSettings;
import dev.stator.model.pitr.Window;
import dev.stator.proto.pitr.PitrProperties;
import dev.stator.router.request.operation.Call;
import dev.stator.router.request.table.TableArn;
import dev.stator.router.security.access.AccessCheck;
import dev.stator.router.security.access.Resource;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Checks the time that a restore or export asks for, and finds the table that existed then. */
public final class PitrTimes {

  /** The earliest time of a description stays valid for this long, although the window moves. */
  private static final long EARLIEST_TOLERANCE_MILLIS = 60_000;

  /**
   * An export can ask for the present, and then waits for the archive, if that trails by no more.
   */
  private static final long EXPORT_LEAD_MILLIS_MAX = 60_000;

  private PitrTimes() {}

  /**
   * A table at one instant.
   *
   * @param table has the latest definition, which a restored table gets, as in DynamoDB
   * @param clusterId the cluster that wrote the archive
   * @param window the restorable period that contains the instant
   */
  public record Point(TableDescriptor table, long millis, String clusterId, Window window) {}

  /**
   * Finds the source of a restore. It can be the existing table, a deleted one with the same name
   * or, if the request gives an ARN, a table of another cluster that shares the object store.
   *
   * @param millis null for the latest restorable time
   */
  public static Point forRestore(
      Call call, ArchiveSource source, boolean byArn, @Nullable Long millis) {
    var point = locate(call, source, byArn, millis);
    authorize(call, source.table(), point, "dynamodb:RestoreTableToPointInTime");
    return point;
  }

  /**
   * Finds the source of an export that names a cluster.
   *
   * @param fromMillis null for a full export
   * @param toMillis null for the latest restorable time
   */
  public static Point forExport(
      Call call, ArchiveSource source, @Nullable Long fromMillis, @Nullable Long toMillis) {
    Point point;
    try {
      point = locate(call, source, /* byArn= */ true, toMillis);
    } catch (RequestException e) {
      throw PitrErrors.forExport(e);
    }
    authorize(call, source.table(), point, "dynamodb:ExportTableToPointInTime");
    if (fromMillis != null && !point.window().contains(fromMillis)) {
      throw PitrErrors.invalidExportTime(List.of(point.window()), List.of());
    }
    return point;
  }

  private static Point locate(
      Call call, ArchiveSource source, boolean byArn, @Nullable Long millis) {
    var properties = call.services().properties();
    var image = properties.image();
    var arn = source.table();
    long now = call.nowMillis();
    String cluster = Objects.requireNonNullElse(source.clusterId(), image.clusterId());
    if (!byArn || meansLiveTable(image, arn, cluster, millis, now)) {
      var point = find(image, arn, cluster, millis, now);
      if (point == null) {
        throw ArchiveSearch.withHint(call, arn, restoreError(image, arn, cluster, millis, now));
      }
      return point;
    }
    // Every request repeats the lookup, because archives can appear and grow.
    String failure = ArchiveSearch.lookUp(properties, arn);
    image = properties.image();
    if (source.clusterId() == null) {
      cluster = ArchiveSearch.onlyCluster(image, arn, now);
    }
    var point = find(image, arn, cluster, millis, now);
    // The record that an earlier lookup left can lack the latest changes.
    boolean certain =
        source.clusterId() != null
            && point != null
            && (millis != null || cluster.equals(image.clusterId()));
    if (failure != null && !certain) {
      throw PitrErrors.searchFailed(arn.name(), failure);
    }
    if (point == null) {
      throw ArchiveSearch.withHint(image, arn, restoreError(image, arn, cluster, millis, now), now);
    }
    return point;
  }

  /** Whether the existing table answers the request, so that other archives do not matter. */
  private static boolean meansLiveTable(
      ClusterImage image, TableArn arn, String cluster, @Nullable Long millis, long nowMillis) {
    var table = live(image, arn, cluster);
    if (table == null || millis == null) {
      return table != null;
    }
    var point = find(image, arn, cluster, millis, nowMillis);
    return point != null && point.table().tableUuid().equals(table.tableUuid());
  }

  /**
   * The policy and tags of a table grant no access to other tables with its name. Those that a
   * deleted table had can still deny access.
   */
  private static void authorize(Call call, TableArn source, Point point, String action) {
    var image = call.services().properties().image();
    var table = live(image, source, point.clusterId());
    if (table == null || !table.tableUuid().equals(point.table().tableUuid())) {
      call.authorizer()
          .require(
              call.context().access(), new AccessCheck(action, Resource.named(source.toString())));
      var deleted = call.authorizer().resources().deleted(point.table(), source.toString());
      call.authorizer().require(call.context().access(), new AccessCheck(action, deleted));
    }
  }

  public static void requireEnabled(ClusterImage image, TableRecord table) {
    if (PitrSettings.of(image, table) == null) {
      throw PitrErrors.notEnabled(table.name());
    }
  }

  /**
   * Checks the times of an export. For a full export, both are the same. The end can be as late as
   * the present; the job then waits for the archive.
   */
  public static void checkExport(Call call, TableRecord table, long fromMillis, long toMillis) {
    checkExport(
        call.services().properties().image(), table, fromMillis, toMillis, call.nowMillis());
  }

  static void checkExport(
      ClusterImage image, TableRecord table, long fromMillis, long toMillis, long nowMillis) {
    requireEnabled(image, table);
    var archive = PitrProperties.of(image, table);
    if (archive == null) {
      throw PitrErrors.invalidExportTime(List.of(), List.of());
    }
    var retained = new ArrayList<>(retained(image, archive, nowMillis));
    if (!retained.isEmpty() && nowMillis - retained.getLast().toMillis() < EXPORT_LEAD_MILLIS_MAX) {
      var last = retained.removeLast();
      retained.add(new Window(last.fromMillis(), Math.max(last.toMillis(), nowMillis)));
    }
    var windows = archive.integrity().intact(retained);
    if (windows.stream()
        .noneMatch(window -> window.contains(fromMillis) && window.contains(toMillis))) {
      throw PitrErrors.invalidExportTime(
          windows, archive.damage(PitrProperties.watermarkMillis(image), nowMillis));
    }
  }

  /**
   * Returns null if no archive of the cluster has the time. Without a time, only the newest table
   * counts.
   */
  static @Nullable Point find(
      ClusterImage image, TableArn source, String cluster, @Nullable Long millis, long nowMillis) {
    var table = live(image, source, cluster);
    for (var archive : candidates(image, source, cluster, nowMillis)) {
      var windows = restorable(image, archive, nowMillis);
      boolean isLive = table != null && table.tableUuid().equals(archive.table().tableUuid());
      var descriptor = table != null && isLive ? TableDescriptor.of(table) : archive.table();
      if (millis != null) {
        for (var window : windows) {
          if (window.contains(millis)) {
            return new Point(descriptor, millis, cluster, window);
          }
        }
      } else if (table == null || isLive) {
        if (windows.isEmpty() || (!isLive && whyNoLastState(archive) != null)) {
          return null;
        }
        var last = windows.getLast();
        var seconds = last.wholeSeconds();
        boolean described = archive.state() == PitrArchive.State.ACTIVE && !seconds.isEmpty();
        return new Point(
            descriptor, described ? seconds.toMillis() : last.toMillis(), cluster, last);
      }
    }
    return null;
  }

  /** Returns why the archive of a table that this cluster lacks ends early, or null. */
  private static @Nullable String whyNoLastState(PitrArchive archive) {
    var damage = archive.damageAtEnd();
    if (damage != null) {
      return damage.problem();
    }
    return archive.state() == PitrArchive.State.ACTIVE
        ? "Its last changes are still being archived. Try again when the object store is available."
        : null;
  }

  /** Returns one cluster's archives of the tables with one name, the latest first. */
  private static List<PitrArchive> candidates(
      ClusterImage image, TableArn source, String cluster, long nowMillis) {
    var table = live(image, source, cluster);
    var settings = table == null ? null : PitrSettings.of(image, table);
    return PitrProperties.named(image, ArchiveSearch.tableKey(source)).stream()
        .filter(archive ->
            archive.clusterId().equals(cluster) && !retained(image, archive, nowMillis).isEmpty())
        // The control plane may not have noticed yet that PITR was disabled.
        .filter(archive ->
            table == null
                || archive.state() != PitrArchive.State.ACTIVE
                || !table.tableUuid().equals(archive.table().tableUuid())
                || (settings != null && settings.archiveId().equals(archive.id())))
        .sorted(
            Comparator.comparing(
                    (PitrArchive archive) -> archive.state() != PitrArchive.State.EXTERNAL)
                .thenComparingLong(archive -> archive.windows().getLast().toMillis())
                .reversed())
        .toList();
  }

  private static List<Window> restorable(ClusterImage image, PitrArchive archive, long nowMillis) {
    return archive.integrity().intact(retained(image, archive, nowMillis));
  }

  private static List<Window> retained(ClusterImage image, PitrArchive archive, long nowMillis) {
    long tolerance = archive.state() == PitrArchive.State.ACTIVE ? EARLIEST_TOLERANCE_MILLIS : 0;
    return archive.retained(PitrProperties.watermarkMillis(image), nowMillis - tolerance);
  }

  static RequestException restoreError(
      ClusterImage image, TableArn source, String cluster, @Nullable Long millis, long nowMillis) {
    var table = live(image, source, cluster);
    var archives = candidates(image, source, cluster, nowMillis);
    if (table != null
        && PitrSettings.of(image, table) == null
        && (archives.isEmpty() || millis == null)) {
      return PitrErrors.notEnabled(source.name());
    }
    if (table == null && archives.isEmpty()) {
      return PitrErrors.tableNotFound(source.name());
    }
    var windows =
        archives.stream()
            .flatMap(archive -> restorable(image, archive, nowMillis).stream())
            .toList();
    String cause = table == null && millis == null ? whyNoLastState(archives.getFirst()) : null;
    if (cause != null) {
      return PitrErrors.lastStateUnavailable(source.name(), cause, windows);
    }
    long watermark = PitrProperties.watermarkMillis(image);
    return PitrErrors.invalidRestoreTime(
        millis == null ? List.of() : windows,
        archives.stream()
            .flatMap(archive -> archive.damage(watermark, nowMillis).stream())
            .toList());
  }

  /** Returns the existing table, or null if there is none or another cluster is meant. */
  private static @Nullable TableRecord live(ClusterImage image, TableArn source, String cluster) {
    return cluster.equals(image.clusterId())
        ? image.table(source.account(), source.region(), source.name())
        : null;
  }
}
