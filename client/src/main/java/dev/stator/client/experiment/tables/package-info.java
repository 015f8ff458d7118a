/** Reads the initial tables of an experiment or a workload. */
@NullMarked
package dev.stator.client.experiment.tables;

import org.jspecify.annotations.NullMarked;
