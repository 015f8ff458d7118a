package dev.stator.admin.bundle;

import dev.stator.admin.AdminClient;
import dev.stator.admin.SettingsAdmin;
import dev.stator.admin.doctor.Doctor;
import dev.stator.admin.doctor.HealthJson;
import dev.stator.admin.jobs.JobJson;
import dev.stator.admin.membership.MembershipJson;
import dev.stator.admin.slow.SlowRequestReport;
import dev.stator.admin.status.StatusJson;
import dev.stator.admin.status.StatusReport;
import dev.stator.model.cluster.ClusterImage;
import dev.stator.model.cluster.TableRecord;
import dev.stator.model.settings.ClusterSettings;
import dev.stator.model.timing.SlowRequestQuery;
import dev.stator.proto.json.JsonText;
import dev.stator.rpc.control.HistoryClient;
import dev.stator.rpc.health.ClusterSurveyor;
import dev.stator.rpc.membership.MemberReport;
import java.io.IOException;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.function.BiConsumer;
import java.util.stream.Collectors;

/** The files of a bundle that describe the cluster as a whole. */
final class ClusterReports {
  static final String NO_MEMBER = "No control plane member responds.";
  static final String NO_MAP =
      "No member has the cluster map. Name a storage node with --node to use its copy.";

  private static final String SLOW_REQUESTS = "slow-requests.json";
  private static final int SLOW_REQUESTS_MAX = 500;

  private final AdminClient admin;
  private final KnownCluster cluster;
  private final Duration timeout;
  private final BiConsumer<String, String> gaps;

  /**
   * @param gaps receives the name of an incomplete report, and what it lacks
   */
  ClusterReports(
      AdminClient admin, KnownCluster cluster, Duration timeout, BiConsumer<String, String> gaps) {
    this.timeout = timeout;
    this.gaps = gaps;
    this.admin = admin;
    this.cluster = cluster;
  }

  /** Returns the reports by file name. A report throws an IOException with a sentence. */
  Map<String, Callable<String>> all() {
    return Map.of(
        "status.json",
        () -> StatusJson.format(StatusFilter.status(status())),
        "doctor.json",
        this::doctor,
        "members.json",
        () -> MembershipJson.format(members()),
        "jobs.json",
        this::jobs,
        "settings.json",
        () -> SettingsAdmin.json(map(), ClusterSettings.ALL),
        SLOW_REQUESTS,
        this::slowRequests,
        "events.json",
        this::events,
        "tables.json",
        () -> tables(map()));
  }

  private StatusReport status() throws InterruptedException {
    return cluster.members().leader() != null && !cluster.mapFromNode()
        ? StatusReport.collect(admin)
        : StatusReport.withoutLeader(
            new ClusterSurveyor(admin::channel, /* quick= */ true)
                .survey(cluster.image(), cluster.members()));
  }

  private String doctor() throws IOException, InterruptedException {
    return HealthJson.format(
        StatusFilter.health(Doctor.examine(admin, members(), cluster.image(), List.of())));
  }

  private String jobs() throws IOException {
    requireLeader();
    return JobJson.format(StatusFilter.jobs(admin.jobs()));
  }

  private String events() throws IOException {
    requireLeader();
    return EventsJson.format(
        admin.ask(leader ->
            new HistoryClient(leader).events(/* nodeId= */ "", /* tableId= */ 0, timeout)));
  }

  private String slowRequests() throws IOException, InterruptedException {
    // The calls end before the report's own timeout, so that one router cannot cost all entries.
    var report =
        SlowRequestReport.read(
            admin,
            members(),
            SlowRequestQuery.recent(SLOW_REQUESTS_MAX),
            timeout.dividedBy(4),
            timeout.multipliedBy(2).dividedBy(3));
    if (!report.unanswered().isEmpty()) {
      gaps.accept(
          SLOW_REQUESTS,
          report.unanswered().stream()
              .map(
                  each -> "Entries from %s are missing: %s.".formatted(each.server(), each.error()))
              .collect(Collectors.joining(" ")));
    }
    var tables =
        cluster.image().tables().values().stream()
            .map(TableRecord::name)
            .collect(Collectors.toSet());
    return StatusFilter.slowRequests(report, tables).json();
  }

  private void requireLeader() throws IOException {
    if (members().leader() == null) {
      throw new IOException("The control plane has no leader.");
    }
  }

  private MemberReport members() throws IOException {
    if (!cluster.hasMembers()) {
      throw new IOException(NO_MEMBER);
    }
    return cluster.members();
  }

  private ClusterImage map() throws IOException {
    if (!cluster.hasMap()) {
      throw new IOException(NO_MAP);
    }
    return cluster.image();
  }

  /**
   * The IDs are those in the ranges of partitions. Attribute names, tags and policies are omitted.
   */
  private static String tables(ClusterImage image) {
    return JsonText.indented(json -> {
      json.writeStartObject();
      json.writeArrayFieldStart("tables");
      for (var table : image.tables().values()) {
        var schema = table.schema();
        json.writeStartObject();
        json.writeStringField("name", table.name());
        json.writeStringField("id", HexFormat.of().toHexDigits(schema.tableId()));
        json.writeStringField("status", table.status().name());
        json.writeNumberField("slices", schema.slices());
        json.writeBooleanField("stream", schema.stream() != null);
        json.writeBooleanField("timeToLive", schema.expiryAttribute() != null);
        json.writeBooleanField("globalTable", schema.replica() != null);
        json.writeNumberField("localIndexes", schema.localIndexes().size());
        json.writeNumberField("vectorIndexes", schema.vectorIndexes().size());
        json.writeObjectFieldStart("globalIndexIds");
        for (var index : schema.globalIndexes()) {
          json.writeStringField(index.name(), HexFormat.of().toHexDigits(index.id()));
        }
        json.writeEndObject();
        json.writeEndObject();
      }
      json.writeEndArray();
      json.writeEndObject();
    });
  }
}
