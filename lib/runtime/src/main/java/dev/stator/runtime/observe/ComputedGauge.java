package dev.stator.runtime.observe;

import io.prometheus.client.Gauge;
import java.util.function.DoubleSupplier;

/** A series for {@link Gauge#setChild} whose value is computed on each scrape. */
public final class ComputedGauge extends Gauge.Child {
  private final DoubleSupplier source;

  public ComputedGauge(DoubleSupplier source) {
    this.source = source;
  }

  @Override
  public double get() {
    return source.getAsDouble();
  }
}
