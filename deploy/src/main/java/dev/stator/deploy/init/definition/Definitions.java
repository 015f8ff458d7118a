package dev.stator.deploy.init.definition;

import dev.stator.client.TerminalText;
import dev.stator.deploy.init.document.InitException;
import dev.stator.deploy.init.document.Node;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Collects documents in any of the supported formats, and then resolves their tables. These are two
 * steps because the name of a table can depend on the other stacks.
 */
public final class Definitions {
  private static final int STACKS_MAX = 2_500;
  private static final int STACK_DEPTH_MAX = 20;

  private record Pending(Path file, Runnable step) {}

  private final Deployment deployment;
  private final Consumer<String> notes;
  private final TableChecker checker;
  private final UserParameters parameters;
  private final List<Pending> pending = new ArrayList<>();
  private final Map<String, TableSpec> tables = new LinkedHashMap<>();
  private final Set<String> omitted = new HashSet<>();

  /** For each logical ID, the number of stacks in which it is a table without a name. */
  private final Map<String, Integer> unnamed = new HashMap<>();

  private int stacks;

  public Definitions(Deployment deployment, Consumer<String> notes) {
    this.deployment = deployment;
    this.notes = notes;
    this.checker = new TableChecker(deployment, notes);
    this.parameters = new UserParameters(deployment.parameters());
  }

  public UserParameters parameters() {
    return parameters;
  }

  /**
   * Adds a document that belongs to no project.
   *
   * @param label see {@link StackSource#label}
   */
  public void add(String label, Node document) {
    if (document.isList()) {
      document.list().forEach(element -> add(label, element));
    } else if (document.has("Resources") || document.has("AWSTemplateFormatVersion")) {
      if (addStack(StackSource.of(label, document)) == 0) {
        notes.accept(document.get("Resources").place().note("The template creates no tables."));
      }
    } else if (document.has("DataModel")) {
      for (var table : document.get("DataModel").list()) {
        addTable(label, WorkbenchTables.convert(table, notes));
      }
    } else if (document.has("Table")
        || document.has("TableDescription")
        || document.has("TableStatus")) {
      addTable(label, DescribedTables.convert(document, notes));
    } else if (document.has("TableName") || document.has("KeySchema")) {
      addTable(label, document);
    } else {
      throw document.error(
          "Expected a template with Resources, a Serverless service, a CreateTable request, or a table description");
    }
  }

  private void addTable(String label, Node members) {
    var name = members.require("TableName");
    var aliases = UserParameters.qualified(label, List.of(name.text()));
    Runnable step =
        () ->
            put(
                members.with("TableName", parameters.tableName(aliases, name.place()).or(name)),
                null,
                aliases);
    pending.add(new Pending(members.place().file(), step));
  }

  /** Adds the output of {@code terraform show -json}. */
  public void addTerraform(String label, Path file) throws IOException {
    for (var document : TerraformTables.read(file)) {
      var terraform = new TerraformTables(document, notes);
      if (terraform.tables().isEmpty()) {
        notes.accept(document.place().note("The plan or state has no tables."));
      }
      for (var resource : terraform.tables()) {
        pending.add(new Pending(file, () -> putTerraformTable(label, terraform, resource)));
      }
    }
  }

  private void putTerraformTable(String label, TerraformTables terraform, Node resource) {
    String address = TerraformTables.address(resource);
    var declared = TerraformTables.name(resource);
    var names = new LinkedHashSet<>(List.of(address, resource.require("name").text()));
    if (declared.isPresent()) {
      names.add(declared.text());
    }
    var aliases = UserParameters.qualified(label, names);
    var name = parameters.tableName(aliases, resource.place()).or(declared);
    if (!name.isPresent()) {
      throw resource.error(
          "The table's name is known only after apply. Set it with --init-parameters '%s=NAME'"
              .formatted(address));
    }
    try {
      put(terraform.convert(resource).with("TableName", name), null, aliases);
    } catch (InitException e) {
      // The whole file is usually one line.
      throw new InitException(e.text() + " The resource is " + TerminalText.escape(address) + ".");
    }
  }

  /** Adds a stack and its nested stacks. Returns the number of their tables. */
  public int addStack(StackSource stack) {
    return addStack(stack, Set.of(), 0);
  }

  private int addStack(StackSource stack, Set<String> inherited, int depth) {
    if (++stacks > STACKS_MAX || depth > STACK_DEPTH_MAX) {
      throw stack.template().error("The stack contains itself, or there are too many stacks");
    }
    parameters.declare(stack);
    var template =
        new Template(
            stack, inherited, deployment, parameters, id -> unnamed.getOrDefault(id, 0) > 1);
    pending.add(new Pending(stack.template().place().file(), () -> putTables(template)));
    int count = 0;
    for (var entry : template.section("Resources").fields().entrySet()) {
      var resource = entry.getValue();
      if (Template.isTable(resource) && template.creates(resource)) {
        count++;
        unnamed.merge(
            entry.getKey(),
            template.isNoValue(template.nameProperty(resource)) ? 1 : 0,
            Integer::sum);
      } else if (Template.hasType(resource, "AWS::CloudFormation::Stack")
          || Template.hasType(resource, "AWS::Serverless::Application")) {
        count += addNested(template, entry.getKey(), resource, depth);
      }
    }
    return count;
  }

  private int addNested(Template parent, String id, Node resource, int depth) {
    var outer = parent.source();
    var document = outer.nestedTemplates().apply(resource);
    if (!document.isPresent()) {
      notes.accept(
          resource
              .place()
              .note(
                  "The nested stack %s and its parameters are ignored. If it has tables, also give its template to --init."
                      .formatted(id)));
      return 0;
    }
    if (!parent.creates(resource)) {
      return 0;
    }
    var arguments =
        resource
            .get("Properties")
            .get("Parameters")
            .mapFields(value -> Node.deferred(value.place(), () -> parent.evaluate(value)));
    var inherited = new HashSet<>(arguments.fields().keySet());
    inherited.retainAll(parent.section("Parameters").fields().keySet());
    String name = id.replaceFirst("(?<=.)NestedStack.*NestedStackResource\\p{XDigit}{8}$", "");
    var tags = resource.get("Properties").get("Tags");
    var stack =
        new StackSource(
            outer.label() + "/" + name,
            StackSource.suffixed(outer.name(), name),
            document,
            arguments,
            Node.deferred(
                tags.place(),
                () ->
                    outer
                        .tags()
                        .withAll(
                            tags.isList() ? StackTags.fromList(tags, parent::evaluate) : tags)),
            outer.nestedTemplates(),
            outer.region());
    return addStack(stack, inherited, depth + 1);
  }

  /**
   * Names and checks the tables, after all documents were added.
   *
   * @param runner runs the step for a file, and handles its failure
   */
  public void resolve(BiConsumer<Path, Runnable> runner) {
    pending.forEach(each -> runner.accept(each.file(), each.step()));
    pending.clear();
  }

  private void putTables(Template template) {
    var resources = new TemplateTables(template, notes);
    resources.read().forEach((id, table) -> put(table, id, template.aliases(id)));
    omitted.addAll(resources.omitted());
    IgnoredContent.noteResources(template.source().template(), notes);
  }

  private void put(Node members, @Nullable String logicalId, List<String> aliases) {
    var table = checker.check(members, logicalId, aliases);
    var earlier = tables.putIfAbsent(table.name(), table);
    if (earlier == null) {
      return;
    }
    String conflict =
        "The table %s is already defined at %s.".formatted(table.name(), earlier.place());
    // An app that is deployed to several accounts has the same resource in the stack of each.
    if (!table.isSameResource(earlier)) {
      throw members.error(
          "%s Remove one of them, or rename this one with --init-parameters %s=NAME"
              .formatted(conflict, aliases.getFirst()));
    }
    notes.accept(
        members.place().note(conflict + " The definitions are equal, so it is created once."));
  }

  /** Returns the tables in the order of their definitions. */
  public Collection<TableSpec> tables() {
    return tables.values();
  }

  /** Whether the name is that of a table whose Condition is false. */
  public boolean isOmitted(String name) {
    return omitted.stream().anyMatch(name::equalsIgnoreCase);
  }
}
