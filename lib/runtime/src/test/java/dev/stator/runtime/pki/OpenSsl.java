package dev.stator.runtime.pki;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.stator.testing.Prerequisites;
import dev.stator.testing.TestProcess;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * Runs the openssl program in a directory, as an independent source and checker of certificates.
 */
public record OpenSsl(Path directory) {
  /** On macOS, the program is LibreSSL, which has other options. */
  public OpenSsl {
    var command = List.of(Prerequisites.program("openssl").toString(), "version");
    String version = TestProcess.run(TestProcess.command(command)).output();
    Prerequisites.require(!version.contains("LibreSSL"), "openssl is LibreSSL instead of OpenSSL");
  }

  /** Runs a command whose arguments are separated by spaces. */
  public TestProcess.Result tryRun(String arguments) {
    var command = new ArrayList<>(List.of(arguments.split(" ")));
    command.addFirst(Prerequisites.program("openssl").toString());
    return TestProcess.run(TestProcess.command(command).directory(directory.toFile()));
  }

  public void run(String arguments) {
    var result = tryRun(arguments);
    assertEquals(0, result.exitCode(), result.output());
  }

  /** Writes NAME.crt and NAME.key, a self-signed CA unless the arguments name an issuer. */
  public void createCa(String name, String arguments) {
    run(
        "req -x509 -nodes -days 30 -subj /CN=%1$s -keyout %1$s.key -out %1$s.crt -addext keyUsage=critical,keyCertSign %2$s"
            .formatted(name, arguments));
  }
}
