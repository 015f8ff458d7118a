/**
 * The simulator: storage nodes and the control plane with simulated time, Raft and networking.
 *
 * <p>Start at {@link dev.stator.chaos.sim.Trial}, which runs one seed with clients, splits, merges
 * and moves while processes crash, leaders change, snapshots are installed and entries are
 * redelivered. Every choice comes from the seed, so a failing seed fails again. {@link
 * dev.stator.chaos.sim.SimulatorRun} runs many seeds.
 */
@NullMarked
package dev.stator.chaos.sim;

import org.jspecify.annotations.NullMarked;
