/**
 * A simulated storage node, which runs the production replicas, order handling and background work.
 * Start at {@link dev.stator.chaos.sim.node.SimulatedNode}.
 */
@NullMarked
package dev.stator.chaos.sim.node;

import org.jspecify.annotations.NullMarked;
