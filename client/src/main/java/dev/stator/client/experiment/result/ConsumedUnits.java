package dev.stator.client.experiment.result;

import java.util.List;
import java.util.stream.Stream;

/** The read or write units that requests consumed in a table or index. */
public record ConsumedUnits(Resource resource, boolean write, TimeSeries units) {
  static List<ConsumedUnits> sum(Stream<ConsumedUnits> all) {
    return Sums.byKey(
        all,
        each -> List.of(each.resource, each.write),
        (a, b) -> new ConsumedUnits(a.resource, a.write, a.units.plus(b.units)));
  }
}
