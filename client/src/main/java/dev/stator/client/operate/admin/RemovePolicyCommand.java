package dev.stator.client.operate.admin;

import dev.stator.admin.AdminClient;
import dev.stator.admin.ResourcePolicyAdmin;
import dev.stator.client.CommandFailure;
import dev.stator.client.Guarded;
import dev.stator.client.TableArgument;
import dev.stator.model.cluster.ClusterImage;
import dev.stator.model.cluster.EndedStream;
import dev.stator.model.cluster.TableDescriptor;
import dev.stator.model.cluster.TableRecord;
import dev.stator.model.pitr.PitrArchive;
import dev.stator.proto.pitr.PitrProperties;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code stator cluster remove-policy}. */
@Command(
    name = "remove-policy",
    mixinStandardHelpOptions = true,
    description =
        "Removes the resource-based policy of a table or stream, even if it denies everyone.",
    footer = {
      "",
      "Use it when a policy prevents 'aws dynamodb delete-resource-policy'.",
      "A secure cluster requires the admin certificate.",
      "",
      "Examples:",
      "  stator cluster remove-policy Orders",
      "  stator cluster remove-policy Orders --stream 2030-01-31T12:00:00.000"
    })
final class RemovePolicyCommand implements Callable<Integer> {
  @Mixin private ClusterAddress cluster;

  @Parameters(paramLabel = "TABLE", description = TableArgument.HELP)
  private String table = "";

  @Option(
      names = "--stream",
      paramLabel = "LABEL",
      description = "Remove the policy of this stream instead. LABEL is the end of its ARN.")
  private @Nullable String stream;

  @Option(
      names = "--deleted",
      description =
          "Remove the policies that still limit restores of deleted tables with this name instead.")
  private boolean deleted;

  @Override
  public Integer call() {
    return Guarded.run(() -> {
      if (deleted && stream != null) {
        throw CommandFailure.usage("--deleted does not apply to a stream.", "Give only --stream.");
      }
      try (var admin = cluster.connect()) {
        if (deleted) {
          return removeOfDeleted(admin);
        }
        var label = stream;
        var record =
            label == null
                ? TableArgument.find(admin.image(), table)
                : tableOfStream(admin.image(), label);
        boolean removed = new ResourcePolicyAdmin(admin).remove(record, label == null ? "" : label);
        var resource = (label == null ? "" : "stream " + label + " of ") + "table " + record.name();
        System.out.println(
            (removed ? "Removed the policy of " : "There is no policy on ") + resource + ".");
        return 0;
      }
    });
  }

  private int removeOfDeleted(AdminClient admin) {
    var tables =
        PitrProperties.all(admin.image()).stream()
            .map(PitrArchive::table)
            .filter(each -> TableArgument.names(table, each))
            .toList();
    if (tables.stream().map(TableDescriptor::arn).distinct().count() > 1) {
      throw new CommandFailure(
          "Several tables have the name " + table + ".", "Give ACCOUNT/REGION/NAME.");
    }
    boolean removed = false;
    for (var each : tables) {
      removed |= new ResourcePolicyAdmin(admin).removeOfDeleted(each);
    }
    System.out.println(
        (removed ? "Removed the policy of" : "There is no policy on")
            + " the deleted table "
            + table
            + ".");
    return 0;
  }

  /** A stream can outlive its table. */
  private TableRecord tableOfStream(ClusterImage image, String label) {
    return Stream.concat(
            image.tables().values().stream(),
            image.endedStreams().values().stream().map(EndedStream::table))
        .filter(each -> TableArgument.names(table, each) && hasStream(each, label))
        .findFirst()
        .orElseThrow(() ->
            new CommandFailure(
                "Table " + table + " has no stream " + label + ".",
                "Run 'aws dynamodbstreams list-streams' for the labels."));
  }

  private static boolean hasStream(TableRecord table, String label) {
    var stream = table.schema().stream();
    return stream != null && stream.label().equals(label);
  }
}
