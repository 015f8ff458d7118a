package dev.stator.client.experiment.workload.command;

import dev.stator.client.Guarded;
import dev.stator.client.TerminalText;
import dev.stator.client.experiment.tables.InitReader;
import dev.stator.client.experiment.workload.Requests;
import dev.stator.client.experiment.workload.WorkloadFile;
import dev.stator.client.experiment.workload.WorkloadPlan;
import dev.stator.client.experiment.workload.value.DrawContext;
import dev.stator.client.experiment.workload.value.Share;
import dev.stator.model.settings.Quantity;
import dev.stator.runtime.text.Figures;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.regex.Pattern;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** {@code stator workload validate}. */
@Command(
    name = "validate",
    mixinStandardHelpOptions = true,
    description = {
      "Checks a workload file, and prints each pattern's peak rate and a sample request.",
      "It starts nothing. Expressions are checked by the server, before the load of 'run'."
    },
    footer = {
      "",
      "Exit codes: 0 if the file is valid; 2 if it has a mistake.",
      "",
      "Example:",
      "  stator workload validate shop.yaml"
    })
final class ValidateCommand implements Callable<Integer> {
  private static final Pattern LONG_TEXT = Pattern.compile("([a-z]{8})[a-z]{60,}+");

  @Parameters(paramLabel = "FILE", description = "The workload, in YAML.")
  private Path file = Path.of("");

  @Override
  public Integer call() {
    return Guarded.run(() -> {
      var plan = WorkloadFile.read(file, WorkloadFile.DEFAULT_REGION);
      plan.notes().forEach(System.err::println);
      var schemas = InitReader.of(plan.tables(), System.err::println).schemas();
      var requests = plan.requests(schemas);
      requests
          .tables()
          .forEach((table, place) -> {
            if (!schemas.containsKey(table)) {
              System.err.println(
                  "%s:%d: note: 'tables' does not define %s, so it must exist where the workload runs."
                      .formatted(file, place.line(), table));
            }
          });
      print(plan, requests);
      return 0;
    });
  }

  private static void print(WorkloadPlan plan, Requests requests) {
    System.out.println(
        TerminalText.escape(
            "%s is valid. It loads %s, and runs for %s at scale %d."
                .formatted(
                    plan.name(),
                    Figures.count(
                        requests.data().stream().mapToLong(Requests.Data::items).sum(), "item"),
                    Quantity.formatMillis(plan.stages().duration().toMillis()),
                    plan.scale())));
    var context = new DrawContext(plan.seed(), Share.WHOLE, requests.loaded());
    double weights = requests.patterns().stream().mapToDouble(Requests.AccessPattern::weight).sum();
    for (var pattern : requests.patterns()) {
      var sample = pattern.request().sample(context);
      sample.remove(List.of("ReturnConsumedCapacity", "ClientRequestToken"));
      String json =
          LONG_TEXT
              .matcher(sample.toString())
              .replaceAll(text -> "$1... (" + text.group().length() + " bytes)");
      System.out.printf(
          "%n%s: %s, up to %s/s%n  %s%n",
          TerminalText.escape(pattern.name()),
          pattern.request().op().operation(),
          Figures.rate(plan.stages().peakRate() * pattern.weight() / weights),
          TerminalText.escape(json));
    }
  }
}
