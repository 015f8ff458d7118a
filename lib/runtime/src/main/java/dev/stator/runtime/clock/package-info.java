/**
 * Measures time although clocks stop or jump. {@link RetentionClock} protects deletion by age from
 * a wrong wall clock, and {@link ElapsedClock} also counts the time in which a machine was
 * suspended.
 */
@NullMarked
package dev.stator.runtime.clock;

import org.jspecify.annotations.NullMarked;
