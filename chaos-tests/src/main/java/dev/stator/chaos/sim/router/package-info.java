/**
 * Runs the router's retries and its streams to the storage nodes on a simulated network. Start at
 * {@link dev.stator.chaos.sim.router.SimulatedRouter}.
 */
@NullMarked
package dev.stator.chaos.sim.router;

import org.jspecify.annotations.NullMarked;
