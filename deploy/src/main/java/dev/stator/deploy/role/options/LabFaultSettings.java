package dev.stator.deploy.role.options;

import dev.stator.deploy.settings.Environment;
import dev.stator.deploy.settings.Settings;
import dev.stator.runtime.lab.FaultFile;
import dev.stator.runtime.net.Hosts;
import java.nio.file.Path;
import java.util.Optional;
import java.util.function.Consumer;

/** Decides whether a process simulates the disk and link faults of a lab or an experiment. */
public final class LabFaultSettings {
  private LabFaultSettings() {}

  /** Returns the file to watch. A process that is secure, or listens beyond loopback, has none. */
  public static Optional<FaultFile> faultFile(
      Settings settings, Environment environment, boolean secure, Consumer<String> warnings) {
    String path = environment.variables().getOrDefault(FaultFile.VARIABLE, "");
    if (path.isBlank()) {
      return Optional.empty();
    }
    if (secure || !Hosts.isLoopback(AddressSettings.bind(settings))) {
      warnings.accept(
          FaultFile.VARIABLE
              + " is ignored because only an open process on loopback simulates faults.");
      return Optional.empty();
    }
    warnings.accept(
        "This process simulates the disk and link faults in %s. Unset %s unless it belongs to a lab or an experiment."
            .formatted(path, FaultFile.VARIABLE));
    return Optional.of(new FaultFile(Path.of(path)));
  }
}
