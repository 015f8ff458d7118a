/** Runs the soak tier within a time limit, and resumes it in later runs. Start at SoakRun. */
@NullMarked
package dev.stator.testing.soak;

import org.jspecify.annotations.NullMarked;
