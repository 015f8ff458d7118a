package dev.stator.client.experiment.workload.command;

import com.fasterxml.jackson.databind.JsonNode;
import dev.stator.client.CommandFailure;
import dev.stator.client.Guarded;
import dev.stator.client.TerminalText;
import dev.stator.client.experiment.tables.InitReader;
import dev.stator.client.experiment.workload.WorkloadFile;
import dev.stator.client.experiment.yaml.YamlSource;
import dev.stator.client.support.discovery.EndpointOptions;
import dev.stator.client.support.discovery.Routers;
import dev.stator.client.support.table.TableClient;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.Callable;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code stator workload new}. */
@Command(
    name = "new",
    mixinStandardHelpOptions = true,
    description = {
      "Writes a starter workload for existing tables, and saves their definitions next to it.",
      "It reads up to 200 items of each table to learn the forms of their keys."
    },
    footer = {
      "",
      "Examples:",
      "  stator workload new shop.yaml --table Shop --endpoint 127.0.0.1:8000",
      "  stator workload new shop.yaml --init cdk.out"
    })
final class NewCommand implements Callable<Integer> {
  private static final int SEGMENTS = 4;
  private static final int SAMPLES_PER_SEGMENT = 50;
  private static final int TABLES_MAX = 5;
  private static final Duration TIMEOUT = Duration.ofSeconds(15);

  @Parameters(paramLabel = "FILE", description = "The workload file to write. It must not exist.")
  private Path file = Path.of("");

  @Option(
      names = "--table",
      split = ",",
      paramLabel = "NAME",
      description = "Tables to include, at most 5 (default: all).")
  private List<String> names = List.of();

  @Option(
      names = "--init",
      paramLabel = "PATH",
      description = "Take the tables from a path of 'stator local --init', not from a server.")
  private @Nullable Path init;

  @Mixin private final EndpointOptions endpoint = new EndpointOptions();

  @Override
  public Integer call() {
    return Guarded.run(() -> {
      requireAbsent(file);
      if (init == null) {
        fromServer(endpoint.routers());
      } else {
        fromFiles(init);
      }
      System.out.println(
          TerminalText.escape(
              "Wrote " + file + ". Edit it, and then run: stator workload run " + file));
      return 0;
    });
  }

  private void fromFiles(Path path) throws InterruptedException {
    if (endpoint.isGiven()) {
      throw CommandFailure.usage("--init cannot be used with --endpoint.", "Choose one of them.");
    }
    var source = new InitReader.Source(path, WorkloadFile.DEFAULT_REGION, Map.of());
    var schemas = InitReader.of(source, System.err::println).schemas();
    var tables = new ArrayList<StarterFile.Table>();
    for (String name : chosen(schemas::keySet)) {
      var schema = schemas.get(name);
      if (schema == null) {
        throw CommandFailure.usage(
            path + " does not define the table " + name + ".", "Correct --table.");
      }
      tables.add(new StarterFile.Table(schema, List.of()));
    }
    Path relative =
        YamlSource.directoryOf(file).normalize().relativize(path.toAbsolutePath().normalize());
    write(
        file, StarterFile.text(tables, relative.toString().isEmpty() ? "." : relative.toString()));
  }

  private void fromServer(Routers routers) {
    String definitionsName = YamlSource.baseName(file) + "-tables.json";
    Path definitionsFile = file.resolveSibling(definitionsName);
    requireAbsent(definitionsFile);
    var definitions = new StringBuilder();
    var tables = new ArrayList<StarterFile.Table>();
    for (String name : chosen(() -> listTables(routers))) {
      var client = new TableClient(routers, name);
      var description = client.describe();
      if (description == null) {
        throw client.missing("Correct --table.");
      }
      definitions
          .append(client.require("DescribeTable", client.request().toString()).toPrettyString())
          .append('\n');
      tables.add(new StarterFile.Table(description.schema(), samples(client)));
    }
    write(definitionsFile, definitions.toString());
    write(file, StarterFile.text(tables, definitionsName));
  }

  private Set<String> chosen(Supplier<Collection<String>> all) {
    var chosen = new TreeSet<>(names.isEmpty() ? all.get() : names);
    if (chosen.isEmpty() || chosen.size() > TABLES_MAX) {
      throw CommandFailure.usage(
          chosen.isEmpty()
              ? "There are no tables."
              : "There are more than " + TABLES_MAX + " tables.",
          chosen.isEmpty()
              ? "Create one, or name its definition with --init."
              : "Choose some with --table.");
    }
    return chosen;
  }

  private static List<String> listTables(Routers routers) {
    var page =
        routers.client(TIMEOUT, TIMEOUT).call("ListTables", "{}").require("ListTables").json();
    return page.path("TableNames").valueStream().map(JsonNode::asText).toList();
  }

  /** Reads from several segments, so that one large item collection cannot fill the sample. */
  private static List<JsonNode> samples(TableClient client) {
    var items = new ArrayList<JsonNode>();
    for (int segment = 0; segment < SEGMENTS; segment++) {
      var scan =
          client
              .request()
              .put("Limit", SAMPLES_PER_SEGMENT)
              .put("Segment", segment)
              .put("TotalSegments", SEGMENTS);
      client.require("Scan", scan.toString()).path("Items").forEach(items::add);
    }
    return items;
  }

  private static void requireAbsent(Path path) {
    if (Files.exists(path)) {
      throw CommandFailure.usage(path + " already exists.", "Choose another name, or remove it.");
    }
  }

  private static void write(Path path, String text) {
    try {
      Files.writeString(path, text, StandardOpenOption.CREATE_NEW);
    } catch (IOException e) {
      throw new CommandFailure(
          "Cannot write " + path + ".", "Choose a new file in an existing, writable directory.");
    }
  }
}
