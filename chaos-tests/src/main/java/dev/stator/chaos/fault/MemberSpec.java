package dev.stator.chaos.fault;

import java.util.ArrayList;
import java.util.List;

/**
 * A process of the cluster.
 *
 * @param name also its host in the network: c1 a member of the control plane, n1 a storage node, r1
 *     a router
 * @param address its IP address
 * @param arguments what follows the program's name
 */
public record MemberSpec(String name, String address, List<String> arguments) {
  public MemberSpec {
    arguments = List.copyOf(arguments);
  }

  public boolean storesItems() {
    return name.startsWith("n");
  }

  /** The same process with more arguments. */
  public MemberSpec with(List<String> more) {
    var all = new ArrayList<>(arguments);
    all.addAll(more);
    return new MemberSpec(name, address, all);
  }

  /** Returns the same process with another value of a flag. */
  public MemberSpec with(String flag, String value) {
    return without(flag).with(List.of(flag, value));
  }

  /** Returns the same process without a flag and the argument after it. */
  public MemberSpec without(String flag) {
    var rest = new ArrayList<>(arguments);
    int index = rest.indexOf(flag);
    if (index >= 0) {
      rest.subList(index, index + 2).clear();
    }
    return new MemberSpec(name, address, rest);
  }
}
