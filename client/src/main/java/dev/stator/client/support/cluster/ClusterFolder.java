package dev.stator.client.support.cluster;

import dev.stator.client.CommandFailure;
import dev.stator.model.version.UnsupportedVersionException;
import dev.stator.rpc.map.VersionFile;
import dev.stator.runtime.file.DurableFile;
import dev.stator.runtime.file.PrivateDirectory;
import dev.stator.runtime.pki.SecurityDirectory;
import dev.stator.runtime.security.ProcessRole;
import dev.stator.runtime.security.Security;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The directory with the data and logs of a {@link ThrowawayCluster}.
 *
 * @param security the cluster's keys, or null if the cluster is open
 */
record ClusterFolder(Path path, @Nullable SecurityDirectory security) {
  /** Checks existing data before anything in it is changed, then creates what is missing. */
  static ClusterFolder prepare(ClusterSpec spec) {
    Path wanted = spec.folder();
    try {
      if (wanted != null) {
        requireSameLayout(wanted, spec.combined());
        VersionFile.requireAllSupported(wanted);
        var _ = spec.security().select(wanted);
      }
    } catch (IOException | UnsupportedVersionException e) {
      throw new CommandFailure(String.valueOf(e.getMessage()), "Nothing was changed.");
    }
    Path path = create(wanted);
    try {
      return new ClusterFolder(path, spec.security().prepare(path, List.of()));
    } catch (IOException e) {
      throw new CommandFailure(String.valueOf(e.getMessage()), "No server was started.");
    }
  }

  /** The other layout would start an empty cluster beside the data, and overwrite its ports. */
  private static void requireSameLayout(Path folder, boolean combined) {
    var other = combined ? ServerRole.CONTROL_PLANE : ServerRole.SERVER;
    if (Files.isDirectory(folder.resolve(other.member(1)))) {
      throw CommandFailure.usage(
          "The cluster in %s was created %s --servers."
              .formatted(folder, combined ? "without" : "with"),
          "Start it the same way, or choose another directory with --dir.");
    }
  }

  private static Path create(@Nullable Path wanted) {
    try {
      Path folder =
          wanted == null
              ? Files.createTempDirectory("stator-cluster-")
              : DurableFile.createDirectories(wanted.toAbsolutePath(), /* fsync= */ true);
      PrivateDirectory.createOrRestrict(folder.resolve("logs"), /* fsync= */ false);
      return folder;
    } catch (IOException e) {
      throw new CommandFailure(
          "Cannot create the directory " + wanted + ": " + e.getMessage() + ".",
          "Choose another directory with --dir.");
    }
  }

  /** Loads the administrator's certificate. */
  Security administrator() {
    try {
      return security == null ? Security.NONE : security.open(ProcessRole.ADMIN);
    } catch (IOException e) {
      throw new CommandFailure(String.valueOf(e.getMessage()), "No server was started.");
    }
  }

  void delete() {
    try {
      DurableFile.delete(path);
    } catch (IOException e) {
      throw new UncheckedIOException("cannot remove " + path + ": " + e.getMessage(), e);
    }
  }
}
