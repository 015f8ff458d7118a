package dev.stator.client.experiment.fault;

import dev.stator.client.CommandFailure;
import dev.stator.client.Guarded;
import dev.stator.client.TerminalText;
import dev.stator.client.support.discovery.EndpointOptions;
import dev.stator.proto.json.JsonText;
import dev.stator.runtime.text.Figures;
import java.time.Duration;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** {@code stator expire}. */
@Command(
    name = "expire",
    mixinStandardHelpOptions = true,
    description = "Deletes the expired items of a server that has --strict.",
    footer = {"", "Examples:", "  stator expire", "  stator expire --table Sessions"})
public final class ExpireCommand implements Callable<Integer> {
  private static final Duration ATTEMPT_TIMEOUT = Duration.ofMinutes(10);

  @Spec private CommandSpec spec;
  @Mixin private final EndpointOptions endpoints = new EndpointOptions();

  @Option(names = "--table", paramLabel = "NAME", description = "Only items of this table.")
  private @Nullable String table;

  @Option(names = "--json", description = "Print JSON.")
  private boolean json;

  @Override
  public Integer call() {
    return Guarded.run(this::expire);
  }

  private int expire() {
    String request =
        JsonText.object(out -> {
          if (table != null) {
            out.writeStringField("TableName", table);
          }
        });
    var reply =
        endpoints
            .routers()
            .client(ATTEMPT_TIMEOUT, Duration.ZERO)
            .callTarget("Stator.DeleteExpiredItems", request);
    if (!reply.ok()) {
      throw new CommandFailure(
          "DeleteExpiredItems failed with %s: %s"
              .formatted(reply.errorCode(), TerminalText.escape(reply.errorMessage())),
          "Check the table's name, and that the server runs with --strict.");
    }
    long deleted = reply.json().path("DeletedCount").asLong();
    var out = spec.commandLine().getOut();
    out.println(json ? reply.body() : "Deleted " + Figures.count(deleted, "expired item") + ".");
    out.flush();
    return 0;
  }
}
