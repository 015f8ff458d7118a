package dev.stator.client.data.sql;

import dev.stator.client.CommandFailure;
import dev.stator.client.Guarded;
import dev.stator.client.HostPort;
import dev.stator.client.Terminals;
import dev.stator.client.data.sql.output.OutputFormat;
import dev.stator.client.data.sql.script.ScriptDecoder;
import dev.stator.client.data.sql.script.ScriptException;
import dev.stator.client.support.discovery.EndpointOptions;
import dev.stator.runtime.diagnostics.SystemError;
import java.io.BufferedWriter;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.OutputStreamWriter;
import java.io.PrintWriter;
import java.io.StringReader;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.function.BooleanSupplier;
import org.jline.terminal.Terminal;
import org.jline.terminal.TerminalBuilder;
import org.jline.terminal.spi.SystemStream;
import org.jline.terminal.spi.TerminalProvider;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code stator sql}. */
@Command(
    name = "sql",
    mixinStandardHelpOptions = true,
    sortOptions = false,
    description = {
      "Runs PartiQL statements, interactively or from a script.",
      "Statements come from -e, or else from standard input. Put EXPLAIN before a statement to see whether it is a get, a query or a full scan. SHOW TABLES lists the tables, and DESCRIBE NAME shows the keys and indexes of one."
    },
    footer = {
      "",
      "Exit codes: 0 if all statements succeed; 1 if one fails, the script is malformed or no router responds; 2 for invalid arguments.",
      "",
      "Examples:",
      "  stator sql",
      "  stator sql -e \"SELECT * FROM Music WHERE Artist = 'Hooverphonic'\"",
      "  stator sql --format csv < report.sql > report.csv"
    })
public final class SqlCommand implements Callable<Integer> {
  /** The exit code that a shell reports after SIGPIPE. */
  private static final int EXIT_BROKEN_PIPE = 141;

  @Option(
      names = {"-e", "--execute"},
      paramLabel = "STATEMENTS",
      description = "Run these statements, separated by semicolons, and exit. May be repeated.")
  private List<String> scripts = List.of();

  @Option(
      names = "--format",
      paramLabel = "NAME",
      description =
          "table (default), json (one item per line), dynamodb-json (with types), csv, or raw-csv (no protection against spreadsheet formulas).")
  private @Nullable String formatName;

  @Option(names = "--json", description = "Short for --format json.")
  private boolean json;

  @Option(
      names = "--consistent",
      description = "Use strongly consistent reads (default: eventually consistent).")
  private boolean consistent;

  @Option(
      names = "--continue-on-error",
      description = "Run the remaining statements after one fails.")
  private boolean continueOnError;

  @Option(
      names = "--page-size",
      paramLabel = "ROWS",
      description =
          "On a terminal, pause after this many rows, and read more only on request. 0 never pauses. Default: one screen.")
  private @Nullable Integer pageSize;

  @Option(names = "--no-history", description = "Do not read or write ~/.stator/sql_history.")
  private boolean noHistory;

  @Mixin private final EndpointOptions endpoints = new EndpointOptions();

  private final Streams streams;

  /**
   * The standard streams.
   *
   * @param interactive whether both input and output are a terminal
   */
  record Streams(
      InputStream in,
      OutputStream out,
      OutputStream err,
      BooleanSupplier interactive,
      BooleanSupplier outIsTerminal) {
    /** Bypasses {@code System.out}, which hides write errors such as a full disk. */
    static Streams ofProcess() {
      return new Streams(
          System.in,
          new FileOutputStream(FileDescriptor.out),
          System.err,
          Terminals::isInteractive,
          Streams::standardOutputIsTerminal);
    }

    private static boolean standardOutputIsTerminal() {
      try {
        return TerminalProvider.load(TerminalBuilder.PROP_PROVIDER_FFM)
            .isSystemStream(SystemStream.Output);
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }
  }

  public SqlCommand() {
    this(Streams.ofProcess());
  }

  SqlCommand(Streams streams) {
    this.streams = streams;
  }

  @Override
  public Integer call() {
    return Guarded.run(() -> {
      var format = format();
      if (pageSize != null && pageSize < 0) {
        throw CommandFailure.usage("--page-size is negative.", "Use 0 to turn paging off.");
      }
      var routers = endpoints.routers();
      var client = new SqlClient(routers, consistent);
      client.checkConnection();
      boolean interactive = streams.interactive().getAsBoolean();
      if (scripts.isEmpty() && interactive) {
        runShell(client, format, routers.first());
        return 0;
      }
      var pager = interactive ? Pager.lazy(SqlCommand::openTerminal, pageSize) : Pager.off();
      try {
        return runScripts(client, format, pager);
      } finally {
        pager.closeTerminal();
      }
    });
  }

  private OutputFormat format() {
    var format =
        formatName != null
            ? OutputFormat.parse(formatName)
            : json ? OutputFormat.JSON : OutputFormat.TABLE;
    if (json && format != OutputFormat.JSON) {
      throw CommandFailure.usage(
          "--json conflicts with --format " + format.label() + ".", "Use one of them.");
    }
    return format;
  }

  private static Terminal openTerminal() {
    try {
      return TerminalBuilder.builder().system(true).dumb(true).graphemeCluster(false).build();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private void runShell(SqlClient client, OutputFormat format, HostPort router) throws IOException {
    try (var terminal = openTerminal()) {
      terminal.writer().println("Connected to " + router.url() + ". Type \\help for help.");
      // An undefined home directory is "" or "?", which must not resolve in the working directory.
      Path home =
          Path.of("/")
              .resolve(System.getenv().getOrDefault("HOME", System.getProperty("user.home")));
      new InteractiveShell(terminal, client, format, pageSize)
          .run(noHistory ? null : home.resolve(".stator/sql_history"));
    }
  }

  private int runScripts(SqlClient client, OutputFormat format, Pager pager) {
    var out = new BufferedWriter(new OutputStreamWriter(streams.out(), StandardCharsets.UTF_8));
    var err = new PrintWriter(streams.err(), true, StandardCharsets.UTF_8);
    var runner = new StatementRunner(client, out, err, streams.outIsTerminal(), pager);
    try {
      if (scripts.isEmpty()) {
        return runner.run(new ScriptDecoder(streams.in()), format, continueOnError) ? 0 : 1;
      }
      boolean succeeded = true;
      for (String script : scripts) {
        if (succeeded || continueOnError) {
          succeeded &= runner.run(new StringReader(script), format, continueOnError);
        }
      }
      return succeeded ? 0 : 1;
    } catch (ScriptException e) {
      err.println("stator: " + e.getMessage());
      return 1;
    } catch (IOException e) {
      if (SystemError.BROKEN_PIPE.isCauseOf(e)) {
        return EXIT_BROKEN_PIPE;
      }
      err.println("stator: Input or output failed: " + e.getMessage() + ".");
      return 1;
    }
  }
}
