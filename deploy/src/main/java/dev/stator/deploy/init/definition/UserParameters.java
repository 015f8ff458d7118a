package dev.stator.deploy.init.definition;

import dev.stator.deploy.init.document.InitException;
import dev.stator.deploy.init.document.Node;
import dev.stator.deploy.init.document.Place;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The values of {@code --init-parameters}. It records their use, so that none is ignored. */
public final class UserParameters {
  private final Map<String, String> values;
  private final Set<String> used = new HashSet<>();

  /** The names of the parameters, and of the resources that are not tables. */
  private final Set<String> parameters = new HashSet<>(Template.PSEUDO_PARAMETERS);

  private final Set<String> tables = new HashSet<>();

  UserParameters(Map<String, String> values) {
    this.values = values;
  }

  public @Nullable String get(String name) {
    String value = values.get(name);
    if (value != null) {
      used.add(name);
    }
    return value;
  }

  /** Returns the value for one stack, or else the value for all stacks. */
  public @Nullable String get(String stack, String name) {
    String value = get(stack + "/" + name);
    return value != null ? value : get(name);
  }

  /** Returns an error that tells the user to supply a value. */
  public static InitException unresolved(String name, String reason, Node use) {
    return use.error(
        "Cannot resolve %s: %s. Set it with --init-parameters %s=VALUE"
            .formatted(name, reason, name));
  }

  void declare(StackSource stack) {
    parameters.addAll(
        qualified(stack.label(), stack.template().get("Parameters").fields().keySet()));
    stack
        .template()
        .get("Resources")
        .fields()
        .forEach((id, resource) ->
            (Template.isTable(resource) ? tables : parameters)
                .addAll(qualified(stack.label(), List.of(id))));
  }

  /** Returns the names with the stack's label, and then without it. */
  static List<String> qualified(String stack, Collection<String> names) {
    return Stream.concat(names.stream().map(name -> stack + "/" + name), names.stream()).toList();
  }

  /** Returns the user's name for a table. A value for a template's parameter renames no table. */
  Node tableName(List<String> aliases, Place place) {
    for (String alias : aliases) {
      String name = parameters.contains(alias) ? null : get(alias);
      if (name != null) {
        return Node.of(place, name);
      }
    }
    return Node.absent(place);
  }

  /** Returns the names whose values nothing has read. */
  public List<String> unused() {
    return values.keySet().stream().filter(name -> !used.contains(name)).sorted().toList();
  }

  /** Whether the name is that of a parameter, a resource, or a resource's attribute. */
  public boolean isDeclared(String name) {
    String owner = name.replaceFirst("\\.[^/]*$", "");
    return parameters.contains(owner) || tables.contains(owner);
  }
}
