package dev.stator.control.data.clusterrestore;

import dev.stator.model.encryption.KeySource;
import dev.stator.proto.cluster.NewTable;

/**
 * The changes that a restore makes through other areas of the control plane, with their checks.
 * Each takes effect only in the given Raft term, which is that of the job.
 */
public interface RestoreActions {
  /**
   * Creates a table unless its name exists.
   *
   * @throws IllegalArgumentException with a sentence for the operator if it exceeds a limit
   */
  void createTable(long term, NewTable table) throws InterruptedException;

  /**
   * @throws IllegalArgumentException with a sentence for the operator if the key is not usable
   */
  void addCustomerKey(long term, String name, KeySource source) throws InterruptedException;
}
