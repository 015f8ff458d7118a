package dev.stator.deploy.metadata;

import dev.stator.client.Guarded;
import dev.stator.control.cluster.metadatabackup.MasterKeyVersions;
import dev.stator.control.cluster.metadatabackup.MetadataBackup;
import dev.stator.model.cluster.ClusterImage;
import dev.stator.proto.json.JsonText;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code stator metadata inspect}. */
@Command(
    name = "inspect",
    mixinStandardHelpOptions = true,
    description = "Verifies a metadata backup and shows what it contains. Needs no cluster.",
    footer = {
      "",
      "Exits with 1 if the file is damaged or needs a newer release.",
      "",
      "Example:",
      "  stator metadata inspect metadata.backup"
    })
final class InspectCommand implements Callable<Integer> {
  @Parameters(paramLabel = "FILE", description = "Backup file, or - for standard input.")
  private String file = "";

  @Option(names = "--json", description = "Print JSON.")
  private boolean json;

  @Override
  public Integer call() {
    return Guarded.run(() -> {
      var backup = BackupFiles.read(file);
      System.out.print(json ? json(backup) : text(backup));
      return 0;
    });
  }

  static Instant created(MetadataBackup backup) {
    return Instant.ofEpochMilli(backup.createdMillis()).truncatedTo(ChronoUnit.SECONDS);
  }

  private static String text(MetadataBackup backup) {
    var image = backup.metadata().image();
    var keyVersions = MasterKeyVersions.neededBy(image);
    var rows = new LinkedHashMap<String, Object>();
    rows.put("Checksum", "valid");
    rows.put(
        "Created",
        created(backup) + (backup.offline() ? " from a data directory" : " from the leader"));
    rows.put("Cluster", image.clusterId());
    rows.put("Cluster version", image.clusterVersion());
    rows.put("Map version", image.version());
    rows.put(
        "Master key",
        keyVersions.isEmpty() ? "none (open cluster)" : String.join(", ", keyVersions));
    rows.put("Partitions", image.partitions().size());
    rows.put("Triggers", backup.metadata().triggers().size());
    rows.put("Properties", image.properties().size());
    var text = new StringBuilder();
    rows.forEach((name, value) -> text.append("%-17s%s%n".formatted(name, value)));
    appendList(text, "Nodes", nodes(image));
    appendList(text, "Tables", List.copyOf(image.tables().keySet()));
    return text.toString();
  }

  private static void appendList(StringBuilder text, String name, List<String> lines) {
    text.append(String.format(Locale.ROOT, "%-17s%d%n", name, lines.size()));
    lines.forEach(line -> text.append("  ").append(line).append('\n'));
  }

  private static List<String> nodes(ClusterImage image) {
    return image.nodes().values().stream()
        .map(node -> node.nodeId() + " " + node.serviceAddress())
        .sorted()
        .toList();
  }

  private static String json(MetadataBackup backup) {
    var image = backup.metadata().image();
    return JsonText.indented(json -> {
      json.writeStartObject();
      json.writeStringField("created", created(backup).toString());
      json.writeBooleanField("offline", backup.offline());
      json.writeStringField("clusterId", image.clusterId());
      json.writeNumberField("clusterVersion", image.clusterVersion());
      json.writeNumberField("mapVersion", image.version());
      json.writeNumberField("nodes", image.nodes().size());
      json.writeNumberField("partitions", image.partitions().size());
      json.writeNumberField("tables", image.tables().size());
      json.writeNumberField("triggers", backup.metadata().triggers().size());
      json.writeArrayFieldStart("masterKeyVersions");
      for (String version : MasterKeyVersions.neededBy(image)) {
        json.writeString(version);
      }
      json.writeEndArray();
      json.writeEndObject();
    });
  }
}
