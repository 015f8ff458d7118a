package dev.stator.deploy;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import picocli.CommandLine.Help;
import picocli.CommandLine.Help.Column;
import picocli.CommandLine.Help.TextTable;

/** Renders the command list of {@code stator --help}, grouped by task. */
final class CommandGroups {
  private record Group(String heading, List<String> commands) {
    Group(String heading, String... commands) {
      this(heading, List.of(commands));
    }
  }

  private static final List<Group> GROUPS =
      List.of(
          new Group("Develop", "local", "sql", "load", "fault", "expire", "end-delays"),
          new Group("Move data", "import", "export", "migrate", "stream", "trigger"),
          new Group(
              "Deploy", "init", "server", "control-plane", "storage-node", "router", "kubernetes"),
          new Group("Administer", "cluster", "upgrade", "region", "cache", "keys"),
          new Group("Back up and restore", "backup", "metadata"),
          new Group(
              "Diagnose",
              "doctor",
              "health",
              "top",
              "insights",
              "slow-requests",
              "advise",
              "access",
              "support-bundle"),
          new Group("Test and measure", "demo", "bench", "workload", "experiment", "results"));

  private CommandGroups() {}

  /** Returns every command once. A command that is in no group is listed under "Other". */
  static String render(Help help) {
    var remaining = new LinkedHashMap<>(help.subcommands());
    int nameWidth = remaining.keySet().stream().mapToInt(String::length).max().orElse(0);
    var text = new StringBuilder();
    for (var group : GROUPS) {
      text.append(render(help, group, remaining, nameWidth));
      group.commands().forEach(remaining::remove);
    }
    var other = new Group("Other", List.copyOf(remaining.keySet()));
    return text.append(render(help, other, remaining, nameWidth)).toString();
  }

  private static String render(Help help, Group group, Map<String, Help> commands, int nameWidth) {
    int firstWidth = nameWidth + 2;
    int width = help.commandSpec().usageMessage().width();
    var table =
        TextTable.forColumns(
            help.colorScheme(),
            new Column(firstWidth, 2, Column.Overflow.SPAN),
            new Column(width - firstWidth, 2, Column.Overflow.WRAP));
    for (String name : group.commands()) {
      var command = commands.get(name);
      if (command != null) {
        table.addRowValues(
            command.commandNamesText(", "),
            help.colorScheme().text(command.commandSpec().usageMessage().description()[0]));
      }
    }
    return help.createHeading("%n%s:%n", group.heading()) + table;
  }
}
