package dev.stator.client.experiment.bench.timeline;

import java.util.function.ToDoubleFunction;

/**
 * One line of a chart.
 *
 * @param style the CSS class of the line
 */
public record Series(String label, String style, ToDoubleFunction<Timeline.Sample> value) {}
