package dev.stator.deploy;

import static picocli.CommandLine.Model.UsageMessageSpec.SECTION_KEY_COMMAND_LIST;

import dev.stator.client.ClientCommands;
import dev.stator.client.PathArgument;
import dev.stator.deploy.metadata.MetadataCommand;
import dev.stator.deploy.role.RoleCommand;
import dev.stator.deploy.settings.Environment;
import dev.stator.runtime.log.ServerLogManager;
import dev.stator.runtime.log.TemplateLogProvider;
import dev.stator.runtime.net.JvmDnsCache;
import dev.stator.runtime.version.BuildInfo;
import java.io.PrintStream;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

/** The {@code stator} command: server roles, local mode, and the commands of the client module. */
@Command(
    name = "stator",
    mixinStandardHelpOptions = true,
    description = "A self-hosted, distributed, DynamoDB-compatible database.",
    synopsisSubcommandLabel = "COMMAND",
    commandListHeading = "",
    footer = {
      "",
      "Examples:",
      "  stator local                           serve the DynamoDB API at http://127.0.0.1:8000",
      "  stator cluster start --dir ./cluster   run a multi-process cluster on this machine",
      "  stator demo                            watch a cluster recover from a leader failure",
      "",
      "Run 'stator COMMAND --help' for the options of a command."
    })
public final class Main implements Runnable {
  @Spec private CommandSpec spec;

  private Main() {}

  public static void main(String[] arguments) {
    // Some locales have their own digits and case rules, which must not reach files or replies.
    Locale.setDefault(Locale.ROOT);
    System.setProperty("java.util.logging.manager", ServerLogManager.class.getName());
    TemplateLogProvider.select();
    JvmDnsCache.shorten();
    System.exit(run(List.of(arguments)));
  }

  static int run(List<String> arguments) {
    for (String argument : arguments) {
      if (argument.contains("\uFFFD")) { // The JVM substitutes this for bytes it cannot decode.
        System.err.printf(
            "stator: The argument '%s' is not valid %s text. Encode it as UTF-8, and set LC_ALL to a UTF-8 locale from 'locale -a'.%n",
            argument, System.getProperty("native.encoding"));
        return 2;
      }
    }
    // Roles are dispatched first, so that a server starts without loading the client commands.
    var roles = RoleCommand.all(Environment.ofProcess());
    for (var role : roles) {
      if (!arguments.isEmpty() && arguments.getFirst().equals(role.schema().command())) {
        return role.run(
            arguments.subList(1, arguments.size()), writer(System.out), writer(System.err));
      }
    }
    return commandLine(roles, arguments).execute(arguments.toArray(String[]::new));
  }

  /** Returns a parser for the command that the arguments name, or else for all commands. */
  static CommandLine commandLine(List<RoleCommand> roles, List<String> arguments) {
    var commands = new CommandLine(new Main());
    commands.getCommandSpec().version("stator " + BuildInfo.current().describe());
    var subcommands = new ArrayList<>(ClientCommands.all());
    subcommands.add(new MetadataCommand());
    // Building the parsers of all commands would add 0.2 s to each start.
    var named = subcommands.stream().filter(each -> isNamed(each, arguments)).findFirst();
    if (named.isPresent()) {
      commands.addSubcommand(named.get());
    } else {
      roles.forEach(role -> commands.addSubcommand(role.schema().commandLine()));
      subcommands.forEach(commands::addSubcommand);
      commands.addSubcommand(new CompletionCommand());
    }
    commands.registerConverter(Path.class, PathArgument::parse);
    // For "access", @FILE is a request body and not a list of further arguments.
    commands.setExpandAtFiles(arguments.isEmpty() || !arguments.getFirst().equals("access"));
    commands.setUsageHelpWidth(120);
    commands.getHelpSectionMap().put(SECTION_KEY_COMMAND_LIST, CommandGroups::render);
    return commands;
  }

  private static boolean isNamed(Object command, List<String> arguments) {
    return arguments.indexOf(command.getClass().getAnnotation(Command.class).name()) == 0;
  }

  private static PrintWriter writer(PrintStream stream) {
    return new PrintWriter(stream, true, stream.charset());
  }

  @Override
  public void run() {
    spec.commandLine().usage(System.out);
  }
}
