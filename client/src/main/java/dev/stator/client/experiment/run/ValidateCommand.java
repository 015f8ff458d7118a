package dev.stator.client.experiment.run;

import dev.stator.client.Columns;
import dev.stator.client.Guarded;
import dev.stator.client.TerminalText;
import dev.stator.client.experiment.plan.ExperimentFile;
import dev.stator.client.experiment.plan.Step;
import dev.stator.model.settings.Quantity;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** {@code stator experiment validate}. */
@Command(
    name = "validate",
    mixinStandardHelpOptions = true,
    description = "Checks an experiment file and prints its steps, without starting anything.",
    footer = {
      "",
      "Exit codes: 0 if the file is valid; 2 if it has a mistake.",
      "",
      "Example:",
      "  stator experiment validate leader-failover.yaml"
    })
final class ValidateCommand implements Callable<Integer> {
  @Parameters(paramLabel = "FILE", description = "The experiment, in YAML.")
  private Path file = Path.of("");

  @Override
  public Integer call() {
    return Guarded.run(() -> {
      var experiment = ExperimentFile.read(file);
      ExperimentRun.readTables(experiment, System.err::println);
      System.out.println(TerminalText.escape(experiment.name()) + " is valid.");
      Columns.table("r", experiment.timeline().stream().map(ValidateCommand::row).toList())
          .forEach(System.out::println);
      return 0;
    });
  }

  private static List<String> row(Step step) {
    var duration = step.duration();
    return List.of(
        Quantity.formatMillis(step.at().toMillis()),
        step.region(),
        step.action().text()
            + (duration == null ? "" : " for " + Quantity.formatMillis(duration.toMillis())));
  }
}
