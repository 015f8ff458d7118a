package dev.stator.deploy.role;

import dev.stator.client.support.sizing.ServerKind;
import dev.stator.deploy.local.SlowStartLog;
import dev.stator.deploy.role.check.StartException;
import dev.stator.deploy.role.options.LabFaultSettings;
import dev.stator.deploy.settings.Environment;
import dev.stator.deploy.settings.Setting;
import dev.stator.deploy.settings.Settings;
import dev.stator.deploy.settings.SettingsException;
import dev.stator.deploy.settings.SettingsSchema;
import dev.stator.deploy.sizing.JvmModes;
import dev.stator.deploy.sizing.ProcessSizing;
import dev.stator.model.version.UnsupportedVersionException;
import dev.stator.runtime.cpu.CpuShare;
import dev.stator.runtime.lab.FaultFileWatcher;
import dev.stator.runtime.log.LogSetup;
import dev.stator.runtime.text.Shareable;
import dev.stator.runtime.version.BuildInfo;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.slf4j.LoggerFactory;

/** Runs a role from its command line, and turns failures into messages and exit codes. */
public final class RoleCommand {
  private final Role role;
  private final Environment environment;
  private final List<Setting<?>> settingsOfAllRoles;

  private RoleCommand(Role role, Environment environment, List<Setting<?>> settingsOfAllRoles) {
    this.role = role;
    this.environment = environment;
    this.settingsOfAllRoles = settingsOfAllRoles;
  }

  public static List<RoleCommand> all(Environment environment) {
    var roles =
        List.of(
            new LocalRole(environment),
            new ServerRole(environment),
            new ControlPlaneRole(environment),
            new StorageNodeRole(environment),
            new RouterRole(environment));
    List<Setting<?>> settings =
        roles.stream().flatMap(role -> role.schema().settings().stream()).toList();
    return roles.stream().map(role -> new RoleCommand(role, environment, settings)).toList();
  }

  public SettingsSchema schema() {
    return PackagedPorts.apply(role.schema(), environment);
  }

  /** Returns the exit code: 2 for invalid settings, 1 if the role cannot start, and otherwise 0. */
  public int run(List<String> arguments, PrintWriter out, PrintWriter err) {
    if (!Collections.disjoint(arguments, List.of("--help", "-help", "-h"))) {
      schema().commandLine().usage(out);
      return 0;
    }
    String command = "stator " + schema().command();
    try {
      boolean restarts;
      do {
        restarts = validateAndRun(arguments, out, err);
      } while (restarts);
      return 0;
    } catch (SettingsException | IllegalArgumentException e) {
      String.valueOf(e.getMessage()).lines().forEach(line -> err.println(command + ": " + line));
      err.println("Run '" + command + " --help' for the list of settings.");
      return 2;
    } catch (StartException e) {
      err.println(command + ": " + e.getMessage());
      err.println(e.remedy());
      return 1;
    } catch (UnsupportedVersionException e) {
      err.println(command + ": " + e.getMessage());
      return 1;
    } catch (RuntimeException | Error e) {
      // An uncaught exception would leave the JVM running as long as any server thread does.
      e.printStackTrace(err);
      err.println(command + ": failed unexpectedly: " + e);
      return 1;
    }
  }

  /** Returns whether the role has stopped in order to start again. */
  private boolean validateAndRun(List<String> arguments, PrintWriter out, PrintWriter err) {
    var warnings = new ArrayList<Object>();
    Consumer<String> shareable = warning -> warnings.add(new Shareable(warning));
    environment
        .unknownVariables(settingsOfAllRoles)
        .forEach(name -> warnings.add(name + " is ignored because no setting has that name."));
    var settings =
        Settings.read(
            schema(), role.translate(arguments, warnings::add), environment, warnings::add);
    var logForm = SharedSettings.logForm(settings, warnings::add);
    var sizing = sizing(settings);
    sizing.validate(shareable);
    var jvm = JvmModes.detect();
    jvm.validate(shareable);
    try (var process = new RoleProcess(settings, environment, sizing)) {
      var startup = role.prepare(settings, process, warnings::add);
      var listeners = new Listeners(settings, role);
      listeners.validate(process.isSecure(), shareable);
      if (!process.isSecure() && settings.isSet(ProcessAudit.FILE)) {
        warnings.add("audit-log is ignored because only a secure cluster has an audit log.");
      }
      var faults =
          LabFaultSettings.faultFile(settings, environment, process.isSecure(), warnings::add);
      if (settings.checkOnly()) {
        warnings.forEach(warning -> err.println("WARNING: " + warning));
        settings.describe().forEach(out::println);
        out.println("# " + jvm.describe());
        process.sizing.describe().forEach(line -> out.println("# " + line));
        return false;
      }
      settings.find(ProcessSizing.CPU).ifPresent(CpuShare::reserve);
      LogSetup.install(logForm, settings.get(SharedSettings.LOG_LEVEL));
      // The log level does not apply to this logger, so it cannot hide a warning about the data.
      warnings.forEach(warning -> LoggerFactory.getLogger("settings").warn("{}", warning));
      BuildInfo.current().announce(schema().command(), process.registry);
      LoggerFactory.getLogger(ProcessSizing.class).info(jvm.describe());
      process.sizing.describe().forEach(LoggerFactory.getLogger(ProcessSizing.class)::info);
      listeners.awaitAvailable(
          process.security(), process.isSecure(), LoggerFactory.getLogger("settings")::warn);
      process.startWatchdog();
      faults.map(FaultFileWatcher::start).ifPresent(process.closing::add);
      process.offerBundleFiles();
      String banner;
      try (var _ = SlowStartLog.start()) {
        banner = startup.start();
      }
      return process.lifecycle.runUntilStopped(() -> out.println(banner));
    } catch (IOException e) {
      throw startFailure(e);
    } catch (UncheckedIOException e) {
      throw startFailure(new IOException(e.getMessage(), e));
    }
  }

  private ProcessSizing sizing(Settings settings) {
    var sizing =
        ProcessSizing.detect(
            ServerKind.ofCommand(schema().command()),
            settings.get(ProcessSizing.MEMORY),
            settings.find(ProcessSizing.REPLICAS_MAX));
    return settings.find(ProcessSizing.CPU).map(sizing::withCpu).orElse(sizing);
  }

  private StartException startFailure(IOException failure) {
    return StartException.of(
        failure, role.ports().stream().map(Setting::flag).collect(Collectors.joining(" or ")));
  }
}
