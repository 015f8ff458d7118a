/**
 * Presents the result of a load, in the terminal and as an HTML page. Rates, units and costs are at
 * full scale. Start at {@link dev.stator.client.experiment.result.report.RunReport}.
 */
@NullMarked
package dev.stator.client.experiment.result.report;

import org.jspecify.annotations.NullMarked;
