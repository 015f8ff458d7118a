package dev.stator.deploy.role.check;

import dev.stator.deploy.settings.Environment;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/** Data directory rules for the container image, whose user can write only to volumes. */
final class ContainerVolume {
  private ContainerVolume() {}

  /** Moves a default directory into the image's volume if it cannot be created where it is. */
  static String relocateDefault(Environment environment, String defaultPath) {
    Path base = environment.workingDirectory();
    return environment
        .containerVolume()
        .filter(_ -> !Files.exists(base.resolve(defaultPath)) && !Files.isWritable(base))
        .map(volume -> Path.of(volume).resolve(defaultPath).toString())
        .orElse(defaultPath);
  }

  /** Returns how to change the owner of a directory, if it is in a volume of another user. */
  static Optional<String> ownerRemedy(Environment environment, Path directory) {
    if (environment.containerVolume().isEmpty() || !Files.isDirectory(directory)) {
      return Optional.empty();
    }
    try {
      Path process = Path.of("/proc/self");
      Object uid = Files.getAttribute(process, "unix:uid");
      Object owner = Files.getAttribute(directory, "unix:uid");
      Path volume = mountPoint(directory.toRealPath());
      if (owner.equals(uid) || volume.getParent() == null) {
        return Optional.empty();
      }
      return Optional.of(
          """
          It belongs to UID %1$s, and this container runs as UID %2$s. Images before 0.2.0 ran as root. Change the owner once:
            docker run --rm --user 0 --entrypoint chown -v VOLUME:%4$s stator -R %2$s:%3$s %4$s
          In Kubernetes, set fsGroup to %3$s.\
          """
              .formatted(owner, uid, Files.getAttribute(process, "unix:gid"), volume));
    } catch (IOException e) {
      return Optional.empty(); // The caller has a general remedy.
    }
  }

  private static Path mountPoint(Path directory) throws IOException {
    Object device = Files.getAttribute(directory, "unix:dev");
    Path parent = directory.getParent();
    return parent != null && Files.getAttribute(parent, "unix:dev").equals(device)
        ? mountPoint(parent)
        : directory;
  }
}
