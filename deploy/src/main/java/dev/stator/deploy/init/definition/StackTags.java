package dev.stator.deploy.init.definition;

import static dev.stator.archive.text.ItemBuilder.quote;

import dev.stator.deploy.init.document.InitException;
import dev.stator.deploy.init.document.Node;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;

/** The tags that CloudFormation passes from a stack to its tables and nested stacks. */
public final class StackTags {
  private StackTags() {}

  /** Converts a list of Key and Value pairs to a map, whose values are resolved when read. */
  public static Node fromList(Node pairs, UnaryOperator<Node> resolve) {
    var tags = new LinkedHashMap<String, Node>();
    for (var pair : pairs.list()) {
      tags.put(
          resolve.apply(pair.require("Key")).text(),
          Node.deferred(pair.place(), () -> resolve.apply(pair.require("Value"))));
    }
    return Node.of(pairs.place(), tags);
  }

  private static Map<String, Node> entries(Node tags, Consumer<String> notes) {
    try {
      return tags.fields();
    } catch (InitException e) {
      notes.accept(tags.place().note("The stack tags are ignored. " + e.text()));
      return Map.of();
    }
  }

  /**
   * Adds the tags that the table does not set itself. Stack tags often describe a deployment, such
   * as its commit, so one that cannot be resolved gets a note instead of an error.
   */
  static Node addTo(Node table, Node stackTags, Consumer<String> notes) {
    var tags = new ArrayList<>(table.get("Tags").list());
    entries(stackTags, notes)
        .forEach((key, value) -> {
          if (tags.stream().noneMatch(tag -> tag.get("Key").is(key))) {
            try {
              tags.add(value.newMap().with("Key", key).with("Value", value.text()));
            } catch (InitException e) {
              notes.accept(
                  table.place().note("The stack tag " + quote(key) + " is ignored. " + e.text()));
            }
          }
        });
    return table.with("Tags", Node.of(table.get("Tags").place(), tags));
  }
}
