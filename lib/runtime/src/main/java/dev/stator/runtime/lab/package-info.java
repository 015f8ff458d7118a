/** Passes simulated disk and link faults to the servers of a lab or an experiment. */
@NullMarked
package dev.stator.runtime.lab;

import org.jspecify.annotations.NullMarked;
