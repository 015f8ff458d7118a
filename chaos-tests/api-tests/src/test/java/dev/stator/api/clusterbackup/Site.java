package dev.stator.api.clusterbackup;

import dev.stator.admin.AdminException;
import dev.stator.api.authorization.Caller;
import dev.stator.client.HostPort;
import dev.stator.client.support.cluster.ServerProcess;
import dev.stator.client.support.cluster.ServerRole;
import dev.stator.client.support.cluster.ThrowawayCluster;
import dev.stator.client.support.http.ClientSecurity;
import dev.stator.model.cluster.ClusterImage;
import dev.stator.model.datajob.ObjectStoreProperty;
import dev.stator.model.pitr.PitrSettings;
import dev.stator.model.trigger.TriggerRecord;
import dev.stator.proto.pitr.PitrProperties;
import dev.stator.proto.trigger.ShownTrigger;
import dev.stator.runtime.pki.SecurityDirectory;
import dev.stator.runtime.security.ProcessRole;
import dev.stator.runtime.security.Security;
import dev.stator.testing.Await;
import dev.stator.testing.LocalStator;
import dev.stator.testing.TestProcess;
import dev.stator.testing.cluster.TestAdmin;
import dev.stator.testing.cluster.TestClient;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.Properties;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.auth.credentials.AwsCredentials;
import software.amazon.awssdk.http.urlconnection.UrlConnectionHttpClient;

/**
 * A running cluster of either kind.
 *
 * @param keys null if it is open
 * @param destruction kills all its processes, and can be repeated
 */
record Site(
    TestClient client,
    URI endpoint,
    String controlPlane,
    @Nullable SecurityDirectory keys,
    Runnable destruction)
    implements AutoCloseable {
  static Site of(ThrowawayCluster cluster) {
    return new Site(
        TestClient.of(cluster),
        URI.create(cluster.endpoints().getFirst().url()),
        String.join(",", cluster.controlPlaneAddresses()),
        cluster.securityDirectory(),
        () -> {
          cluster.processes().forEach(ServerProcess::kill);
          cluster
              .processes(ServerRole.CONTROL_PLANE)
              .forEach(member -> System.out.println(member.logTail(60)));
          cluster.close();
        });
  }

  /** Runs a command that starts {@code stator local} with this data directory. */
  static Site local(ProcessBuilder command, Path data, @Nullable SecurityDirectory keys)
      throws IOException {
    var server = LocalStator.start(command);
    var member = new Properties();
    try (var in = Files.newInputStream(data.resolve("control-plane/member"))) {
      member.load(in);
    }
    String controlPlane = "127.0.0.1:" + member.getProperty("service-port");
    var admin =
        TestAdmin.connect(
            List.of(controlPlane), keys == null ? Security.NONE : keys.open(ProcessRole.ADMIN));
    var destroyed = new AtomicBoolean();
    var site =
        new Site(
            TestClient.ofLocal(
                HostPort.parse(server.endpoint().toString()), admin, controlPlane, keys),
            server.endpoint(),
            controlPlane,
            keys,
            () -> {
              if (!destroyed.getAndSet(true)) {
                server.process().kill();
                server.close();
                admin.close();
              }
            });
    Await.until("the control plane answers", site::hasObjectStore);
    return site;
  }

  /** Starts an open {@code stator local}. */
  static Site open(Path data, Path store) throws IOException {
    return local(
        TestProcess.stator("local", "--port=0", "--data=" + data, "--object-store=" + store),
        data,
        null);
  }

  private boolean hasObjectStore() {
    try {
      return ObjectStoreProperty.isConfigured(image());
    } catch (AdminException e) {
      return false;
    }
  }

  ClusterImage image() {
    return client.admin().image();
  }

  Caller administrator() {
    return as(ClientSecurity.administrator(Objects.requireNonNull(keys).path()).credentials());
  }

  Caller as(AwsCredentials credentials) {
    var authority = Objects.requireNonNull(keys).caCertificate();
    return new Caller(
        UrlConnectionHttpClient.builder()
            .tlsTrustManagersProvider(() -> LocalStator.trustManagers(authority))
            .build(),
        endpoint,
        credentials);
  }

  List<TriggerRecord> triggers() {
    return client.admin().ask(controlPlane -> controlPlane.triggers().list()).stream()
        .map(ShownTrigger::trigger)
        .toList();
  }

  /**
   * Waits until the archives and the stored index have every write so far, and returns a time after
   * those.
   */
  Instant awaitArchived() {
    long now = System.currentTimeMillis();
    client.await(
        "the archives have all writes",
        () -> {
          var image = image();
          return PitrProperties.watermarkMillis(image) > now + 1_000
              && PitrSettings.tables(image).stream()
                  .map(table -> PitrProperties.of(image, table))
                  .allMatch(archive -> archive != null && archive.current());
        });
    return Instant.ofEpochMilli(now + 1);
  }

  @Override
  public void close() {
    destruction.run();
  }
}
