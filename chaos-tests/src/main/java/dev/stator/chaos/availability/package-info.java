/**
 * Checks and measures service and health findings while one machine or link is faulty.
 *
 * <p>Start at {@link dev.stator.chaos.availability.AvailabilityRun}. The method is described in
 * docs/reference/benchmarks/availability.md.
 */
@NullMarked
package dev.stator.chaos.availability;

import org.jspecify.annotations.NullMarked;
