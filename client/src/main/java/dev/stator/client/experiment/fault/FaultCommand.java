package dev.stator.client.experiment.fault;

import dev.stator.client.Columns;
import dev.stator.client.CommandFailure;
import dev.stator.client.Guarded;
import dev.stator.client.support.discovery.EndpointOptions;
import dev.stator.model.fault.ActiveFault;
import dev.stator.model.fault.ApiFault;
import dev.stator.model.fault.FaultKind;
import dev.stator.proto.fault.ApiFaultCodec;
import dev.stator.proto.json.JsonText;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code stator fault}. */
@Command(
    name = "fault",
    mixinStandardHelpOptions = true,
    description = "Injects throttling, errors and partial results into a server that has --lab.",
    subcommands = {
      FaultCommand.SetFault.class,
      FaultCommand.ListFaults.class,
      FaultCommand.ClearFaults.class
    })
public final class FaultCommand implements Runnable {
  @Spec private CommandSpec spec;

  @Override
  public void run() {
    throw new CommandLine.ParameterException(
        spec.commandLine(), "Missing subcommand: set, list or clear.");
  }

  /** The options and the output that the subcommands share. */
  abstract static class Subcommand implements Callable<Integer> {
    @Spec private CommandSpec spec;
    @Mixin private final EndpointOptions endpoints = new EndpointOptions();

    @Option(names = "--json", description = "Print JSON.")
    private boolean json;

    ApiFaultClient client() {
      return new ApiFaultClient(endpoints.routers());
    }

    int print(List<ActiveFault> faults, String text) {
      var out = spec.commandLine().getOut();
      out.print(json ? JsonText.indented(to -> ApiFaultCodec.write(to, faults)) : text);
      out.flush();
      return 0;
    }
  }

  @Command(
      name = "set",
      mixinStandardHelpOptions = true,
      description = "Sets a fault. It replaces one with the same kind, table, operations and key.",
      footer = {
        "",
        "Kinds:",
        "  throttle      a throttling error, or unprocessed items in a batch",
        "  latency       the request waits for --delay before it runs",
        "  error-before  status 500, and the request has no effect",
        "  error-after   status 500 after the request took effect",
        "  drop-before   the connection closes, and the request has no effect",
        "  drop-after    the connection closes after the request took effect",
        "  unprocessed   unprocessed items in a batch, but never all of them",
        "  short-page    a page ends early",
        "  empty-page    a page has no items, but more may follow",
        "  conflict      an item is locked by another transaction",
        "  index-delay   writes reach global indexes after --delay",
        "",
        "Examples:",
        "  stator fault set throttle --table orders --probability 0.2",
        "  stator fault set error-after --access-key worker1 --count 1",
        "  stator fault set latency --operations Query,Scan --delay 300ms",
        "  stator fault set index-delay --delay 2s --duration 10m"
      })
  static final class SetFault extends Subcommand {
    @Parameters(paramLabel = "KIND", description = "One of the kinds below.")
    private String kind = "";

    @Option(names = "--table", paramLabel = "NAME", description = "Table (default: all tables).")
    private @Nullable String table;

    @Option(
        names = "--operations",
        paramLabel = "NAME[,..]",
        description = "Operations such as PutItem (default: all that the kind applies to).")
    private @Nullable String operations;

    @Option(
        names = "--probability",
        paramLabel = "P",
        description = "Share of the requests or batch items, above 0 and up to 1 (default: 1).")
    private @Nullable String probability;

    @Option(
        names = "--seed",
        paramLabel = "N",
        description = "Selects the affected requests, repeatably (default: 0).")
    private @Nullable String seed;

    @Option(
        names = "--delay",
        paramLabel = "TIME",
        description = "Delay of latency and index-delay, up to 1m.")
    private @Nullable String delay;

    @Option(
        names = "--duration",
        paramLabel = "TIME",
        description = "Time until the fault expires, up to 24h (default: 5m).")
    private @Nullable String duration;

    @Option(
        names = "--access-key",
        paramLabel = "ID",
        description = "Affect only the caller with this access key (default: all callers).")
    private @Nullable String accessKey;

    @Option(
        names = "--count",
        paramLabel = "N",
        description = "End the fault after it has affected N requests (default: no limit).")
    private @Nullable String count;

    @Override
    public Integer call() {
      return Guarded.run(this::set);
    }

    private int set() {
      var given = new HashMap<>(Map.of("kind", kind));
      putIfGiven(given, "table", table);
      putIfGiven(given, "operations", operations);
      putIfGiven(given, "probability", probability);
      putIfGiven(given, "seed", seed);
      putIfGiven(given, "delay", delay);
      putIfGiven(given, "duration", duration);
      putIfGiven(given, "access-key", accessKey);
      putIfGiven(given, "count", count);
      var fault = parsed(() -> ApiFault.parse(given));
      var active = client().set(fault);
      return print(
          List.of(active),
          "Set %s. It expires at %s.%n".formatted(active.fault().describe(), end(active)));
    }
  }

  @Command(
      name = "list",
      mixinStandardHelpOptions = true,
      description = "Lists the active faults.",
      footer = {"", "Example:", "  stator fault list --json"})
  static final class ListFaults extends Subcommand {
    @Override
    public Integer call() {
      return Guarded.run(this::list);
    }

    private int list() {
      var faults = client().list();
      var rows = new ArrayList<>(List.of(List.of("EXPIRES", "SEED", "FAULT")));
      for (var active : faults) {
        var fault = active.fault();
        String left = fault.count() == 0 ? "" : ", " + active.remaining() + " left";
        rows.add(List.of(end(active), String.valueOf(fault.seed()), fault.describe() + left));
      }
      return print(faults, faults.isEmpty() ? "No fault is active.\n" : Columns.align(rows));
    }
  }

  @Command(
      name = "clear",
      mixinStandardHelpOptions = true,
      description = "Clears all faults, or those of a kind, a table or a caller.",
      footer = {
        "",
        "Examples:",
        "  stator fault clear",
        "  stator fault clear throttle --table orders"
      })
  static final class ClearFaults extends Subcommand {
    @Parameters(arity = "0..1", paramLabel = "KIND", description = "Only faults of this kind.")
    private @Nullable String kind;

    @Option(
        names = "--table",
        paramLabel = "NAME",
        description = "Only faults that were set for this table.")
    private @Nullable String table;

    @Option(
        names = "--access-key",
        paramLabel = "ID",
        description = "Only faults that were set for this access key.")
    private @Nullable String accessKey;

    @Override
    public Integer call() {
      return Guarded.run(this::clear);
    }

    private int clear() {
      var only = kind == null ? null : parsed(() -> FaultKind.of(Objects.requireNonNull(kind)));
      var cleared = client().clear(only, table, accessKey);
      var text = new StringBuilder(cleared.isEmpty() ? "No active fault matches.\n" : "");
      cleared.forEach(each -> text.append("Cleared " + each.fault().describe() + ".\n"));
      return print(cleared, text.toString());
    }
  }

  private static void putIfGiven(Map<String, String> fields, String name, @Nullable String value) {
    if (value != null) {
      fields.put(name, value);
    }
  }

  private static <T> T parsed(Supplier<T> parser) {
    try {
      return parser.get();
    } catch (IllegalArgumentException e) {
      throw CommandFailure.usage(String.valueOf(e.getMessage()), "See 'stator fault set --help'.");
    }
  }

  private static String end(ActiveFault fault) {
    return Instant.ofEpochMilli(fault.expiresAtMillis()).truncatedTo(ChronoUnit.SECONDS).toString();
  }
}
