package dev.stator.client.operate.init;

import static dev.stator.runtime.pki.ShellEnvironment.quote;

import dev.stator.client.Columns;
import dev.stator.proto.json.JsonText;
import dev.stator.runtime.pki.AdminCredentials;
import dev.stator.runtime.pki.HostNames;
import dev.stator.runtime.pki.SecurityDirectory;
import dev.stator.runtime.security.ProcessRole;
import dev.stator.runtime.security.SecurityFiles;
import java.io.IOException;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What {@code stator init} did, and what the operator does next. It holds no secret.
 *
 * @param action the value of the JSON field
 * @param accessKeyId of a new administrator key, or null if there is none
 */
record InitReport(
    String action, SecurityDirectory directory, @Nullable String accessKeyId, String text) {

  static InitReport created(SecurityDirectory directory) throws IOException {
    String accessKeyId = directory.adminCredentials().accessKeyId();
    String text =
        """
        Created %s

        %s
        The administrator's access key ID is %s. Its secret is in admin/credentials.

        %s
        Next steps:
          1. Back up this directory. Encrypted data cannot be read without master.key.
          2. Copy the subdirectories. 'stator server' needs those of all three roles in one
             directory, and a single role only its own:
               stator server --security-dir %s ...
               stator router --security-dir %s ...
          3. Set up a shell for the aws and stator commands:
               . %s
        """
            .formatted(
                directory.path(),
                certificates(directory),
                accessKeyId,
                destinations(directory),
                quote(directory.path()),
                quote(directory.of(ProcessRole.ROUTER)),
                quote(directory.environmentFile()));
    return new InitReport("created", directory, accessKeyId, text);
  }

  static InitReport renewed(SecurityDirectory directory) throws IOException {
    String text =
        """
        Renewed the certificates in %s

        %s

        Copy each tls.crt to the machines that have its subdirectory. Servers reload it without a restart.
        """
            .formatted(directory.path(), certificates(directory));
    return new InitReport("renewed", directory, null, text);
  }

  static InitReport administratorReset(SecurityDirectory directory, AdminCredentials credentials) {
    String text =
        """
        Created the administrator access key %s. Its secret is in %s

        Next steps:
          1. Copy %s to a router, which applies it without a restart.
             The user admin then has only this key and the AdministratorAccess policy.
          2. Copy the credentials file to the administrator's machine.
        """
            .formatted(
                credentials.accessKeyId(),
                directory.credentialsFile(),
                directory.of(ProcessRole.ROUTER).resolve(SecurityFiles.ADMIN_BOOTSTRAP));
    return new InitReport("admin-reset", directory, credentials.accessKeyId(), text);
  }

  private static String certificates(SecurityDirectory directory) throws IOException {
    return "The certificates expire at %s.\nClients can reach the routers as %s."
        .formatted(expiry(directory), String.join(", ", hosts(directory)));
  }

  private static String destinations(SecurityDirectory directory) {
    return Columns.align(
        List.of(
            List.of("SUBDIRECTORY", "COPY TO"),
            List.of(
                "ca/",
                directory.hasAuthority()
                    ? "no server; --renew needs it. Give ca.crt to applications."
                    : "no server. Give ca.crt to applications."),
            List.of("control-plane/", "each control plane member"),
            List.of("storage-node/", "each storage node"),
            List.of("router/", "each router"),
            List.of("admin/", "the administrator's machine"),
            List.of("monitor/", "the Prometheus server")));
  }

  private static Instant expiry(SecurityDirectory directory) throws IOException {
    return directory.certificate(ProcessRole.ROUTER).getNotAfter().toInstant();
  }

  private static List<String> hosts(SecurityDirectory directory) throws IOException {
    return HostNames.of(directory.certificate(ProcessRole.ROUTER)).stream()
        .map(host -> host.equals("0:0:0:0:0:0:0:1") ? "::1" : host)
        .toList();
  }

  String json() throws IOException {
    var expiry = expiry(directory);
    var hosts = hosts(directory);
    return JsonText.indented(json -> {
      json.writeStartObject();
      json.writeStringField("action", action);
      json.writeStringField("directory", directory.path().toString());
      json.writeStringField("caCertificate", directory.caCertificate().toString());
      json.writeStringField("credentialsFile", directory.credentialsFile().toString());
      json.writeStringField("environmentFile", directory.environmentFile().toString());
      if (accessKeyId != null) {
        json.writeStringField("accessKeyId", accessKeyId);
      }
      json.writeStringField("certificatesExpireAt", expiry.toString());
      json.writeArrayFieldStart("hosts");
      for (String host : hosts) {
        json.writeString(host);
      }
      json.writeEndArray();
      json.writeEndObject();
    });
  }
}
