/**
 * Starts clusters of real processes and injects faults. Start at {@link
 * dev.stator.chaos.fault.FaultInjector}; {@link dev.stator.chaos.fault.NetnsDriver} uses network
 * namespaces, and {@link dev.stator.chaos.fault.DockerDriver} uses containers.
 */
@NullMarked
package dev.stator.chaos.fault;

import org.jspecify.annotations.NullMarked;
