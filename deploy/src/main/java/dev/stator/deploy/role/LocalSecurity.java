package dev.stator.deploy.role;

import dev.stator.deploy.role.check.KeyFileChecks;
import dev.stator.deploy.role.options.AddressSettings;
import dev.stator.deploy.settings.Environment;
import dev.stator.deploy.settings.Setting;
import dev.stator.deploy.settings.Settings;
import dev.stator.runtime.net.Hosts;
import dev.stator.runtime.pki.SecurityChoice;
import dev.stator.runtime.pki.SecurityDirectory;
import dev.stator.runtime.security.ProcessRole;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The security settings of {@code stator local}, which can generate its own keys. */
final class LocalSecurity {
  static final Setting<Boolean> SECURE =
      Setting.ofSwitch(
          "secure",
          "Turn on TLS, authentication and encryption, with keys generated in DATA/security. The directory then stays secure.");

  private final SecurityChoice choice;
  private final String host;
  private final RoleProcess process;

  /** Set if admin/env has pointed the variable at the administrator's files. */
  private final @Nullable Path adminDirectory;

  /**
   * @param secure whether to use generated keys unless the settings name a security directory
   */
  LocalSecurity(Settings settings, boolean secure, Environment environment, RoleProcess process) {
    Path directory = settings.find(SharedSettings.SECURITY_DIR).orElse(null);
    String variable = environment.variables().get(SharedSettings.SECURITY_DIR.variable());
    boolean forClients =
        directory != null
            && directory.toString().equals(variable)
            && KeyFileChecks.isAdminDirectory(directory);
    this.adminDirectory = forClients ? directory : null;
    this.choice = new SecurityChoice(secure, forClients ? null : directory);
    this.host = AddressSettings.advertised(settings);
    this.process = process;
  }

  /** Decides whether the process is secure, and checks existing keys. Writes nothing. */
  void check(Path data, Consumer<String> warnings) throws IOException {
    if (choice.directory() != null) {
      KeyFileChecks.rejectAdminDirectory(choice.directory());
    }
    var selected = choice.select(data);
    if (selected == null) {
      // The variable is ignored only if the process is secure without it.
      if (adminDirectory != null) {
        KeyFileChecks.rejectAdminDirectory(adminDirectory);
      }
      return;
    }
    process.useSecurityDirectory(selected.path());
    for (var role : ProcessRole.values()) {
      KeyFileChecks.warnIfWorldReadable(selected.of(role), warnings);
      // A generated directory is opened later, because its certificates may need renewal first.
      if (role.isServer() && choice.directory() != null) {
        var _ = selected.open(role);
      }
    }
  }

  /**
   * Generates or renews the keys if necessary, and loads them. Returns null for an open cluster.
   */
  @Nullable SecurityDirectory prepare(Path data) throws IOException {
    boolean wildcard = Hosts.isWildcard(host);
    var directory = choice.prepare(data, wildcard ? List.of() : List.of(host));
    if (directory != null) {
      choice.keepValid(directory, process.closing);
      process.useSecurityDirectory(directory.path());
      var _ = process.security(ProcessRole.ROUTER);
    }
    return directory;
  }
}
