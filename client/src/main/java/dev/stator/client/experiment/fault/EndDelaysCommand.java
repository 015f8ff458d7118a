package dev.stator.client.experiment.fault;

import dev.stator.client.CommandFailure;
import dev.stator.client.Guarded;
import dev.stator.client.TerminalText;
import dev.stator.client.support.discovery.EndpointOptions;
import dev.stator.client.support.discovery.Routers;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

/** {@code stator end-delays}. */
@Command(
    name = "end-delays",
    mixinStandardHelpOptions = true,
    description = {
      "Ends the current delays of a server that has --strict.",
      "Earlier writes, table changes and item counts become visible."
    },
    footer = {
      "",
      "Examples:",
      "  stator end-delays",
      "  STATOR_NAMESPACE=pytest stator end-delays"
    })
public final class EndDelaysCommand implements Callable<Integer> {
  private static final Duration ATTEMPT_TIMEOUT = Duration.ofMinutes(1);

  @Spec private CommandSpec spec;
  @Mixin private final EndpointOptions endpoints = new EndpointOptions();

  @Override
  public Integer call() {
    return Guarded.run(this::endDelays);
  }

  /** Calls every router, because each has its own delays. */
  private int endDelays() {
    var routers = endpoints.routers();
    for (var endpoint : routers.endpoints()) {
      var reply =
          new Routers(List.of(endpoint), routers.security())
              .client(ATTEMPT_TIMEOUT, Duration.ZERO)
              .callTarget("Stator.EndDelays", "{}");
      if (!reply.ok()) {
        throw new CommandFailure(
            "EndDelays failed with %s: %s"
                .formatted(reply.errorCode(), TerminalText.escape(reply.errorMessage())),
            "Check that the server is of version 0.5.0 or later, and that you may use its lab.");
      }
    }
    var out = spec.commandLine().getOut();
    out.println("Ended the delays.");
    out.flush();
    return 0;
  }
}
