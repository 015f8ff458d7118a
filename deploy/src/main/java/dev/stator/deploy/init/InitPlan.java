package dev.stator.deploy.init;

import dev.stator.client.data.files.ItemFiles;
import dev.stator.deploy.init.definition.Deployment;
import dev.stator.deploy.init.definition.TableSpec;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Predicate;

/** The tables that the files of {@code --init} define, each with its item files. */
public record InitPlan(List<Table> tables) {
  public static final InitPlan EMPTY = new InitPlan(List.of());

  /**
   * @param items in the order in which they are written
   */
  public record Table(TableSpec spec, List<ItemFiles> items) {
    public String name() {
      return spec.name();
    }
  }

  /**
   * Reads the definitions in a directory or file, and assigns the other files to their tables.
   *
   * @throws InitException with the first problem of each file
   */
  public static InitPlan read(Path path, Deployment deployment, Consumer<String> notes) {
    return new PlanReader(path, deployment, notes).read();
  }

  /**
   * Reads every item of the chosen tables, and writes nothing.
   *
   * @throws InitException with the bad rows
   */
  public void checkItems(Predicate<String> chosen, Consumer<String> notes)
      throws InterruptedException {
    var problems = new Problems();
    for (var table : tables) {
      for (var files : chosen.test(table.name()) ? table.items() : List.<ItemFiles>of()) {
        var progress = new ItemProgress("Checking " + files.path(), problems, notes, _ -> {});
        var itemNotes = new ItemNotes(table.spec());
        problems.collect(
            files.path(), () -> files.check(table.spec().schema(), progress, itemNotes::count));
        itemNotes.report(files.path(), progress::note);
      }
    }
    problems.throwIfAny();
  }
}
