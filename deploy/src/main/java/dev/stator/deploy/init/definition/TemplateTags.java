package dev.stator.deploy.init.definition;

import dev.stator.deploy.init.document.InitException;
import dev.stator.deploy.init.document.Node;
import java.util.LinkedHashMap;
import java.util.function.Consumer;

/** Removes the tags that cannot be resolved, with a note, so that they reject no table. */
record TemplateTags(Template template, Consumer<String> notes) {
  private static final String TAGS = "Tags";
  private static final String STREAM = "StreamSpecification";
  private static final String REPLICAS = "Replicas";

  /** Takes the properties of a table, its stream or a replica. Other fields stay unevaluated. */
  Node withoutUnresolved(Node properties) {
    var owner = template.branch(properties);
    if (!owner.isMap()) {
      return owner;
    }
    if (owner.has(STREAM)) {
      owner = owner.with(STREAM, withoutUnresolved(owner.get(STREAM)));
    }
    var replicas = template.branch(owner.get(REPLICAS));
    if (replicas.isList() && !replicas.list().isEmpty()) {
      owner = owner.with(REPLICAS, replicas.mapElements(this::withoutUnresolved));
    }
    try {
      return owner.with(TAGS, resolvable(template.branch(owner.get(TAGS))));
    } catch (InitException e) {
      notes.accept(owner.get(TAGS).place().note("The tags are ignored. " + e.text()));
      return owner.without(TAGS);
    }
  }

  private Node resolvable(Node tags) {
    if (tags.isList()) {
      return Node.of(tags.place(), tags.list().stream().filter(this::isResolvable).toList());
    }
    if (tags.isMap()
        && tags.fields().keySet().stream().noneMatch(key -> key.matches("Fn::.*|Ref"))) {
      var fields = new LinkedHashMap<>(tags.fields());
      fields.values().removeIf(value -> !isResolvable(value));
      return Node.of(tags.place(), fields);
    }
    return template.evaluate(tags);
  }

  private boolean isResolvable(Node tag) {
    try {
      template.evaluate(tag);
      return true;
    } catch (InitException e) {
      notes.accept(tag.place().note("The tag is ignored. " + e.text()));
      return false;
    }
  }
}
