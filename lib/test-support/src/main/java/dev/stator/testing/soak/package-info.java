/** Runs the scenarios or the soak tier, and resumes them in later runs. Start at SoakCommand. */
@NullMarked
package dev.stator.testing.soak;

import org.jspecify.annotations.NullMarked;
