package dev.stator.deploy.init;

import static dev.stator.archive.text.ItemBuilder.quote;

import dev.stator.archive.text.GroupedNotices;
import dev.stator.client.CommandFailure;
import dev.stator.client.TerminalText;
import dev.stator.client.data.files.ItemFiles;
import dev.stator.deploy.init.definition.Definitions;
import dev.stator.deploy.init.definition.Deployment;
import dev.stator.deploy.init.definition.TableSpec;
import dev.stator.deploy.init.document.InitException;
import dev.stator.deploy.init.document.JsonDocument;
import dev.stator.deploy.init.document.Place;
import dev.stator.deploy.init.document.YamlDocument;
import dev.stator.deploy.init.project.Projects;
import dev.stator.deploy.init.project.SeedFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Reads the definitions of a directory, and then finds the table of each other file. */
final class PlanReader {
  private static final int DEPTH_MAX = 20;
  private static final Pattern IGNORED =
      Pattern.compile(
          "(?i)\\..*|readme(\\.txt)?|.*\\.md|~\\$.*|thumbs\\.db|desktop\\.ini|__MACOSX");
  private static final Pattern YAML = Pattern.compile("(?i).*\\.ya?ml");
  private static final Pattern FORMAT_EXTENSIONS =
      Pattern.compile("(?i)(?<=.)(?:\\.(?:json|jsonl|ndjson|csv|tsv|txt|ion|gz|zstd?))++$");
  private static final String CONDITION_FALSE = "Skipped, because its table's Condition is false.";

  private final Path root;
  private final Consumer<String> notes;
  private final Definitions definitions;
  private final Projects projects;
  private final List<SeedFile> seeds = new ArrayList<>();
  private final Problems problems = new Problems();

  /** The files without definitions, and the directories of exports, which have no outline. */
  private final Map<Path, @Nullable FileOutline> others = new LinkedHashMap<>();

  private final Map<String, List<ItemFiles>> items = new HashMap<>();

  PlanReader(Path root, Deployment deployment, Consumer<String> notes) {
    this.root = root;
    this.notes = notes;
    this.definitions = new Definitions(deployment, notes);
    this.projects = new Projects(deployment, definitions, seeds::add, notes);
  }

  InitPlan read() {
    visit(root, 0);
    definitions.resolve((file, step) -> problems.collect(file, step::run));
    problems.throwIfAny(); // The item files of a rejected table would only add confusing errors.
    seeds.forEach(seed -> problems.collect(seed.file(), () -> assignSeed(seed)));
    others.forEach((path, outline) -> problems.collect(path, () -> assign(path, outline)));
    definitions.parameters().unused().forEach(this::reportUnused);
    problems.throwIfAny();
    if (definitions.tables().isEmpty()) {
      notes.accept(root + " defines no tables.");
    }
    return new InitPlan(
        definitions.tables().stream()
            .map(table -> new InitPlan.Table(table, items.getOrDefault(table.name(), List.of())))
            .toList());
  }

  private void reportUnused(String name) {
    if (definitions.parameters().isDeclared(name)) {
      notes.accept("--init-parameters: note: " + quote(name) + " affects no table.");
    } else {
      var tables = definitions.tables().stream().map(table -> table.aliases().getFirst()).toList();
      problems.add(
          "--init-parameters: No template has a parameter or resource %s, and no table uses it. Name a parameter, a variable such as opt:stage, or a table%s."
              .formatted(quote(name), tables.isEmpty() ? "" : ": " + GroupedNotices.list(tables)));
    }
  }

  private void visit(Path path, int depth) {
    if (depth > 0 && BackupFiles.isOne(path)) {
      notes.accept(
          TerminalText.escape(path + ": note: Skipped as a backup copy. To load it, rename it."));
      return;
    }
    if (depth > 0 && BackupFiles.mayBeOne(path)) {
      notes.accept(
          TerminalText.escape(
              path
                  + ": note: Loaded, although its name suggests a copy. If it is one, remove it."));
    }
    problems.collect(
        path,
        () -> {
          var attributes = Files.readAttributes(path, BasicFileAttributes.class);
          if (attributes.isRegularFile()) {
            readFile(path);
          } else if (!attributes.isDirectory()) {
            throw new InitException(path + ": It is neither a regular file nor a directory.");
          } else if (depth == DEPTH_MAX) {
            throw new InitException(path + ": The directories are nested too deeply.");
          } else if (isExport(path)) {
            others.put(path, null);
          } else if (!projects.addDirectory(path)) {
            entriesOf(path).forEach(entry -> visit(entry, depth + 1));
          }
        });
  }

  private static boolean isExport(Path directory) {
    return Files.exists(directory.resolve("manifest-files.json"))
        || Files.exists(directory.resolve("_started"));
  }

  private static List<Path> entriesOf(Path directory) throws IOException {
    try (var entries = Files.list(directory)) {
      return entries.filter(entry -> !IGNORED.matcher(name(entry)).matches()).sorted().toList();
    }
  }

  private static String name(Path path) {
    return String.valueOf(path.getFileName());
  }

  private void readFile(Path file) throws IOException {
    if (OptionsFile.isOne(file)) {
      OptionsFile.requireSubject(file);
      return;
    }
    if (projects.addFile(file)) {
      return;
    }
    String label = label(file);
    var outline = FileOutline.of(file);
    if (YAML.matcher(name(file)).matches()
        || (name(file).endsWith(".template") && !outline.definesTables())) {
      var documents = YamlDocument.read(file);
      if (documents.isEmpty()) {
        throw new Place(file, 1).error("The file is empty");
      }
      for (var document : documents) {
        if (!projects.addDocument(document)) {
          definitions.add(label, document);
        }
      }
    } else if (outline.isTerraform()) {
      definitions.addTerraform(label, file);
    } else if (outline.isWorkbenchModel()) {
      for (var document : JsonDocument.read(file, Set.of("TableData", "TableFacets"))) {
        definitions.add(label, document);
        for (var table : document.get("DataModel").list()) {
          seeds.add(
              new SeedFile(
                  label, table.get("TableName"), file, /* format= */ null, /* optional= */ false));
        }
      }
    } else if (outline.definesTables()) {
      JsonDocument.read(file, Set.of()).forEach(document -> definitions.add(label, document));
    } else {
      others.put(file, outline);
    }
  }

  /** Names a file's stack: both orders.yaml and orders/template.yaml are "orders". */
  private String label(Path file) {
    String path = file.equals(root) ? name(file) : root.relativize(file).toString();
    return path.replaceFirst("([./]template)?\\.\\w+$", "");
  }

  private void assignSeed(SeedFile seed) throws IOException {
    String name = seed.table().text();
    var own = table(seed.stack() + "/" + name);
    var table = own != null ? own : table(name);
    String format = seed.format();
    if (table == null && definitions.isOmitted(name)) {
      notes.accept(seed.table().place().note(CONDITION_FALSE));
    } else if (table == null && seed.optional()) {
      notes.accept(
          seed.table().place().note("Skipped, because no file defines " + quote(name) + "."));
    } else if (table == null) {
      throw seed.table().error("No file defines the table " + quote(name) + ". " + knownTables());
    } else if (format == null) {
      add(table, new ItemFiles(seed.file(), List.of(), name));
    } else {
      var options = new ArrayList<>(OptionsFile.read(seed.file()));
      if (options.stream().noneMatch(option -> option.startsWith("--format"))) {
        options.add("--format=" + format);
      }
      add(table, new ItemFiles(seed.file(), options, /* sourceTable= */ null));
    }
    others.remove(seed.file());
  }

  private void add(TableSpec table, ItemFiles files) {
    items.computeIfAbsent(table.name(), _ -> new ArrayList<>()).add(files);
  }

  private void assign(Path path, @Nullable FileOutline outline) throws IOException {
    var options = OptionsFile.read(path);
    ItemFiles whole;
    try {
      whole = new ItemFiles(path, options, /* sourceTable= */ null);
    } catch (CommandFailure e) {
      throw new InitException(OptionsFile.of(path) + ": " + e.getMessage());
    }
    var names = candidateNames(path, /* withPrefixes= */ !isKnown(stem(path)));
    var owner =
        Stream.concat(names.stream().map(this::tableByName), names.stream().map(this::table))
            .filter(Objects::nonNull)
            .findFirst()
            .orElse(null);
    if (outline != null && !whole.hasSourceTable() && isDividedByTable(outline, owner)) {
      outline.arrays().forEach((name, place) -> assignArray(name, place, options));
    } else if (owner != null) {
      add(owner, whole);
      noteIfOnlyPrefix(path, owner);
    } else if (names.stream().anyMatch(definitions::isOmitted)) {
      notes.accept(new Place(path, 1).note(CONDITION_FALSE));
    } else if (outline != null && outline.syntaxError() != null) {
      throw outline.syntaxError();
    } else {
      throw new InitException(
          "%s: The file defines no table, and is not named after one. %s If the directory is a project, give --init its template."
              .formatted(path, knownTables()));
    }
  }

  private void noteIfOnlyPrefix(Path path, TableSpec owner) {
    if (candidateNames(path, /* withPrefixes= */ false).stream()
        .noneMatch(name -> isNameOf(owner, name))) {
      notes.accept(
          TerminalText.escape(
              "%s: note: Loaded into %s, although its name only begins with the table's. If that is right, move it into a directory %2$s."
                  .formatted(path, owner.name())));
    }
  }

  /** Whether a table has this name, even one that is renamed or not created. */
  private boolean isKnown(String name) {
    return definitions.isOmitted(name)
        || definitions.tables().stream().anyMatch(table -> isNameOf(table, name));
  }

  private static boolean isNameOf(TableSpec table, String name) {
    return name.equalsIgnoreCase(table.name())
        || table.aliases().stream().anyMatch(name::equalsIgnoreCase);
  }

  /** Whether the arrays of a file are the rows of the tables whose names they have. */
  private boolean isDividedByTable(FileOutline outline, @Nullable TableSpec owner) {
    var names = outline.arrays().keySet();
    boolean scanOutput = owner != null && names.equals(Set.of("Items"));
    return outline.hasOnlyArrays()
        && !scanOutput
        && names.stream()
            .anyMatch(name -> {
              var table = owner != null && names.size() == 1 ? tableByName(name) : table(name);
              return table != null
                  ? names.size() > 1 || !table.equals(owner)
                  : definitions.isOmitted(name);
            });
  }

  private void assignArray(String name, Place place, List<String> options) {
    var table = table(name);
    if (table != null) {
      add(table, new ItemFiles(place.file(), options, name));
    } else if (definitions.isOmitted(name)) {
      notes.accept(place.note(CONDITION_FALSE));
    } else {
      throw place.error("No file defines the table " + quote(name) + ". " + knownTables());
    }
  }

  private String knownTables() {
    var names = definitions.tables().stream().map(TableSpec::name).toList();
    return names.isEmpty()
        ? "Add the table's definition."
        : "The tables are " + GroupedNotices.list(names) + ".";
  }

  /** Returns the file's name without the extensions of formats and compressions. */
  private static String stem(Path path) {
    return FORMAT_EXTENSIONS.matcher(name(path)).replaceFirst("");
  }

  /**
   * Returns the file's name with ever fewer extensions, and then its directories, inner first.
   *
   * @param withPrefixes whether to include names that are shorter than the {@link #stem}
   */
  private List<String> candidateNames(Path path, boolean withPrefixes) {
    var names = new ArrayList<String>();
    String name = name(path);
    int stemLength = stem(path).length();
    int shortest = withPrefixes ? 1 : stemLength;
    for (int end = name.length(); end >= shortest; end = name.lastIndexOf('.', end - 1)) {
      if (end < name.length() || Files.isDirectory(path) || end == stemLength) {
        names.add(name.substring(0, end));
      }
    }
    for (var parent = path.getParent();
        parent != null && parent.startsWith(root) && !parent.equals(root);
        parent = parent.getParent()) {
      names.add(name(parent));
    }
    return names;
  }

  private @Nullable TableSpec table(String reference) {
    var named = tableByName(reference);
    return named != null
        ? named
        : firstMatch(
            reference,
            List.of(
                table -> table.aliases().contains(reference),
                table ->
                    table.aliases().stream().anyMatch(withoutArn(reference)::equalsIgnoreCase)));
  }

  /** Finds a table by its name or ARN, then by its logical ID, and then in any letter case. */
  private @Nullable TableSpec tableByName(String reference) {
    String name = withoutArn(reference);
    return firstMatch(
        name,
        List.of(
            table -> name.equals(table.name()),
            table -> name.equals(table.logicalId()),
            table -> name.equalsIgnoreCase(table.name()),
            table -> name.equalsIgnoreCase(table.logicalId())));
  }

  private static String withoutArn(String reference) {
    return reference.replaceFirst("^arn:[^/]*:table/", "");
  }

  private @Nullable TableSpec firstMatch(String name, List<Predicate<TableSpec>> matchers) {
    for (var matcher : matchers) {
      var found = definitions.tables().stream().filter(matcher).toList();
      if (found.size() > 1) {
        throw found
            .get(1)
            .place()
            .error(
                "The items for %s can be meant for this table or for the one at %s. Use the table's exact name"
                    .formatted(quote(name), found.getFirst().place()));
      }
      if (found.size() == 1) {
        return found.getFirst();
      }
    }
    return null;
  }
}
