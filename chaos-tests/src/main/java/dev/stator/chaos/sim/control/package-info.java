/**
 * A simulated control plane, which runs the production metadata state machine and jobs. Start at
 * {@link dev.stator.chaos.sim.control.SimulatedControlPlane}.
 */
@NullMarked
package dev.stator.chaos.sim.control;

import org.jspecify.annotations.NullMarked;
