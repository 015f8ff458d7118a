/** Classifies and counts the requests of an experiment's load. Start with {@code TrafficLog}. */
@NullMarked
package dev.stator.client.experiment.traffic;

import org.jspecify.annotations.NullMarked;
