package dev.stator.client.experiment.workload.request;

import dev.stator.client.experiment.workload.value.Value;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Assigns the references of a request to slots, each of which is drawn once. A slot comes after the
 * slot that determines it.
 */
final class Slots {
  /**
   * @param copy the index of a repeated entry, or -1 if the whole request shares the slot
   * @param source the slot of the value's {@code per}, or -1
   */
  record Slot(Value value, int variant, int copy, int source) {}

  private final Set<Map.Entry<Value, Integer>> used = new LinkedHashSet<>();
  private final Set<Map.Entry<Value, Integer>> usedOutsideCopies = new HashSet<>();
  private final Map<Slot, Integer> numbers = new HashMap<>();
  private final List<Slot> slots = new ArrayList<>();

  Slots(List<Reference> references) {
    for (var reference : references) {
      used.add(Map.entry(reference.value(), reference.variant()));
    }
    for (var reference : references) {
      if (reference.copy() == null) {
        usedOutsideCopies.add(Map.entry(reference.value(), reference.variant()));
      }
    }
  }

  List<Slot> all() {
    return List.copyOf(slots);
  }

  int of(Reference reference) {
    return of(reference, new HashSet<>());
  }

  private int of(Reference reference, Set<Value> dependents) {
    var value = reference.value();
    if (!dependents.add(value)) {
      throw reference.place().error("'" + value.name() + "' depends on itself through 'per'.");
    }
    var per = value.per();
    int source = per == null ? -1 : of(reference.to(sourceOf(reference, per)), dependents);
    int copy = source >= 0 ? slots.get(source).copy() : copyOf(reference);
    return numbers.computeIfAbsent(
        new Slot(value, reference.variant(), copy, source),
        slot -> {
          slots.add(slot);
          return slots.size() - 1;
        });
  }

  private int copyOf(Reference reference) {
    var copy = reference.copy();
    if (copy == null) {
      return -1;
    }
    var value = reference.value();
    var varied = copy.varied();
    boolean varies =
        varied == null
            ? !usedOutsideCopies.contains(Map.entry(value, reference.variant()))
            : varied.stream()
                .anyMatch(each -> each == value || (each.isColumn() && each.per() == value));
    return varies ? copy.index() : -1;
  }

  /** A request that does not use {@code per} itself can use another value of its population. */
  private Value sourceOf(Reference reference, Value per) {
    if (used.contains(Map.entry(per, reference.variant()))) {
      return per;
    }
    var candidates =
        used.stream()
            .filter(use -> use.getValue() == reference.variant())
            .map(Map.Entry::getKey)
            .filter(value -> value.population() == per.population())
            .filter(value -> value != reference.value() && !value.isColumn())
            .toList();
    if (candidates.size() > 1) {
      throw reference
          .place()
          .error(
              "'%s' can belong to '%s' or to '%s'. Add #2 to the one that it does not belong to, as in <%3$s#2>."
                  .formatted(
                      reference.value().name(),
                      candidates.get(0).name(),
                      candidates.get(1).name()));
    }
    return candidates.isEmpty() ? per : candidates.getFirst();
  }
}
