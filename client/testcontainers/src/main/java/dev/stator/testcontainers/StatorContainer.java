package dev.stator.testcontainers;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.github.dockerjava.api.model.ExposedPort;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.StringReader;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.CertificateFactory;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import javax.net.ssl.TrustManager;
import javax.net.ssl.TrustManagerFactory;
import org.testcontainers.containers.GenericContainer;
import org.testcontainers.containers.wait.strategy.HttpWaitStrategy;
import org.testcontainers.containers.wait.strategy.Wait;
import org.testcontainers.utility.DockerImageName;
import org.testcontainers.utility.MountableFile;

/**
 * Runs {@code stator local} in a container. {@link #start} returns when it is ready for requests.
 *
 * <pre>{@code
 * try (var stator = new StatorContainer("stator:0.6.0")) {
 *   stator.start();
 *   var dynamo = DynamoDbClient.builder()
 *       .endpointOverride(stator.getEndpoint())
 *       .region(Region.of(stator.getRegion()))
 *       .credentialsProvider(() -> AwsBasicCredentials.create(stator.getAccessKey(), stator.getSecretKey()))
 *       .build();
 * }
 * }</pre>
 *
 * <p>By default the server is open and does not keep its data. Pass other settings as variables,
 * such as {@code withEnv("STATOR_LAG", "real")}.
 */
public class StatorContainer extends GenericContainer<StatorContainer> {
  /** The port of the DynamoDB API in the container, for clients on the same Docker network. */
  public static final int PORT = 8000;

  private static final String SECURITY_DIRECTORY = "/data/security";
  private static final String OPEN_CREDENTIAL = "test";

  /**
   * Issues certificates for the hosts in $0 and runs the command. {@code stator local --secure}
   * cannot know the names under which clients reach the container.
   */
  private static final String SECURE_ENTRYPOINT =
      "if [ -d \"$STATOR_SECURITY_DIR\" ]; then renew=--renew; fi; "
          + "stator init $renew --dir \"$STATOR_SECURITY_DIR\" --host \"$0\" && exec stator \"$@\"";

  private final Map<String, String> adminFiles = new ConcurrentHashMap<>();
  private final HttpWaitStrategy readiness = Wait.forHttp("/ready").forPort(PORT);
  private final List<String> randomAliases;
  private boolean secure;

  /**
   * Creates a container.
   *
   * @param image Stator's image, version 0.2.0 or later, such as {@code stator:0.6.0}
   */
  public StatorContainer(String image) {
    this(DockerImageName.parse(image));
  }

  /** The same as {@link #StatorContainer(String)}. */
  @SuppressWarnings("this-escape") // Testcontainers modules set their defaults in the constructor.
  public StatorContainer(DockerImageName image) {
    super(image);
    randomAliases = List.copyOf(getNetworkAliases());
    addExposedPort(PORT);
    setCommand("local");
    addEnv("STATOR_IN_MEMORY", "true");
    addEnv("STATOR_REGION", "us-east-1");
    setWaitStrategy(readiness.withStartupTimeout(Duration.ofMinutes(2)));
  }

  /** Sets the region in ARNs. The default is {@code us-east-1}. */
  public StatorContainer withRegion(String region) {
    return withEnv("STATOR_REGION", region);
  }

  /** Runs one storage node with one partition, which starts sooner and needs less memory. */
  public StatorContainer withSingleNode() {
    return withEnv("STATOR_SINGLE_NODE", "true");
  }

  /** Keeps the data in {@code /data}, with fsync, so that it survives a restart of the server. */
  public StatorContainer withPersistence() {
    return withEnv("STATOR_IN_MEMORY", "false");
  }

  /**
   * Creates tables and items before {@link #start} returns, as {@code stator local --init} does.
   *
   * @param files a directory or file on this machine, which is copied into the container
   */
  public StatorContainer withInit(Path files) {
    String target = Files.isDirectory(files) ? "/init" : "/init/" + files.getFileName();
    // The server's user does not own the copy, so everyone must be able to read it.
    return withCopyFileToContainer(MountableFile.forHostPath(files, 0755), target)
        .withEnv("STATOR_INIT", "/init");
  }

  /**
   * Turns on TLS, signature checks, IAM policies and encryption, with generated keys. Clients then
   * need {@link #getTrustManagers} or {@link #getCaCertificate}. The certificate is valid for the
   * Docker host and the container's network aliases.
   */
  public StatorContainer withSecurity() {
    secure = true;
    readiness
        .usingTls()
        .allowInsecure(); // The CA does not exist yet, and the check sends no secret.
    return withEnv("STATOR_SECURITY_DIR", SECURITY_DIRECTORY)
        .withCreateContainerCmdModifier(
            command -> command.withEntrypoint("bash", "-c", SECURE_ENTRYPOINT, certificateHosts()));
  }

  /** Allows API faults, which {@link #setFault} sets. */
  public StatorContainer withLab() {
    return withEnv("STATOR_LAB", "true");
  }

  /** Turns off the behaviour that is more lenient than DynamoDB's, and allows API faults. */
  public StatorContainer withStrict() {
    return withEnv("STATOR_STRICT", "true");
  }

  /**
   * Turns on strict mode with some of its rules. It needs an image of version 0.5.0 or later.
   *
   * @param rules as for {@code --strict-rules}, such as {@code no-stale-reads} or {@code 0.4.0}
   */
  public StatorContainer withStrictRules(String... rules) {
    return withStrict().withEnv("STATOR_STRICT_RULES", String.join(",", rules));
  }

  /**
   * Ends the current delays of strict mode, so that earlier writes and table changes are visible.
   * The container must be running.
   *
   * @throws IllegalStateException if the server refuses the call
   */
  public void endDelays() {
    if (secure) {
      runCommand(Stream.of("end-delays")); // It signs with the administrator's key.
    } else {
      endDelays(OPEN_CREDENTIAL);
    }
  }

  /** The same for the namespace of an access key, on a server with {@code --namespaces}. */
  public void endDelays(String accessKey) {
    if (secure) {
      throw new IllegalStateException("A secure server has no namespaces. Call endDelays().");
    }
    // An open server reads only the access key and the region from a signature.
    String authorization =
        "AWS4-HMAC-SHA256 Credential=%s/20260101/%s/dynamodb/aws4_request, SignedHeaders=host, Signature=0"
            .formatted(accessKey, getRegion());
    var request =
        HttpRequest.newBuilder(getEndpoint())
            .timeout(Duration.ofMinutes(1))
            .header("Content-Type", "application/x-amz-json-1.0")
            .header("X-Amz-Target", "Stator.EndDelays")
            .header("X-Amz-Date", "20260101T000000Z")
            .header("Authorization", authorization)
            .POST(HttpRequest.BodyPublishers.ofString("{}"));
    try {
      var response = Http.CLIENT.send(request.build(), HttpResponse.BodyHandlers.ofString());
      if (response.statusCode() != 200) {
        throw new IllegalStateException("EndDelays failed: " + response.body());
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException("Interrupted while ending the delays.", e);
    }
  }

  /** Starts the client's thread on first use. */
  private static final class Http {
    static final HttpClient CLIENT =
        HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
  }

  /**
   * Sets an API fault, as in {@code setFault("throttle", "--table", "orders", "--probability",
   * "0.2")}. The container must be running, {@link #withLab with the lab}.
   *
   * @param options those of {@code stator fault set}
   * @throws IllegalStateException if the fault is invalid or refused
   */
  public void setFault(String kind, String... options) {
    runFaultCommand(Stream.concat(Stream.of("set", kind), Stream.of(options)));
  }

  /** Returns the active API faults as JSON. */
  public String listFaults() {
    return runFaultCommand(Stream.of("list", "--json"));
  }

  /** Clears all API faults. */
  public void clearFaults() {
    runFaultCommand(Stream.of("clear"));
  }

  private String runFaultCommand(Stream<String> arguments) {
    return runCommand(Stream.concat(Stream.of("fault"), arguments));
  }

  private String runCommand(Stream<String> arguments) {
    var command = Stream.concat(Stream.of("stator"), arguments).toArray(String[]::new);
    try {
      var result = execInContainer(command);
      if (result.getExitCode() != 0) {
        throw new IllegalStateException(result.getStderr().strip());
      }
      return result.getStdout();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException("Interrupted while running 'stator " + command[1] + "'.", e);
    }
  }

  /** A container is reused only for an equal entrypoint, so that must have no random alias. */
  private String certificateHosts() {
    var hosts = new StringBuilder(getHost());
    getNetworkAliases().stream()
        .filter(alias -> !isShouldBeReused() || !randomAliases.contains(alias))
        .sorted()
        .forEach(alias -> hosts.append(',').append(alias));
    return hosts.toString();
  }

  /**
   * Returns the URL of the DynamoDB and DynamoDB Streams APIs. The container must be running. The
   * URL changes if Docker starts the container again after a kill or a stop.
   */
  public URI getEndpoint() {
    return URI.create((secure ? "https://" : "http://") + getHost() + ":" + currentPort());
  }

  /** {@link #getMappedPort} remembers the port of the first start. */
  private String currentPort() {
    int first = getMappedPort(PORT);
    var ports = getCurrentContainerInfo().getNetworkSettings().getPorts();
    var bindings = ports.getBindings().get(ExposedPort.tcp(PORT));
    return bindings == null || bindings.length == 0
        ? Integer.toString(first)
        : bindings[0].getHostPortSpec();
  }

  /** Returns the region in ARNs. */
  public String getRegion() {
    return getEnvMap().getOrDefault("STATOR_REGION", "us-east-1");
  }

  /** Returns an access key ID: the administrator's if the container is secure and running. */
  public String getAccessKey() {
    return credential("aws_access_key_id");
  }

  /** Returns the secret of {@link #getAccessKey}. */
  public String getSecretKey() {
    return credential("aws_secret_access_key");
  }

  /**
   * Returns the CA certificate in PEM format.
   *
   * @throws IllegalStateException unless the container is secure and running
   */
  public String getCaCertificate() {
    return readAdminFile("ca.crt");
  }

  /**
   * Returns trust managers that accept only this container's CA, for the SDK's {@code
   * tlsTrustManagersProvider}.
   *
   * @throws IllegalStateException unless the container is secure and running
   */
  public TrustManager[] getTrustManagers() {
    var pem = new ByteArrayInputStream(getCaCertificate().getBytes(UTF_8));
    try {
      var store = KeyStore.getInstance(KeyStore.getDefaultType());
      store.load(null, null);
      store.setCertificateEntry(
          "stator", CertificateFactory.getInstance("X.509").generateCertificate(pem));
      var factory = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
      factory.init(store);
      return factory.getTrustManagers();
    } catch (IOException | GeneralSecurityException e) {
      throw new IllegalStateException("Cannot load the container's CA certificate.", e);
    }
  }

  private String credential(String name) {
    if (!secure) {
      return OPEN_CREDENTIAL;
    }
    var entries = new Properties();
    try {
      entries.load(new StringReader(readAdminFile("credentials")));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return entries.getProperty(name);
  }

  /** Copies each file once for a container, because the SDK asks for credentials on every call. */
  private String readAdminFile(String name) {
    if (!secure) {
      throw new IllegalStateException("This container has no TLS. Call withSecurity() first.");
    }
    String id = getContainerId();
    if (id == null) {
      throw new IllegalStateException("The keys are generated at startup. Call start() first.");
    }
    return adminFiles.computeIfAbsent(
        id + "/" + name,
        key ->
            copyFileFromContainer(
                SECURITY_DIRECTORY + "/admin/" + name, in -> new String(in.readAllBytes(), UTF_8)));
  }
}
