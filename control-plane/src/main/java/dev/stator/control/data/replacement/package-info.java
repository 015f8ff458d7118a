/** Stops a cluster that a restore has replaced. Start at {@link ReplacementFence}. */
@NullMarked
package dev.stator.control.data.replacement;

import org.jspecify.annotations.NullMarked;
