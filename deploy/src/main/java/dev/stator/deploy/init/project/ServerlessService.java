package dev.stator.deploy.init.project;

import static dev.stator.archive.text.ItemBuilder.quote;

import dev.stator.deploy.init.definition.Deployment;
import dev.stator.deploy.init.definition.StackSource;
import dev.stator.deploy.init.definition.UserParameters;
import dev.stator.deploy.init.document.InitException;
import dev.stator.deploy.init.document.Node;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** The stacks of a serverless.yml, and the seed files of its DynamoDB plugins. */
final class ServerlessService {
  private static final String LOCAL_PLUGINS = "serverless-dynamodb(-local)?";
  private static final String SEED_PLUGINS = "serverless-(v3-)?dynamodb-seed";

  private final Path directory;
  private final ServerlessVariables variables;
  private final Node config;
  private final UserParameters parameters;
  private final Consumer<String> notes;
  private final String name;
  private boolean notedRegion;

  ServerlessService(
      Node document, Deployment deployment, UserParameters parameters, Consumer<String> notes) {
    this.directory = ProjectFiles.directoryOf(document.place().file());
    this.variables = new ServerlessVariables(document, deployment, parameters, notes);
    this.config = variables.config();
    this.parameters = parameters;
    this.notes = notes;
    var service = config.get("service");
    this.name = (service.isMap() ? service.require("name") : service).text();
  }

  List<StackSource> stacks() {
    var provider = config.get("provider");
    var arguments = new LinkedHashMap<String, Node>();
    for (var parameter : provider.get("stackParameters").list()) {
      arguments.put(parameter.require("ParameterKey").text(), parameter.get("ParameterValue"));
    }
    var stackName =
        Node.deferred(
            provider.place(),
            () ->
                provider.has("stackName")
                    ? provider.get("stackName")
                    : Node.of(provider.place(), name + "-" + variables.stage()));
    var stacks = new ArrayList<StackSource>();
    stacks.add(
        new StackSource(
            name,
            stackName,
            template(config.get("resources")),
            Node.of(provider.place(), arguments),
            provider.get("stackTags"),
            this::nestedTemplate,
            this::region));
    custom()
        .get("additionalStacks")
        .fields()
        .forEach((id, stack) ->
            stacks.add(
                new StackSource(
                    name + "/" + id,
                    StackSource.suffixed(stackName, id),
                    template(stack),
                    stack.newMap(),
                    stack.get("Tags"),
                    this::nestedTemplate,
                    this::region)));
    noteIgnored(custom(), "capacities", "Auto scaling is not set up.");
    noteIgnored(custom(), "globalTables", "Plugins are not run.");
    noteIgnored(config, "constructs", "Plugins are not run.");
    noteIgnored(config, "Resources", "Move it below resources.");
    noteIgnored(plugin(), "migration", "Tables are read from resources.");
    for (var plugin : plugins()) {
      if (plugin.text().toLowerCase(Locale.ROOT).contains("dynamodb")
          && !plugin.text().matches(LOCAL_PLUGINS + "|" + SEED_PLUGINS)) {
        notes.accept(plugin.place().note("The plugin " + quote(plugin.text()) + " is not run."));
      }
    }
    return stacks;
  }

  /** AWS::Region stays the server's region, because a change could rename or remove tables. */
  private String region(String own) {
    try {
      String declared = variables.region();
      if (!declared.equals(own) && !notedRegion) {
        notedRegion = true;
        notes.accept(
            config
                .get("provider")
                .place()
                .note(
                    "AWS::Region is the server's region %s, not the service's. To change that, add --region %s or --init-parameters AWS::Region=%2$s."
                        .formatted(own, declared)));
      }
    } catch (InitException _) {
      // The service's region need not be resolvable.
    }
    return own;
  }

  private List<Node> plugins() {
    try {
      var plugins = config.get("plugins");
      return (plugins.isMap() ? plugins.get("modules") : plugins)
          .list().stream().filter(ServerlessService::isResolvableText).toList();
    } catch (InitException _) {
      return List.of(); // No table depends on the list.
    }
  }

  private static boolean isResolvableText(Node value) {
    try {
      return value.isText();
    } catch (InitException _) {
      return false; // The other plugins still count.
    }
  }

  private void noteIgnored(Node owner, String field, String explanation) {
    if (owner.fields().containsKey(field)) {
      notes.accept(owner.get(field).place().note(field + " is ignored. " + explanation));
    }
  }

  private Node nestedTemplate(Node resource) {
    return Node.absent(resource.place()); // The Serverless Framework uploads no nested templates.
  }

  private static Node template(Node section) {
    var template = merged(section);
    var resources = merged(template.get("Resources"));
    for (var entry : template.get("extensions").fields().entrySet()) {
      var original = resources.get(entry.getKey());
      var extension = entry.getValue();
      if (original.isPresent()) {
        var properties = original.get("Properties").withAll(extension.get("Properties"));
        resources =
            resources.with(
                entry.getKey(), original.withAll(extension).with("Properties", properties));
      }
    }
    return template.with("Resources", resources);
  }

  /** A section can be a list of parts, which usually come from files. */
  private static Node merged(Node section) {
    if (!section.isList()) {
      return section;
    }
    var result = section.newMap();
    for (var part : section.list()) {
      result = merge(result, Node.of(part.place(), part.fields()));
    }
    return result;
  }

  /** Merges maps by name and lists by position. Otherwise, the later value wins. */
  private static Node merge(Node earlier, Node later) {
    if (later.isMap() && earlier.isMap()) {
      var fields = new LinkedHashMap<>(earlier.fields());
      later
          .fields()
          .forEach((key, value) ->
              fields.merge(key, value, (a, b) -> Node.deferred(b.place(), () -> merge(a, b))));
      return Node.of(earlier.place(), fields);
    }
    if (later.isList() && earlier.isList()) {
      var elements = new ArrayList<>(later.list());
      for (int i = 0; i < earlier.list().size(); i++) {
        if (i < elements.size()) {
          elements.set(i, merge(earlier.list().get(i), elements.get(i)));
        } else {
          elements.add(earlier.list().get(i));
        }
      }
      return Node.of(earlier.place(), elements);
    }
    return later.or(earlier);
  }

  /** The section can have any form, but plugins read only a map. */
  private Node custom() {
    return config.get("custom").isMap() ? config.get("custom") : config.newMap();
  }

  /** Returns the settings of serverless-dynamodb or serverless-dynamodb-local. */
  private Node plugin() {
    var custom = custom();
    var settings = custom.get("serverless-dynamodb").or(custom.get("dynamodb"));
    return settings.isMap() ? settings : settings.newMap();
  }

  List<SeedFile> seedFiles() {
    var files = new ArrayList<SeedFile>();
    for (var category : seedCategories()) {
      requireOnly(category, "sources");
      for (var source : category.get("sources").list()) {
        requireOnly(source, "table", "sources", "rawsources");
        var table = source.require("table");
        var reference = table.has("Ref") ? table.get("Ref") : table;
        source
            .get("sources")
            .list()
            .forEach(path -> files.add(seedFile(reference, path, "json", /* optional= */ false)));
        source
            .get("rawsources")
            .list()
            .forEach(path ->
                files.add(seedFile(reference, path, "dynamodb-json", /* optional= */ false)));
      }
    }
    if (plugins().stream().anyMatch(plugin -> plugin.text().matches(SEED_PLUGINS))) {
      unlessInvalid(config, () -> addNamedSeeds(files));
    }
    return files;
  }

  /** Adds the seeds of serverless-dynamodb-seed. */
  private void addNamedSeeds(List<SeedFile> files) {
    String given = Objects.requireNonNullElse(parameters.get(name, "opt:seed"), "true");
    var chosen = List.of(given.strip().split("\\s*,\\s*", -1));
    for (var entry : custom().get("seed").fields().entrySet()) {
      var seed = entry.getValue();
      if (given.equals("true") || chosen.contains(entry.getKey())) {
        unlessInvalid(seed, () -> files.addAll(filesOfNamedSeed(seed)));
      } else if (!given.equals("false")) {
        notes.accept(seed.place().note("The seed " + entry.getKey() + " is not selected."));
      }
    }
  }

  private List<SeedFile> filesOfNamedSeed(Node seed) {
    var table = Node.of(seed.get("table").place(), seed.require("table").text());
    return seed.require("sources").list().stream()
        .map(path -> seedFile(table, path, "json", /* optional= */ true))
        .toList();
  }

  /** A seed of that plugin can be meant for another service's table, so it rejects no service. */
  private void unlessInvalid(Node seed, Runnable step) {
    try {
      step.run();
    } catch (InitException e) {
      notes.accept(seed.place().note("The seed is ignored. " + e.text()));
    }
  }

  private static void requireOnly(Node map, String... known) {
    map.without(known)
        .fields()
        .forEach((field, value) -> {
          throw value.error(
              "Unknown property %s. Expected one of: %s"
                  .formatted(quote(field), String.join(", ", known)));
        });
  }

  /** Chooses as {@code serverless dynamodb seed} does: all categories, unless some are named. */
  private List<Node> seedCategories() {
    String given = parameters.get(name, "opt:seed");
    if ("false".equals(given)
        || !plugin().has("seed")
        || plugin().get("seed").is("true")
        || plugin().get("seed").is("false")) {
      return List.of();
    }
    var all = plugin().get("seed");
    var choice = given == null ? plugin().get("start").get("seed") : Node.of(all.place(), given);
    if (!choice.isText() || choice.text().matches("(?i)true|false|yes|no|on|off|")) {
      return List.copyOf(all.fields().values());
    }
    String[] names = choice.text().strip().split("\\s*,\\s*", -1);
    for (String category : names) {
      if (!all.has(category)) {
        throw choice.error(
            "There is no seed category %s. Expected one of: %s"
                .formatted(quote(category), String.join(", ", all.fields().keySet())));
      }
    }
    all.without(names)
        .fields()
        .forEach((category, value) ->
            notes.accept(
                value.place().note("The seed category " + category + " is not selected.")));
    return Stream.of(names).map(all::get).toList();
  }

  private SeedFile seedFile(Node table, Node path, String format, boolean optional) {
    // The plugin appends the path to the service's directory, even if it starts with a slash.
    var file =
        ProjectFiles.existing(
            directory, Node.of(path.place(), path.text().replaceFirst("^/+", "")));
    if (ProjectFiles.isCode(file)) {
      throw path.error(
          "Stator does not run code. Save the items of %s as JSON, or add --init-parameters opt:seed=false"
              .formatted(path.text()));
    }
    return new SeedFile(name, table, file, format, optional);
  }
}
