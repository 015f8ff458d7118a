package dev.stator.client.operate.top;

import dev.stator.client.CommandFailure;
import dev.stator.client.Guarded;
import dev.stator.client.TableArgument;
import dev.stator.client.Terminals;
import dev.stator.client.operate.admin.ClusterAddress;
import java.time.Duration;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code stator top}. */
@Command(
    name = "top",
    mixinStandardHelpOptions = true,
    sortOptions = false,
    description = {
      "Shows the live load of partitions, tables, nodes and keys, and why tables are throttled.",
      "In a terminal, s changes the sort order and q quits. Otherwise each refresh is appended as plain text."
    },
    footer = {
      "",
      "RCU and WCU are read and write capacity units. Sorting by load uses RCU plus 3 times WCU.",
      "PARTITION LIMIT is a key's share of a DynamoDB partition's 3,000 RCU or 1,000 WCU, multiplied by the cluster setting capacity.scale.",
      "APPLY is the share of time that the partition's apply thread is busy.",
      "The section THROTTLED BY covers the last 10 seconds. The other sections count only throttling by capacity limits.",
      "Key rates are estimated from samples.",
      "",
      "Examples:",
      "  stator top",
      "  stator top --table Music --sort throttled",
      "  stator top --once --json"
    })
public final class TopCommand implements Callable<Integer> {
  private static final int PLAIN_ROWS = 20;

  @Option(
      names = "--table",
      paramLabel = "TABLE",
      description = "Show only the load of this table and its indexes. " + TableArgument.HELP)
  private @Nullable String table;

  @Option(
      names = "--sort",
      paramLabel = "COLUMN",
      description = "Sort by load, reads, writes, throttled, size or apply (default: load).")
  private String sort = "load";

  @Option(
      names = "--limit",
      paramLabel = "N",
      description =
          "Rows per section (default: what fits the screen, 20 in plain text, all in JSON).")
  private @Nullable Integer limit;

  @Option(
      names = "--interval",
      paramLabel = "SECONDS",
      description = "Time between refreshes (default: 2).")
  private double intervalSeconds = 2;

  @Option(names = "--once", description = "Print one snapshot and exit.")
  private boolean once;

  @Option(names = "--json", description = "Print JSON. Without --once, each refresh is one line.")
  private boolean json;

  @Mixin private ClusterAddress cluster;

  @Override
  public Integer call() {
    return Guarded.run(this::top);
  }

  private int top() throws Exception {
    var order = SortOrder.parse(sort);
    if (!(intervalSeconds >= 0.1 && intervalSeconds <= 86_400)) {
      throw CommandFailure.usage(
          "--interval must be between 0.1 and 86400 seconds.", "See: stator top --help");
    }
    if (limit != null && limit < 1) {
      throw CommandFailure.usage("--limit must be at least 1.", "See: stator top --help");
    }
    try (var admin = cluster.connect()) {
      Integer tableId =
          table == null ? null : TableArgument.find(admin.image(), table).schema().tableId();
      var source = new TopSource(admin, tableId);
      var first = source.get();
      var loop = new RefreshLoop(source, Duration.ofMillis(Math.round(intervalSeconds * 1_000)));
      if (once || json || !isTerminal()) {
        loop.run(first, new PlainOutput(order));
      } else {
        new TopScreen(first, rowsMax(Integer.MAX_VALUE)).run(loop, order);
      }
      return 0;
    }
  }

  private int rowsMax(int byDefault) {
    return limit == null ? byDefault : limit;
  }

  private static boolean isTerminal() {
    return Terminals.isInteractive()
        && !System.getenv().getOrDefault("TERM", "dumb").equals("dumb");
  }

  /** Appends each snapshot to standard output, until the reader closes it. */
  private final class PlainOutput implements RefreshLoop.Output {
    private final SortOrder order;

    PlainOutput(SortOrder order) {
      this.order = order;
    }

    @Override
    public boolean show(TopSnapshot snapshot) {
      System.out.println(
          json
              ? HeatJson.top(snapshot.sorted(order), rowsMax(Integer.MAX_VALUE), once)
              : String.join("\n", TopText.lines(snapshot, order, rowsMax(PLAIN_ROWS)))
                  + (once ? "" : "\n"));
      return !System.out.checkError() && !once;
    }

    @Override
    public void warn(String message) {
      System.err.println("stator: warning: " + message);
    }
  }
}
