package dev.stator.deploy.init.definition;

import static dev.stator.archive.text.ItemBuilder.quote;

import dev.stator.deploy.init.document.InitException;
import dev.stator.deploy.init.document.Node;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;

/** Writes a note for each part of a definition that may concern a table, but has no effect. */
final class IgnoredContent {
  private static final Set<String> SECTIONS =
      Set.of(
          "Conditions",
          "Description",
          "Globals",
          "Mappings",
          "Metadata",
          "Outputs",
          "Parameters",
          "Resources",
          "Rules",
          "extensions");

  private IgnoredContent() {}

  /** Notes each field of a map. */
  static void noteFields(Node unread, Consumer<String> notes) {
    unread
        .fields()
        .forEach(
            (name, value) -> notes.accept(value.place().note(quote(name) + " is ignored here.")));
  }

  /** Notes the auto scaling settings within a global table or a table of a Workbench model. */
  static void noteAutoScaling(String name, Node table, Consumer<String> notes) {
    if (contains(
        table,
        value ->
            value.isMap()
                && value.fields().keySet().stream().anyMatch(key -> key.contains("AutoScaling")))) {
      notes.accept(autoScalingNote(name, table));
    }
  }

  private static String autoScalingNote(String name, Node owner) {
    return owner.place().note("Auto scaling is ignored in " + name + ". The capacity stays fixed.");
  }

  private static void noteMacros(Node transform, Consumer<String> notes) {
    for (var macro : transform.isList() ? transform.list() : List.of(transform)) {
      var name = macro.isMap() ? macro.get("Name") : macro;
      if (name.isText() && (!name.text().startsWith("AWS::") || name.is("AWS::Include"))) {
        notes.accept(name.place().note("The macro " + quote(name.text()) + " is not run."));
      }
    }
  }

  /** Notes macros, misplaced tables, auto scaling, and custom resources that use a table. */
  static void noteResources(Node template, Consumer<String> notes) {
    noteMacros(template.get("Transform"), notes);
    template
        .fields()
        .forEach((name, section) -> {
          if (!SECTIONS.contains(name) && contains(section, Template::isTable)) {
            notes.accept(section.place().note("A table outside Resources is ignored."));
          }
        });
    var resources = template.get("Resources");
    resources
        .fields()
        .forEach((id, resource) -> {
          if (Template.isTable(resource)) {
            return;
          }
          if (contains(resource, value -> Template.isTable(value) || value.has("KeySchema"))) {
            notes.accept(
                resource
                    .place()
                    .note("The table in " + id + " is ignored. Check its Type and indentation."));
          } else if (Template.hasType(resource, "AWS::ApplicationAutoScaling::ScalableTarget")
              && contains(resource, value -> value.is("dynamodb"))) {
            notes.accept(autoScalingNote(id, resource));
          } else if (isCustom(resource)
              && contains(resource, value -> usesTable(value, resources))) {
            notes.accept(
                resource
                    .place()
                    .note(
                        "The custom resource "
                            + id
                            + " is not run. If it writes items, put them into a file."));
          }
        });
  }

  private static boolean isCustom(Node resource) {
    return resource.has("Type")
        && resource.get("Type").isText()
        && resource
            .get("Type")
            .text()
            .matches("Custom::(?!DynamoDBReplica$).*|AWS::CloudFormation::CustomResource");
  }

  private static boolean usesTable(Node value, Node resources) {
    return value.isText()
        && (Template.isTable(resources.get(value.text()))
            || value.text().toLowerCase(Locale.ROOT).contains("dynamodb\""));
  }

  /** Whether the value, or any value within it, passes the test. */
  static boolean contains(Node value, Predicate<Node> test) {
    try {
      return test.test(value)
          || (!value.isText()
              && (value.isMap() ? value.fields().values() : value.list())
                  .stream().anyMatch(each -> contains(each, test)));
    } catch (InitException _) {
      return false; // The variables of other resources need not be resolvable.
    }
  }
}
