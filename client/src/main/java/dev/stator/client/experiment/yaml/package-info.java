/** Reads the YAML of experiments and workloads, with errors that name the file and line. */
@NullMarked
package dev.stator.client.experiment.yaml;

import org.jspecify.annotations.NullMarked;
