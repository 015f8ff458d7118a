package dev.stator.client.data.migrate;

import dev.stator.client.CommandFailure;
import dev.stator.client.Guarded;
import dev.stator.client.Terminals;
import dev.stator.client.data.migrate.clock.MigrationClock;
import dev.stator.client.data.migrate.state.StateFile;
import dev.stator.client.data.migrate.table.RemoteTable;
import dev.stator.client.support.progress.Progress;
import dev.stator.client.support.table.Endpoints;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;
import software.amazon.awssdk.awscore.client.builder.AwsClientBuilder;
import software.amazon.awssdk.awscore.retry.AwsRetryStrategy;
import software.amazon.awssdk.core.exception.SdkException;
import software.amazon.awssdk.services.dynamodb.DynamoDbClient;
import software.amazon.awssdk.services.dynamodb.streams.DynamoDbStreamsClient;

/** {@code stator migrate TABLE}. */
@Command(
    name = "migrate",
    mixinStandardHelpOptions = true,
    sortOptions = false,
    abbreviateSynopsis = true,
    description = {
      "Copies a live table between Stator and any DynamoDB endpoint.",
      "Creates the table, scans the source, then applies its stream until you stop the command. Repeat the command to resume."
    },
    footer = {
      "",
      "To cut over:",
      "  1. Wait until the command reports that it has caught up.",
      "  2. Stop all writes to the source.",
      "  3. Stop the command, and repeat it with --cut-over.",
      "  4. If it exits with 0, point the application at the target.",
      "",
      "To keep the old table current, add --keep-way-back in step 3. Then repeat the first command with --reverse, and leave it running.",
      "",
      "Exits with 0 on success, 3 if the tables differ, 2 for a usage error and 1 for any other failure.",
      "",
      "Examples:",
      "  stator migrate Music --source-endpoint https://dynamodb.eu-west-1.amazonaws.com --source-profile prod",
      "  stator migrate Music --source-endpoint 127.0.0.1:8000 --endpoint https://dynamodb.eu-west-1.amazonaws.com --target-profile prod",
      "  stator migrate Music --source-endpoint 127.0.0.1:4567 --scan-only",
      "  stator migrate Music --source-endpoint 127.0.0.1:4567 --compare-only --json"
    })
public final class MigrateCommand implements Callable<Integer> {
  private static final Pattern TABLE_NAME = Pattern.compile("[a-zA-Z0-9_.-]{3,255}");

  @Spec private CommandSpec spec;

  @Parameters(paramLabel = "TABLE", description = "Name of the source table.")
  private String table = "";

  @Mixin private final SourceOptions source = new SourceOptions();
  @Mixin private final TargetOptions target = new TargetOptions();

  @Option(
      names = "--target-table",
      paramLabel = "NAME",
      description = "Table to create at --endpoint, or an empty one. Default: TABLE.")
  private @Nullable String targetTable;

  @Option(
      names = "--state",
      paramLabel = "FILE",
      description =
          "State file. Default: migrate-NAME.json in the current directory, where NAME is the target table.")
  private @Nullable Path state;

  @Mixin private final MigrationOptions options = new MigrationOptions();

  @Option(names = "--json", description = "Print the summary as JSON.")
  private boolean json;

  @Override
  public Integer call() {
    return Guarded.run(() -> {
      options.validate();
      var summary =
          migrate(checkName(table), checkName(Objects.requireNonNullElse(targetTable, table)));
      var out = spec.commandLine().getOut();
      (json ? List.of(summary.json()) : summary.lines()).forEach(out::println);
      out.flush();
      return summary.exitCode();
    });
  }

  private static String checkName(String name) {
    if (!TABLE_NAME.matcher(name).matches()) {
      throw CommandFailure.usage(
          "'" + name + "' is not a table name.",
          "Use 3 to 255 letters, digits, '_', '-' or '.', and not an ARN.");
    }
    return name;
  }

  private Summary migrate(String sourceName, String targetName)
      throws IOException, InterruptedException {
    int connections = 2 * options.workers + 1;
    var routers = target.routers();
    // Messages name each side by the direction in which changes go.
    String sourceRole = options.reverse ? "target" : "source";
    String targetRole = options.reverse ? "source" : "target";
    try (var progress =
            Progress.withTimestamps(spec.commandLine().getErr(), Terminals.isInteractive());
        var sourceApi =
            new Endpoints<DynamoDbClient>(
                sourceRole,
                source.addresses(),
                address -> build(source.configure(DynamoDbClient.builder(), address, connections)),
                progress::say);
        var streamsApi =
            new Endpoints<DynamoDbStreamsClient>(
                sourceRole + "'s stream",
                source.streamsAddresses(),
                address ->
                    build(source.configure(DynamoDbStreamsClient.builder(), address, connections)),
                progress::say);
        var targetApi =
            new Endpoints<DynamoDbClient>(
                targetRole,
                routers.endpoints(),
                address ->
                    build(
                        target.configure(
                            DynamoDbClient.builder(), address, routers.security(), connections)),
                progress::say);
        var targetStreamsApi =
            new Endpoints<DynamoDbStreamsClient>(
                targetRole + "'s stream",
                routers.endpoints().stream().map(AwsEndpoint::streamsAddress).toList(),
                address ->
                    build(
                        target.configure(
                            DynamoDbStreamsClient.builder(),
                            address,
                            routers.security(),
                            connections)),
                progress::say)) {
      return run(
          new MigrationSetup(
              new RemoteTable(sourceApi, sourceName),
              streamsApi,
              new RemoteTable(targetApi, targetName),
              targetStreamsApi,
              options,
              progress,
              MigrationClock.SYSTEM));
    } catch (SdkException e) {
      throw new CommandFailure(
          "A request failed: " + e.getMessage() + ".",
          "Correct the cause, then repeat the command to resume.");
    }
  }

  private Summary run(MigrationSetup setup) throws IOException, InterruptedException {
    var migration = new Migration(setup);
    if (options.compareOnly) {
      return migration.compareOnly();
    }
    var path = state != null ? state : Path.of("migrate-" + setup.target().name() + ".json");
    try (var file = StateFile.open(path)) {
      return migration.run(file);
    }
  }

  /** {@link Endpoints} retries instead of the SDK, so that it sees each throttled request. */
  private static <C, B extends AwsClientBuilder<B, C>> C build(B builder) {
    return builder
        .overrideConfiguration(c -> c.retryStrategy(AwsRetryStrategy.doNotRetry()))
        .build();
  }
}
