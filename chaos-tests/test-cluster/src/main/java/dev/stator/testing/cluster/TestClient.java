package dev.stator.testing.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.stator.admin.AdminClient;
import dev.stator.admin.AdminException;
import dev.stator.admin.keys.KeysAdmin;
import dev.stator.admin.verify.PartitionVerdict;
import dev.stator.admin.verify.Verification;
import dev.stator.client.HostPort;
import dev.stator.client.support.cluster.ThrowawayCluster;
import dev.stator.client.support.http.ClientSecurity;
import dev.stator.client.support.http.DynamoClient;
import dev.stator.client.support.http.DynamoReply;
import dev.stator.model.Bytes;
import dev.stator.model.cluster.JobRecord;
import dev.stator.model.cluster.JobSpec;
import dev.stator.model.cluster.PartitionRecord;
import dev.stator.model.cluster.TableRecord;
import dev.stator.model.key.Keyspace;
import dev.stator.runtime.pki.SecurityDirectory;
import dev.stator.testing.Await;
import dev.stator.testing.TestProcess;
import java.net.InetSocketAddress;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import org.awaitility.core.ConditionTimeoutException;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.auth.credentials.StaticCredentialsProvider;
import software.amazon.awssdk.awscore.client.builder.AwsClientBuilder;
import software.amazon.awssdk.http.urlconnection.UrlConnectionHttpClient;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.services.dynamodb.DynamoDbClient;
import software.amazon.awssdk.services.dynamodb.DynamoDbClientBuilder;

/**
 * Sends requests, commands and jobs to a running cluster, as its administrator. It owns nothing
 * that needs closing.
 */
public final class TestClient {
  private static final Duration ATTEMPT_TIMEOUT = Duration.ofSeconds(15);
  private static final Set<String> STREAM_OPERATIONS =
      Set.of("DescribeStream", "GetShardIterator", "GetRecords");

  private final DynamoClient dynamo;
  private final AdminClient admin;
  private final List<String> controlPlane;
  private final @Nullable SecurityDirectory security;
  private final Timeouts timeouts;
  private final Supplier<String> diagnoseTimeout;

  private TestClient(
      List<HostPort> routers,
      AdminClient admin,
      List<String> controlPlane,
      @Nullable SecurityDirectory security,
      Timeouts timeouts,
      Supplier<String> diagnoseTimeout) {
    var credentials =
        security == null ? ClientSecurity.of(null) : ClientSecurity.administrator(security.path());
    this.dynamo = new DynamoClient(routers, credentials, ATTEMPT_TIMEOUT, timeouts.call());
    this.admin = admin;
    this.controlPlane = controlPlane;
    this.security = security;
    this.timeouts = timeouts;
    this.diagnoseTimeout = diagnoseTimeout;
  }

  public static TestClient of(ThrowawayCluster cluster) {
    return of(cluster, Timeouts.DEFAULT);
  }

  static TestClient of(ThrowawayCluster cluster, Timeouts timeouts) {
    return new TestClient(
        cluster.endpoints(),
        cluster.admin(),
        cluster.controlPlaneAddresses(),
        cluster.securityDirectory(),
        timeouts,
        () -> keepLogsAndListJobs(cluster));
  }

  /**
   * Returns a client of a {@code stator local} process.
   *
   * @param security null if the server is open
   */
  public static TestClient ofLocal(
      HostPort router,
      AdminClient admin,
      String controlPlane,
      @Nullable SecurityDirectory security) {
    return new TestClient(
        List.of(router), admin, List.of(controlPlane), security, Timeouts.DEFAULT, () -> "");
  }

  private static String keepLogsAndListJobs(ThrowawayCluster cluster) {
    cluster.keepFolder();
    String logs = " The logs are in " + cluster.folder() + ".";
    try {
      return logs + " Jobs: " + cluster.admin().jobs();
    } catch (AdminException e) {
      return logs + " Cannot list the jobs: " + e.getMessage();
    }
  }

  /** Prepares an SDK client like {@link #configure}, with the JDK's HTTP client. */
  public static DynamoDbClientBuilder sdk(URI endpoint) {
    return configure(DynamoDbClient.builder(), endpoint)
        .httpClientBuilder(UrlConnectionHttpClient.builder());
  }

  /**
   * Gives an SDK client a loopback endpoint, the region us-east-1 and test credentials, so that it
   * takes none of these from the machine. The caller may replace the region and the credentials.
   */
  public static <C, B extends AwsClientBuilder<B, C>> B configure(B builder, URI endpoint) {
    var address = new InetSocketAddress(endpoint.getHost(), 0).getAddress();
    assertTrue(address != null && address.isLoopbackAddress(), endpoint + " is not on loopback");
    return builder
        .endpointOverride(endpoint)
        .region(Region.US_EAST_1)
        .credentialsProvider(
            StaticCredentialsProvider.create(AwsBasicCredentials.create("test", "test")));
  }

  public AdminClient admin() {
    return admin;
  }

  public KeysAdmin keys() {
    return new KeysAdmin(admin);
  }

  /**
   * Sends a request, with retries like those of an SDK. The reply may be an error.
   *
   * @param body JSON, in which ` stands for the double quote
   */
  public DynamoReply attempt(String operation, String body) {
    String api = STREAM_OPERATIONS.contains(operation) ? "DynamoDBStreams" : "DynamoDB";
    return dynamo.callTarget(api + "_20120810." + operation, body.replace('`', '"'));
  }

  /** Like {@link #attempt}, but requires success. Returns the response. */
  public String call(String operation, String body) {
    var reply = attempt(operation, body);
    assertTrue(reply.ok(), () -> operation + ": " + reply);
    return reply.body();
  }

  /** Prepares a {@code stator} command that administers this cluster. */
  public ProcessBuilder stator(String... arguments) {
    var builder = TestProcess.stator(arguments);
    builder.environment().put("STATOR_CONTROL_PLANE", String.join(",", controlPlane));
    if (security != null) {
      builder.environment().put("STATOR_SECURITY_DIR", security.path().toString());
    }
    return builder;
  }

  /** Runs a {@link #stator} command, checks its exit code and returns its output. */
  public String command(int exitCode, String... arguments) {
    return expect(stator(arguments), exitCode);
  }

  /** Runs any command, and checks its exit code and that its output contains the texts. */
  public static String expect(ProcessBuilder command, int exitCode, String... texts) {
    var result = TestProcess.run(command);
    System.out.println("$ " + command.command() + "\n" + result.output());
    assertEquals(exitCode, result.exitCode(), result.output());
    for (String text : texts) {
      assertTrue(result.output().contains(text), "'" + text + "' in:\n" + result.output());
    }
    return result.output();
  }

  /** Like {@link Await#until}, with this client's timeouts. A timeout keeps the cluster's logs. */
  public void await(String description, Callable<Boolean> condition) {
    try {
      Await.until(description, timeouts.condition(), timeouts.pollInterval(), condition);
    } catch (ConditionTimeoutException e) {
      throw new AssertionError(e.getMessage() + diagnoseTimeout.get(), e);
    }
  }

  /** Waits until a table and its indexes are no longer being created or updated. */
  public void awaitActive(String table) {
    await(
        table + " is active",
        () ->
            !call("DescribeTable", "{`TableName`:`" + table + "`}")
                .matches("(?s).*(CREATING|UPDATING).*"));
  }

  public TableRecord table(String name) {
    return admin.image().tables().values().stream()
        .filter(table -> table.name().equals(name))
        .findFirst()
        .orElseThrow();
  }

  /** Returns the row key at which one of a table's equal segments of tokens starts. */
  public Bytes segmentStart(String table, int segment, int segments) {
    return Keyspace.segmentRanges(table(table).schema().rows(), segment, segments)
        .getFirst()
        .start();
  }

  public PartitionRecord partitionOf(Bytes rowKey) {
    return Objects.requireNonNull(admin.image().partitionOf(rowKey));
  }

  /** Describes a split at a row key, without submitting it. */
  public JobSpec.Split splitAt(Bytes rowKey) {
    return new JobSpec.Split(partitionOf(rowKey).partitionId(), rowKey, 0);
  }

  /** Splits at a row key, and waits until the map has the child. The result has the child's ID. */
  public JobSpec.Split split(Bytes rowKey) {
    var split = (JobSpec.Split) run(splitAt(rowKey));
    await(
        "the map has the child",
        () -> {
          var child = admin.image().partition(split.childId());
          return child != null && child.start().equals(rowKey);
        });
    return split;
  }

  /** Submits a job, and waits like {@link #awaitDone}. */
  public JobSpec run(JobSpec spec) {
    return awaitDone(admin.submit(spec).jobId());
  }

  /** Waits until a job has ended, and requires success. Returns the job's final specification. */
  public JobSpec awaitDone(long jobId) {
    var job = awaitEnd(jobId);
    assertEquals(JobRecord.State.DONE, job.state(), job::why);
    return job.spec();
  }

  /** Waits until a job has ended, successfully or not. */
  public JobRecord awaitEnd(long jobId) {
    var latest = new AtomicReference<@Nullable JobRecord>();
    await(
        "job " + jobId + " has ended",
        () -> {
          var job = admin.job(jobId);
          latest.set(job);
          return job != null && !job.runs();
        });
    return Objects.requireNonNull(latest.get());
  }

  public void awaitAllReplicas() {
    await(
        "all replicas run",
        () -> {
          var snapshot = admin.snapshot();
          return snapshot.image().partitions().values().stream().allMatch(snapshot::whole);
        });
  }

  /** Waits until all replicas run, and checks that those of each partition hold the same data. */
  public void assertReplicasEqual() {
    awaitAllReplicas();
    var verdicts = new Verification(admin, timeouts.condition()).run();
    assertTrue(
        PartitionVerdict.allEqual(verdicts),
        () -> verdicts.stream().map(PartitionVerdict::line).toList().toString());
  }
}
