package dev.stator.client.operate.kubernetes;

import com.fasterxml.jackson.databind.JsonNode;
import dev.stator.client.CommandFailure;
import dev.stator.runtime.file.DurableFile;
import dev.stator.runtime.pki.HostNames;
import dev.stator.runtime.pki.IssueOptions;
import dev.stator.runtime.pki.SecurityDirectory;
import dev.stator.runtime.security.ProcessRole;
import dev.stator.runtime.security.SecurityFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * A security directory that is stored as one Secret for each subdirectory. The Secrets do not
 * belong to the Helm release, so no upgrade, rollback or uninstall changes or deletes them.
 */
final class ClusterSecrets {
  private static final String SECRETS = "secrets";
  private static final Duration RENEW_BEFORE_EXPIRY = Duration.ofDays(365);
  private static final List<String> ROLES =
      Stream.of(ProcessRole.values()).map(ProcessRole::id).toList();
  private static final List<String> SUBDIRECTORIES =
      Stream.concat(Stream.of(SecurityFiles.CA_DIRECTORY), ROLES.stream()).toList();

  private final KubernetesApi api;
  private final ReleaseOption release;
  private final String prefix;

  ClusterSecrets(KubernetesApi api, ReleaseOption release, String prefix) {
    this.api = api;
    this.release = release;
    this.prefix = prefix;
  }

  void createOrRenew(IssueOptions options) throws IOException, InterruptedException {
    var existing = new TreeMap<String, JsonNode>();
    for (String subdirectory : SUBDIRECTORIES) {
      api.find(SECRETS, secretName(subdirectory))
          .ifPresent(secret -> existing.put(subdirectory, secret));
    }
    Path work = Files.createTempDirectory("stator-secrets-");
    try {
      if (existing.isEmpty()) {
        requireNoVolumes();
        create(SecurityDirectory.create(work, options, null));
      } else {
        requireAllRoles(existing);
        renewIfNeeded(download(existing, work), options);
      }
    } finally {
      DurableFile.delete(work);
    }
  }

  /** New keys cannot read the data of an earlier installation. */
  private void requireNoVolumes() throws IOException, InterruptedException {
    var claims =
        api.list(
            Workloads.CLAIMS, release.selector(Workloads.CONTROL_PLANE, Workloads.STORAGE_NODE));
    if (!claims.isEmpty()) {
      throw new CommandFailure(
          "This release has volumes, such as %s, but no Secret %s. No keys were generated."
              .formatted(
                  claims.getFirst().at("/metadata/name").asText(), secretName(ROLES.getFirst())),
          "Restore the Secrets from your backup: the volumes may hold the only copy of the data. To start an empty cluster instead, use another release name.");
    }
  }

  private void requireAllRoles(Map<String, JsonNode> existing) {
    var missing =
        ROLES.stream().filter(role -> !existing.containsKey(role)).map(this::secretName).toList();
    if (!missing.isEmpty()) {
      throw new CommandFailure(
          "Some Secrets of this release are missing: " + String.join(", ", missing) + ".",
          "Restore them from your backup. If the cluster has no data yet, delete the others instead.");
    }
  }

  private void create(SecurityDirectory directory) throws IOException, InterruptedException {
    for (String subdirectory : SUBDIRECTORIES) {
      var data = new TreeMap<String, String>();
      try (var files = Files.newDirectoryStream(directory.path().resolve(subdirectory))) {
        for (Path file : files) {
          data.put(String.valueOf(file.getFileName()), encode(file));
        }
      }
      // Argo CD can treat an object with the label app.kubernetes.io/instance as one to prune.
      var labels = Map.of("app.kubernetes.io/name", "stator", "stator-release", release.name());
      var metadata = Map.of("name", secretName(subdirectory), "labels", labels);
      api.create(SECRETS, Map.of("metadata", metadata, "data", data));
      System.out.println("Created the Secret " + secretName(subdirectory) + ".");
    }
  }

  private static SecurityDirectory download(Map<String, JsonNode> secrets, Path work)
      throws IOException {
    for (var secret : secrets.entrySet()) {
      Path subdirectory = Files.createDirectory(work.resolve(secret.getKey()));
      for (var file : secret.getValue().path("data").properties()) {
        Files.write(
            subdirectory.resolve(file.getKey()),
            Base64.getDecoder().decode(file.getValue().asText()));
      }
    }
    return new SecurityDirectory(work);
  }

  private void renewIfNeeded(SecurityDirectory directory, IssueOptions options)
      throws IOException, InterruptedException {
    if (isCurrent(directory, options)) {
      System.out.println("The Secrets exist, and their certificates are current.");
    } else if (!directory.hasAuthority()) {
      System.out.println(
          "The certificates lack a host name or expire within a year. They were not renewed, because no Secret has the CA's key.");
    } else {
      directory.renew(options);
      for (var role : ProcessRole.values()) {
        String certificate = encode(directory.of(role).resolve(SecurityFiles.CERTIFICATE));
        api.patch(
            SECRETS,
            secretName(role.id()),
            Map.of("data", Map.of(SecurityFiles.CERTIFICATE, certificate)));
        System.out.println("Renewed the certificate in " + secretName(role.id()) + ".");
      }
    }
  }

  private static boolean isCurrent(SecurityDirectory directory, IssueOptions options)
      throws IOException {
    var threshold = Instant.now().plus(RENEW_BEFORE_EXPIRY);
    for (var role : ProcessRole.values()) {
      if (directory.certificate(role).getNotAfter().toInstant().isBefore(threshold)) {
        return false;
      }
    }
    return HostNames.of(directory.certificate(ProcessRole.ROUTER)).containsAll(options.hosts());
  }

  private static String encode(Path file) throws IOException {
    return Base64.getEncoder().encodeToString(Files.readAllBytes(file));
  }

  private String secretName(String subdirectory) {
    return prefix + "-" + subdirectory;
  }
}
