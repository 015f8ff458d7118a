package dev.stator.deploy.role.check;

import dev.stator.runtime.security.SecurityFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.util.List;
import java.util.function.Consumer;

/** Detects common mistakes with a server's security directory. */
public final class KeyFileChecks {
  private static final List<String> KEY_FILES =
      List.of(SecurityFiles.KEY, SecurityFiles.API_KEY, SecurityFiles.MASTER_KEY);

  private KeyFileChecks() {}

  /** The script admin/env sets STATOR_SECURITY_DIR to such a directory, for client commands. */
  public static boolean isAdminDirectory(Path directory) {
    return Files.exists(directory.resolve(SecurityFiles.CREDENTIALS))
        && !Files.exists(directory.resolve(SecurityFiles.MASTER_KEY));
  }

  public static void rejectAdminDirectory(Path directory) {
    if (isAdminDirectory(directory)) {
      throw new StartException(
          directory + " holds the administrator's files, which a server cannot use.",
          "Name the server's keys with --security-dir. If admin/env set STATOR_SECURITY_DIR, unset it or use another shell.");
    }
  }

  /** Group access is accepted, because Kubernetes uses it to share a Secret with a container. */
  public static void warnIfWorldReadable(Path directory, Consumer<String> warnings)
      throws IOException {
    for (String name : KEY_FILES) {
      Path file = directory.resolve(name);
      if (Files.exists(file)
          && Files.getPosixFilePermissions(file).contains(PosixFilePermission.OTHERS_READ)) {
        warnings.accept(file + " is readable by all users. Restrict it with chmod 600.");
      }
    }
  }
}
