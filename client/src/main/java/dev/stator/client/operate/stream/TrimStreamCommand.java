package dev.stator.client.operate.stream;

import dev.stator.admin.StreamAdmin;
import dev.stator.client.CommandFailure;
import dev.stator.client.Confirmation;
import dev.stator.client.Guarded;
import dev.stator.client.TableArgument;
import dev.stator.client.operate.admin.ClusterAddress;
import dev.stator.model.cluster.ClusterImage;
import dev.stator.model.cluster.EndedStream;
import dev.stator.model.settings.Quantity;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code stator stream trim}. */
@Command(
    name = "trim",
    mixinStandardHelpOptions = true,
    description = "Deletes a table's stream records before they expire, to free disk space.",
    footer = {
      "",
      "Consumers and triggers lose the records that they have not read, and GetRecords",
      "returns TrimmedDataAccessException to them. Point-in-time recovery, global tables",
      "and Kinesis destinations lose nothing. The table may be deleted already.",
      "A secure cluster requires the admin certificate.",
      "",
      "Examples:",
      "  stator stream trim Orders --keep 2h",
      "  stator stream trim Orders --accept-data-loss"
    })
final class TrimStreamCommand implements Callable<Integer> {
  private static final Duration TIMEOUT = Duration.ofSeconds(30);

  @Mixin private ClusterAddress cluster;

  @Parameters(paramLabel = "TABLE", description = TableArgument.HELP)
  private String table = "";

  @Option(
      names = "--keep",
      paramLabel = "DURATION",
      description = "Keep the records younger than this, such as 30m or 2h. Default: keep none.")
  private @Nullable String keep;

  @Option(names = "--accept-data-loss", description = "Delete the records without asking.")
  private boolean accepted;

  @Override
  public Integer call() {
    return Guarded.run(() -> {
      var kept = parseKeep();
      try (var admin = cluster.connect()) {
        var tableIds = tableIds(admin.image());
        String records =
            keep == null
                ? "all stream records of table " + table
                : "the stream records of table " + table + " that are older than " + keep;
        confirm(records);
        for (int tableId : tableIds) {
          new StreamAdmin(admin).trim(tableId, kept, TIMEOUT, System.err::println);
        }
        System.out.println(
            "Deleted " + records + ". Storage nodes free the space in the background.");
        return 0;
      }
    });
  }

  private Duration parseKeep() {
    String text = keep;
    if (text == null) {
      return Duration.ZERO;
    }
    return Quantity.millis(text)
        .filter(millis -> millis >= 1_000 && Character.isLetter(text.charAt(text.length() - 1)))
        .map(Duration::ofMillis)
        .orElseThrow(() ->
            CommandFailure.usage(
                "--keep cannot be '" + text + "'.",
                "Give at least one second with a unit, such as 30m or 2h."));
  }

  /**
   * Returns the table, and the deleted tables of the same name whose streams are still readable.
   */
  private Set<Integer> tableIds(ClusterImage image) {
    var found =
        Stream.concat(
                image.tables().values().stream(),
                image.endedStreams().values().stream().map(EndedStream::table))
            .filter(each -> TableArgument.names(table, each))
            .toList();
    TableArgument.requireOneName(table, found);
    if (found.stream().allMatch(each -> each.schema().stream() == null)) {
      throw new CommandFailure(
          "The table " + table + " has no stream.",
          "'stator doctor' lists the streams that are too large.");
    }
    return found.stream().map(each -> each.schema().tableId()).collect(Collectors.toSet());
  }

  private void confirm(String records) {
    if (!accepted) {
      Confirmation.require(
          "Deleting " + records,
          "--accept-data-loss",
          "This deletes " + records + ", also unread ones.",
          "trim");
    }
  }
}
