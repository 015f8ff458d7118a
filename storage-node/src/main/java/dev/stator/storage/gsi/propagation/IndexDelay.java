package dev.stator.storage.gsi.propagation;

import dev.stator.model.fault.ActiveFault;
import dev.stator.proto.fault.StoredFaults;
import dev.stator.proto.log.LogCommand;
import dev.stator.storage.gsi.GsiChange;
import dev.stator.storage.gsi.GsiFeature;
import dev.stator.storage.gsi.StoredBackfill;
import java.util.List;

/**
 * The lab's {@code index-delay} faults, as they apply to one partition at one moment.
 *
 * <p>A delayed table is treated like one whose index is unavailable: its changes are deferred
 * ({@link DeferredSlices}), and its {@link SlicePropagator} sends each when it is old enough. The
 * delay does not count as lag, so it causes no backpressure.
 */
record IndexDelay(GsiLeaderTerm leader, List<ActiveFault> faults) {
  static IndexDelay of(GsiLeaderTerm leader) {
    var state = leader.replica().state();
    var faults = leader.faults().active(leader.targets().image(), state.physicalMillis());
    return new IndexDelay(leader, faults.isEmpty() || !mayDelay(leader) ? List.of() : faults);
  }

  /** A merge or a backfill waits for propagation, and must not be slowed by a fault. */
  private static boolean mayDelay(GsiLeaderTerm leader) {
    var state = leader.replica().state();
    var freeze = state.reader().freeze();
    return state.semanticsVersion() >= LogCommand.IndexesShipped.DEFERRAL_SINCE_VERSION
        && !leader.replica().partition().writeGate().isShut()
        && (freeze == null || !freeze.frozen())
        && GsiFeature.progress(state).backfills().values().stream().noneMatch(StoredBackfill::open);
  }

  /** Returns the age at which the changes of a slice are sent, or 0 if it has no fault. */
  long millis(int sliceId) {
    if (faults.isEmpty()) {
      return 0;
    }
    var reader = leader.replica().state().reader();
    var table = reader.table(reader.ownerId(sliceId));
    return table == null
        ? 0
        : StoredFaults.indexDelayMillis(faults, leader.targets().image(), table);
  }

  /** Whether a batch would send a change of a delayed table. */
  boolean affects(GsiBatch batch) {
    return !faults.isEmpty()
        && batch.sent().map(GsiChange::sliceId).distinct().anyMatch(id -> millis(id) > 0);
  }
}
