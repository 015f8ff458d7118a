/**
 * Log-based leader leases, which decide whether a replica may serve a strongly consistent read.
 *
 * <p>Start at {@link dev.stator.replication.lease.LeaseRule}, which states the rule and its proof.
 * Nothing here uses Raft or threads, or reads a clock.
 */
@NullMarked
package dev.stator.replication.lease;

import org.jspecify.annotations.NullMarked;
