package dev.stator.client.data.migrate;

import dev.stator.client.CommandFailure;
import dev.stator.client.data.migrate.state.Checkpoints;
import dev.stator.client.data.migrate.state.MigrationState;
import dev.stator.client.data.migrate.state.StateFile;
import dev.stator.client.data.migrate.table.RemoteTable;
import org.jspecify.annotations.Nullable;

/**
 * Prepares and opens the reverse direction of a migration. The tables are equal at the cut-over, so
 * the reverse direction is a migration without a scan, from the end of the new table's stream.
 */
final class WayBack {
  private WayBack() {}

  /** Enables the target's stream if necessary, and returns a reverse state that starts now. */
  static MigrationState prepare(MigrationSetup forward, MigrationState state)
      throws InterruptedException {
    var setup = forward.reversed();
    String existing = RemoteTable.streamArn(setup.source().describe());
    String arn = existing != null ? existing : setup.enableStream();
    var stream = setup.stream(arn);
    var positions = stream.currentPositions(setup.options().workers);
    return MigrationState.initial(
        /* source= */ state.target(),
        /* target= */ state.source(),
        arn,
        stream.nowMillis(),
        /* segments= */ 0,
        positions);
  }

  /** Returns the checkpoints for {@code --reverse}, given the reversed setup. */
  static Checkpoints open(MigrationSetup setup, StateFile file, @Nullable MigrationState saved)
      throws InterruptedException {
    if (saved == null) {
      throw new CommandFailure(
          "The state file " + file.path() + " does not exist.",
          "Give --state the file of the cut-over with --keep-way-back.");
    }
    if (!saved.complete()) {
      throw new CommandFailure(
          "The migration in " + file.path() + " is not complete, so it cannot be reversed.",
          "Finish it with --cut-over --keep-way-back.");
    }
    if (saved.reverse() == null) {
      throw notKept();
    }
    var checkpoints = Checkpoints.ofReverse(file, saved);
    setup.checkIdentities(checkpoints.state());
    setup
        .progress()
        .say(
            "Reverse direction: changes go from the %s to the %s."
                .formatted(setup.source(), setup.target()));
    return checkpoints;
  }

  /** Fails if a repeated forward run would report a success that does not hold. */
  static void checkForwardRun(MigrationState saved, MigrationOptions options) {
    var reverse = saved.reverse();
    if (reverse == null && saved.complete() && options.keepWayBack) {
      throw notKept();
    }
    if (reverse != null && reverse.complete()) {
      throw new CommandFailure(
          "This migration was reversed, so the target is no longer current.",
          StateFile.START_AGAIN);
    }
  }

  private static CommandFailure notKept() {
    return new CommandFailure(
        "This migration was completed without --keep-way-back, so the changes since then are unknown.",
        StateFile.START_AGAIN);
  }
}
