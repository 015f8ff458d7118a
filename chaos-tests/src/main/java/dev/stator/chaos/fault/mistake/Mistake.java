package dev.stator.chaos.fault.mistake;

import dev.stator.chaos.fault.Topology;
import java.util.List;
import java.util.Locale;

/** A mistake and where it is made. */
public record Mistake(MistakeKind kind, Scope scope) {
  /** Returns the machines that start with the mistake, or none if it does not apply. */
  public List<String> targets(Topology topology) {
    var machines = scope.machines(topology);
    if (kind == MistakeKind.OLD_COPY) {
      // An old copy is detected only while other processes have current records of it.
      boolean witnessed = scope != Scope.MEMBER || topology.controlPlaneMembers() > 1;
      return machines.size() == 1 && witnessed ? machines : List.of();
    }
    if (kind == MistakeKind.CHANGED_REGION && scope == Scope.MEMBER && !topology.combined()) {
      return List.of(); // A member has no such setting.
    }
    if (machines.size() != 1 || !kind.needsPeer()) {
      return machines;
    }
    String machine = machines.getFirst();
    String peer = peer(machine, topology);
    if (peer.equals(machine)) {
      return List.of();
    }
    return kind == MistakeKind.SWAPPED_DIRECTORY ? List.of(machine, peer) : machines;
  }

  /** Whether this mistake can be made while the targets of {@code earlier} are still stopped. */
  boolean canFollow(Mistake earlier, Topology topology) {
    return !kind.needsSnapshot() && targets(topology).equals(earlier.targets(topology));
  }

  /**
   * Returns the machine whose directory or settings a target gets. If the mistake is made on all
   * machines of a role, they swap in a circle, or all copy from the first.
   */
  String source(String target, Topology topology) {
    var targets = targets(topology);
    var sameRole = role(target, topology).stream().filter(targets::contains).toList();
    if (kind == MistakeKind.SWAPPED_DIRECTORY) {
      return sameRole.get((sameRole.indexOf(target) + 1) % sameRole.size());
    }
    return targets.size() == 1 ? peer(target, topology) : sameRole.getFirst();
  }

  /** Zones are assigned in turn. A wrong zone would reveal most mistakes before any other check. */
  private static String peer(String machine, Topology topology) {
    var role = role(machine, topology);
    int index = role.indexOf(machine);
    return role.get(
        index >= topology.zones() ? index - topology.zones() : (index + 1) % role.size());
  }

  private static List<String> role(String machine, Topology topology) {
    if (topology.storageNames().contains(machine)) {
      return topology.storageNames();
    }
    return topology.routerNames().contains(machine)
        ? topology.routerNames()
        : topology.controlPlaneNames();
  }

  /** Returns the form that the command line takes. */
  @Override
  public String toString() {
    return (kind + ":" + scope).toLowerCase(Locale.ROOT).replace('_', '-');
  }
}
