package dev.stator.client.data.sql;

import dev.stator.client.CommandFailure;
import dev.stator.client.TerminalText;
import dev.stator.client.data.sql.output.OutputFormat;
import dev.stator.client.data.sql.script.Statement;
import dev.stator.client.data.sql.script.StatementReader;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.Reader;
import java.io.Writer;
import java.util.function.BooleanSupplier;

/** Runs statements and prints their results and errors. */
final class StatementRunner {
  private static final String UNKNOWN_OUTCOME = "The write may or may not have been applied.";

  private final SqlClient client;
  private final Writer out;
  private final PrintWriter err;
  private final BooleanSupplier outputIsTerminal;
  private final Pager pager;

  StatementRunner(
      SqlClient client,
      Writer out,
      PrintWriter err,
      BooleanSupplier outputIsTerminal,
      Pager pager) {
    this.client = client;
    this.out = out;
    this.err = err;
    this.outputIsTerminal = outputIsTerminal;
    this.pager = pager;
  }

  /**
   * Runs a script, and returns whether all its statements succeeded.
   *
   * @throws CommandFailure if no router responds, even with {@code continueOnError}
   */
  boolean run(Reader script, OutputFormat format, boolean continueOnError) throws IOException {
    var statements = new StatementReader(script);
    boolean succeeded = true;
    for (var statement = statements.next(); statement != null; statement = statements.next()) {
      succeeded &= execute(statement, format);
      if (!succeeded && !continueOnError) {
        break;
      }
    }
    return succeeded;
  }

  private boolean execute(Statement statement, OutputFormat format) throws IOException {
    var result = new PagedResult(client, statement, pager, out);
    return switch (firstResponse(statement, result.limit())) {
      case SqlClient.Rejected rejected -> {
        printError(statement, rejected);
        Hints.forError(statement, rejected.code(), client::tableNames).ifPresent(this::printHint);
        yield false;
      }
      case SqlClient.Page page when page.items().isEmpty() && !statement.isReadOnly() -> {
        out.write(format == OutputFormat.TABLE ? "OK\n" : "");
        out.flush();
        yield true;
      }
      case SqlClient.Page page -> print(statement, result, page, format);
    };
  }

  private SqlClient.Response firstResponse(Statement statement, int limit) {
    try {
      return SchemaStatements.run(statement, client)
          .orElseGet(() -> client.execute(statement, null, limit));
    } catch (CommandFailure e) {
      warnIfWrite(statement);
      throw e;
    }
  }

  private boolean print(
      Statement statement, PagedResult result, SqlClient.Page first, OutputFormat format)
      throws IOException {
    try (var printer =
        format.printer(out, () -> ColumnOrder.of(statement, client::keyNames), outputIsTerminal)) {
      var error = result.print(first, printer);
      out.flush();
      if (error != null) {
        printError(statement, error);
      } else if (result.rowsShown() == 0) {
        Hints.forEmptyResult(statement)
            .filter(_ -> outputIsTerminal.getAsBoolean())
            .ifPresent(this::printHint);
      }
      return error == null;
    }
  }

  private void printError(Statement statement, SqlClient.Rejected rejected) {
    err.println(
        "stator: "
            + String.join("\n", ErrorText.of(statement, rejected.code(), rejected.message())));
    if (rejected.serverError()) {
      warnIfWrite(statement);
    }
    err.flush();
  }

  private void printHint(String hint) {
    err.println("Hint: " + TerminalText.escape(hint));
    err.flush();
  }

  private void warnIfWrite(Statement statement) {
    if (!statement.isReadOnly()) {
      err.println("stator: line " + statement.line() + ": " + UNKNOWN_OUTCOME);
      err.flush();
    }
  }
}
