package dev.stator.admin.status;

import com.fasterxml.jackson.core.JsonGenerator;
import dev.stator.admin.doctor.HealthJson;
import dev.stator.admin.jobs.JobJson;
import dev.stator.admin.keys.EncryptionJson;
import dev.stator.proto.cluster.IndexBuild;
import dev.stator.proto.json.JsonText;
import dev.stator.runtime.health.Finding;
import java.io.IOException;
import java.io.PrintStream;

/** Formats a status report as JSON. The field names are a public interface. */
public final class StatusJson {
  private StatusJson() {}

  public static String format(StatusReport report) {
    return JsonText.indented(json -> report(json, report));
  }

  public static void print(StatusReport report, PrintStream out) {
    JsonText.print(out, json -> report(json, report));
  }

  private static void report(JsonGenerator json, StatusReport report) throws IOException {
    json.writeStartObject();
    json.writeStringField("clusterId", report.clusterId());
    json.writeNumberField("mapVersion", report.mapVersion());
    json.writeNumberField("clusterVersion", report.clusterVersion());
    json.writeBooleanField("upgradePending", report.upgradePending());
    json.writeStringField("controlPlane", report.controlPlane());
    HealthJson.writeFields(json, report.health());
    memberClockWarnings(json, report);
    json.writeArrayFieldStart("nodes");
    for (var node : report.nodes()) {
      node(json, node);
    }
    json.writeEndArray();
    json.writeArrayFieldStart("partitions");
    for (var partition : report.partitions()) {
      partition(json, partition);
    }
    json.writeEndArray();
    json.writeArrayFieldStart("jobs");
    for (var job : report.jobs()) {
      JobJson.write(json, job);
    }
    json.writeEndArray();
    json.writeArrayFieldStart("indexBuilds");
    for (var build : report.indexBuilds()) {
      indexBuild(json, build);
    }
    json.writeEndArray();
    EncryptionJson.tables(json, "encryption", report.encryption());
    json.writeEndObject();
  }

  private static void memberClockWarnings(JsonGenerator json, StatusReport report)
      throws IOException {
    json.writeArrayFieldStart("memberClockWarnings");
    for (var finding : report.health().findings()) {
      for (String member : report.memberIds()) {
        if (finding.check() == Finding.Check.CLOCKS && finding.subjects().contains(member)) {
          json.writeStartObject();
          json.writeStringField("member", member);
          json.writeStringField("message", finding.message());
          json.writeEndObject();
        }
      }
    }
    json.writeEndArray();
  }

  private static void node(JsonGenerator json, StatusReport.Node node) throws IOException {
    json.writeStartObject();
    json.writeStringField("node", node.nodeId());
    json.writeStringField("region", node.region());
    json.writeStringField("az", node.az());
    json.writeStringField("address", node.address());
    json.writeBooleanField("alive", node.alive());
    json.writeBooleanField("draining", node.draining());
    json.writeNumberField("replicas", node.replicas());
    json.writeBooleanField("clockUntrusted", !node.clock().trusted());
    json.writeNumberField("deletionHoldMillis", node.clock().holdRemainingMillis());
    json.writeNumberField("partitionClockLeadMillis", node.clock().partitionLeadMillis());
    json.writeArrayFieldStart("plantedBugs");
    for (var bug : node.plantedBugs()) {
      json.writeString(bug);
    }
    json.writeEndArray();
    json.writeEndObject();
  }

  private static void partition(JsonGenerator json, StatusReport.Partition partition)
      throws IOException {
    json.writeStartObject();
    json.writeNumberField("partition", partition.id());
    json.writeStringField("range", partition.range());
    json.writeStringField("leader", partition.leader());
    json.writeNumberField("term", partition.term());
    json.writeNumberField("replicasMissing", partition.replicasMissing());
    json.writeBooleanField("active", partition.active());
    json.writeNumberField("indexLagMillis", partition.indexLagMillis());
    json.writeArrayFieldStart("replicas");
    for (var replica : partition.replicas()) {
      json.writeStartObject();
      json.writeStringField("node", replica.nodeId());
      json.writeStringField("az", replica.az());
      json.writeStringField("role", replica.role());
      json.writeStringField("vote", replica.vote().name());
      json.writeNumberField("applied", replica.appliedIndex());
      json.writeNumberField("lag", replica.lag());
      json.writeStringField("fault", replica.fault());
      json.writeEndObject();
    }
    json.writeEndArray();
    json.writeEndObject();
  }

  private static void indexBuild(JsonGenerator json, IndexBuild build) throws IOException {
    json.writeStartObject();
    json.writeStringField("account", build.account());
    json.writeStringField("region", build.region());
    json.writeStringField("table", build.table());
    json.writeStringField("index", build.index());
    json.writeNumberField("itemsDone", build.itemsDone());
    json.writeNumberField("itemsAbout", build.itemsAbout());
    if (build.millisLeft() != IndexBuild.UNKNOWN) {
      json.writeNumberField("millisLeft", build.millisLeft());
    }
    json.writeStringField("waitsFor", build.waitsFor());
    json.writeEndObject();
  }
}
