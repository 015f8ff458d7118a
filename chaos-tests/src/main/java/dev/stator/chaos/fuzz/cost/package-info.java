/**
 * Measures what growing requests cost a server. Start at {@link
 * dev.stator.chaos.fuzz.cost.CostRun}; {@link dev.stator.chaos.fuzz.cost.CostCheck} has the rules.
 */
@NullMarked
package dev.stator.chaos.fuzz.cost;

import org.jspecify.annotations.NullMarked;
