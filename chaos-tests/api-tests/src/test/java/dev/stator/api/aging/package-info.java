/**
 * Tests of clusters that have run for months. {@link SkippingClock} advances the clocks of real
 * servers.
 */
@NullMarked
package dev.stator.api.aging;

import org.jspecify.annotations.NullMarked;
