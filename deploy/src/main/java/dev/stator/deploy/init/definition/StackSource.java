package dev.stator.deploy.init.definition;

import dev.stator.deploy.init.document.Node;
import java.util.function.UnaryOperator;

/**
 * A template, with what its deployment tool adds to it.
 *
 * @param label qualifies the names of its tables and parameters, as in {@code label/LogicalId}
 * @param name the value of AWS::StackName
 * @param arguments the values that the tool or the parent stack gives to parameters
 * @param tags a map of the tags that every table of the stack gets
 * @param nestedTemplates returns the template of a nested stack's resource, or an absent value
 * @param region returns the value of AWS::Region, given the server's region
 */
public record StackSource(
    String label,
    Node name,
    Node template,
    Node arguments,
    Node tags,
    UnaryOperator<Node> nestedTemplates,
    UnaryOperator<String> region) {
  /** A stack in the server's region. */
  public StackSource(
      String label,
      Node name,
      Node template,
      Node arguments,
      Node tags,
      UnaryOperator<Node> nestedTemplates) {
    this(label, name, template, arguments, tags, nestedTemplates, UnaryOperator.identity());
  }

  /** Returns the name of a stack to which its files give none. */
  public static Node defaultName(Node template) {
    return Node.of(template.place(), "local");
  }

  /** Returns the name of a stack that belongs to another. */
  public static Node suffixed(Node name, String suffix) {
    return Node.deferred(name.place(), () -> Node.of(name.place(), name.text() + "-" + suffix));
  }

  /** A template that belongs to no project. */
  static StackSource of(String label, Node template) {
    return new StackSource(
        label,
        defaultName(template),
        template,
        template.newMap(),
        template.newMap(),
        resource -> Node.absent(resource.place()));
  }
}
