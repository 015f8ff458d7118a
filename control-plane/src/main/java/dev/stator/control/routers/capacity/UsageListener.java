package dev.stator.control.routers.capacity;

import dev.stator.model.cluster.TableRecord;

/** Receives the capacity usage that routers report to the control plane leader. */
public interface UsageListener {
  /**
   * Adds one router's usage since its previous report, which is normally a second ago. Called
   * concurrently, on RPC threads; must not block. A table without traffic causes no calls. The
   * units are multiplied by the scale factor, to compare with the table's throughput.
   *
   * @param index the name of a global index, or empty for the table and its local indexes
   * @param throttledUnits an estimate of the units that throttled requests would have consumed
   */
  void record(
      TableRecord table, String index, boolean write, double consumedUnits, double throttledUnits);
}
