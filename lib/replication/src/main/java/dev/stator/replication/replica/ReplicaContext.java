package dev.stator.replication.replica;

import dev.stator.replication.lease.LeaseTimes;
import dev.stator.runtime.clock.Moment;
import java.util.concurrent.Executor;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * A replica's only sources of time, threads and randomness.
 *
 * @param executor runs tasks that may block
 * @param readers runs the reads that had to wait. They may block in native code
 * @param incarnations random numbers
 * @param linger shared by the replicas of one process
 */
public record ReplicaContext(
    LeaseTimes times,
    Supplier<Moment> clock,
    Executor executor,
    Executor readers,
    Timers timers,
    LongSupplier incarnations,
    SharedLinger linger) {}
