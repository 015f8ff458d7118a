/**
 * Runs Raft groups on Apache Ratis. Only this package may use the bridge classes that Stator adds
 * to Ratis's own packages (decision 0007).
 *
 * <p>Start at {@link dev.stator.replication.ratis.RatisStateMachine}, which Ratis calls, and {@link
 * dev.stator.replication.ratis.RatisLog}, which calls Ratis. {@link
 * dev.stator.replication.ratis.internals.RaftSettings} has the settings that durability depends on.
 * The subpackages do not import this package.
 */
@NullMarked
package dev.stator.replication.ratis;

import org.jspecify.annotations.NullMarked;
