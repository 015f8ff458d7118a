/**
 * Chooses faults from a seed and runs them. Start at {@link
 * dev.stator.chaos.fault.schedule.FaultSchedule}.
 */
@NullMarked
package dev.stator.chaos.fault.schedule;

import org.jspecify.annotations.NullMarked;
