package dev.stator.client.data.migrate;

import dev.stator.client.CommandFailure;
import dev.stator.client.data.migrate.clock.MigrationClock;
import dev.stator.client.data.migrate.state.Checkpoints;
import dev.stator.client.data.migrate.state.MigrationState;
import dev.stator.client.data.migrate.state.MigrationState.ShardPosition;
import dev.stator.client.data.migrate.state.MigrationState.Table;
import dev.stator.client.data.migrate.state.StateFile;
import dev.stator.client.data.migrate.stream.SourceStream;
import dev.stator.client.data.migrate.table.RemoteTable;
import dev.stator.client.support.progress.Progress;
import dev.stator.client.support.table.Endpoints;
import java.io.IOException;
import java.time.Instant;
import java.util.Map;
import java.util.Objects;
import software.amazon.awssdk.services.dynamodb.model.StreamViewType;
import software.amazon.awssdk.services.dynamodb.model.TableDescription;
import software.amazon.awssdk.services.dynamodb.model.UpdateTableRequest;
import software.amazon.awssdk.services.dynamodb.streams.DynamoDbStreamsClient;

/**
 * Starts a migration, or checks that a saved one can continue. Changes always go from {@code
 * source} to {@code target}, so with {@code --reverse} the source is the new table.
 */
record MigrationSetup(
    RemoteTable source,
    Endpoints<DynamoDbStreamsClient> streams,
    RemoteTable target,
    Endpoints<DynamoDbStreamsClient> targetStreams,
    MigrationOptions options,
    Progress progress,
    MigrationClock clock) {

  /** Returns the setup with the source and the target exchanged. */
  MigrationSetup reversed() {
    return new MigrationSetup(target, targetStreams, source, streams, options, progress, clock);
  }

  /** Returns the source's description, after checking that the target is another table. */
  TableDescription describeSource() throws InterruptedException {
    var definition = source.awaitCreated();
    var existing = target.find();
    if (existing != null
        && RemoteTable.identity(existing).equals(RemoteTable.identity(definition))) {
      throw CommandFailure.usage(
          "The source and the target are the same table.",
          "Check --source-endpoint, --endpoint and --target-table.");
    }
    return definition;
  }

  Checkpoints open(StateFile file, TableDescription definition)
      throws IOException, InterruptedException {
    var saved = file.read();
    if (options.reverse) {
      return WayBack.open(this, file, saved);
    }
    if (saved == null) {
      var checkpoints = new Checkpoints(file, start(definition));
      checkpoints.save();
      progress.say("Saving progress in " + file.path() + ". Repeat the command to resume.");
      return checkpoints;
    }
    if (!saved.complete()) {
      if (options.scanOnly != (saved.streamArn() == null)) {
        throw CommandFailure.usage(
            "The migration in %s was started %s --scan-only."
                .formatted(file.path(), options.scanOnly ? "without" : "with"),
            "Resume it in the same way, or delete the target table and the state file.");
      }
      progress.say("Resuming from " + file.path() + ".");
    }
    checkIdentities(saved);
    WayBack.checkForwardRun(saved, options);
    return new Checkpoints(file, saved);
  }

  private MigrationState start(TableDescription definition) throws InterruptedException {
    String arn = options.scanOnly ? null : RemoteTable.streamArn(definition);
    if (arn == null && !options.scanOnly && !options.enableStream) {
      throw new CommandFailure(
          "The " + source + " has no stream, so changes during the copy would be lost.",
          "Add --enable-stream, or stop all writes and use --scan-only.");
    }
    // A missing permission must not first appear at the cut-over, when writes are stopped.
    if (source.ttlAttribute() != null) {
      progress.say("The source has TTL. The cut-over enables it on the target.");
    }
    var created = TargetTable.prepare(source, definition, target, progress);
    Map<String, ShardPosition> positions = Map.of();
    long scanStartMillis = 0;
    if (!options.scanOnly) {
      arn = arn != null ? arn : enableStream();
      progress.say("Finding the current position of the stream " + arn + ".");
      var stream = stream(arn);
      positions = stream.currentPositions(options.workers);
      scanStartMillis = stream.nowMillis();
    }
    return MigrationState.initial(
        bound(source, definition),
        bound(target, created),
        arn,
        scanStartMillis,
        options.workers,
        positions);
  }

  SourceStream stream(String arn) {
    return new SourceStream(streams, arn, clock);
  }

  /** A state file of an earlier release lacks the time, so the target's creation time is used. */
  Instant scanStart(MigrationState state) throws InterruptedException {
    return state.scanStartMillis() > 0
        ? Instant.ofEpochMilli(state.scanStartMillis())
        : Objects.requireNonNullElse(target.describe().creationDateTime(), Instant.EPOCH);
  }

  String enableStream() throws InterruptedException {
    progress.say("Enabling a stream on the " + source + ". It stays enabled after the migration.");
    var request =
        UpdateTableRequest.builder()
            .tableName(source.name())
            .streamSpecification(
                stream -> stream.streamEnabled(true).streamViewType(StreamViewType.NEW_IMAGE))
            .build();
    String arn =
        RemoteTable.streamArn(
            source.endpoints().call(client -> client.updateTable(request)).tableDescription());
    if (arn == null) {
      throw new CommandFailure(
          "The " + source + " did not get a stream.",
          "A source without streams needs --scan-only, with all writes stopped. A target without streams cannot use --keep-way-back.");
    }
    return arn;
  }

  private static Table bound(RemoteTable table, TableDescription description) {
    return new Table(table.endpoints().url(), table.name(), RemoteTable.identity(description));
  }

  /** Fails unless the tables and the stream are those with which the migration started. */
  void checkIdentities(MigrationState state) throws InterruptedException {
    var current = checkIdentity(source, state.source());
    checkIdentity(target, state.target());
    String arn = state.streamArn();
    // DescribeTable is eventually consistent, so it may not show a new stream yet.
    if (arn != null
        && !state.complete()
        && !arn.equals(RemoteTable.streamArn(current))
        && !stream(arn).isEnabled()) {
      throw SourceStream.changesLost("The stream " + arn + " was disabled or replaced");
    }
  }

  private static TableDescription checkIdentity(RemoteTable table, Table expected)
      throws InterruptedException {
    var current = table.find();
    if (current == null || !RemoteTable.identity(current).equals(expected.identity())) {
      throw new CommandFailure(
          "The %s is not the table that the state file belongs to (%s at %s): it is another table, or was deleted or recreated."
              .formatted(table, expected.name(), expected.address()),
          "Check the addresses and --state. " + StateFile.START_AGAIN);
    }
    return current;
  }
}
