package dev.stator.deploy;

import static dev.stator.runtime.security.ProcessRole.ADMIN;
import static dev.stator.runtime.security.ProcessRole.CONTROL_PLANE;
import static dev.stator.runtime.security.ProcessRole.MONITOR;
import static dev.stator.runtime.security.ProcessRole.ROUTER;
import static dev.stator.runtime.security.ProcessRole.STORAGE_NODE;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.stator.admin.AdminClient;
import dev.stator.admin.AdminException;
import dev.stator.deploy.local.LocalCluster;
import dev.stator.deploy.local.LocalConfig;
import dev.stator.model.Bytes;
import dev.stator.model.cluster.JobRecord;
import dev.stator.model.cluster.JobSpec;
import dev.stator.model.cluster.PropertyChange;
import dev.stator.model.cluster.PropertyFamily;
import dev.stator.model.tablebackup.BackupSchedule;
import dev.stator.model.trigger.TriggerOptions;
import dev.stator.model.trigger.TriggerSpec;
import dev.stator.model.trigger.TriggerTarget;
import dev.stator.proto.tablebackup.BackupSchedules;
import dev.stator.replication.transport.PeerClient;
import dev.stator.rpc.control.ControlPlaneClient;
import dev.stator.rpc.control.PropertiesClient;
import dev.stator.rpc.control.RefusedException;
import dev.stator.runtime.grpc.RpcRules;
import dev.stator.runtime.lifecycle.Closing;
import dev.stator.runtime.pki.CertificateAuthority;
import dev.stator.runtime.pki.CertificateRequest;
import dev.stator.runtime.pki.CertifiedKey;
import dev.stator.runtime.pki.SecurityDirectory;
import dev.stator.runtime.security.ProcessRole;
import dev.stator.runtime.security.Security;
import dev.stator.testing.Await;
import dev.stator.testing.Checkout;
import dev.stator.testing.Slow;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServiceDescriptor;
import io.grpc.Status;
import io.grpc.netty.GrpcSslContexts;
import io.grpc.netty.NettyChannelBuilder;
import io.netty.handler.ssl.JdkSslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.prometheus.client.CollectorRegistry;
import java.io.DataInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.net.SocketException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import javax.net.SocketFactory;
import javax.net.ssl.SSLException;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Calls every RPC and Raft port of a secure cluster with no, invalid and insufficient certificates.
 * The RPCs come from the .proto files, so a new one is included automatically. The clients are
 * stock gRPC and JDK clients, which skip the checks that Stator's own clients make.
 */
@Slow
class InternalPortsTest {
  private static final Pattern SERVICE = Pattern.compile("(?m)^\\s*service\\s+(\\w+)");

  /** The region port trusts paired regions instead of roles. See RegionTransportTest. */
  private static final Set<String> REGION_PORT_SERVICES =
      Set.of("GlobalTableService", "LinkService", "RegionComparisonService");

  private static final int RAFT_REQUEST_KINDS = 4;
  private static final Closing CLOSING = new Closing();
  private static final Map<String, ManagedChannel> CHANNELS = new HashMap<>();
  private static final Map<ProcessRole, String> SERVICE_ADDRESSES = new HashMap<>();
  private static final Map<ProcessRole, String> RAFT_ADDRESSES = new HashMap<>();
  private static final Map<String, CertifiedKey> CERTIFICATES = new HashMap<>();
  private static final List<String> UNAUTHENTICATED =
      List.of("plaintext", "no certificate", "other CA", "expired", "no role");

  @TempDir static Path temp;
  private static SecurityDirectory directory;

  /** {@code answered} is whether the server's gRPC layer replied, or only the connection failed. */
  private record Outcome(Status status, boolean answered) {}

  @BeforeAll
  static void start() throws IOException {
    directory = SecurityDirectory.create(temp.resolve("security"));
    var config =
        LocalConfig.onFreePort(1, /* durable= */ false).withSecurityDirectory(directory.path());
    var cluster =
        CLOSING.add(new LocalCluster(temp.resolve("data"), config, new CollectorRegistry()));
    cluster.awaitReady(temp.resolve("data"));
    try (var admin =
        new AdminClient(List.of(cluster.controlPlaneAddress()), directory.open(ADMIN))) {
      var member = admin.members().members().getFirst();
      var node = admin.image().nodes().values().iterator().next();
      SERVICE_ADDRESSES.putAll(
          Map.of(CONTROL_PLANE, member.serviceAddress(), STORAGE_NODE, node.serviceAddress()));
      RAFT_ADDRESSES.putAll(
          Map.of(CONTROL_PLANE, member.raftAddress(), STORAGE_NODE, node.raftAddress()));
    }
    var ca = directory.authority();
    for (var role : ProcessRole.values()) {
      CERTIFICATES.put(role.id(), ca.issue(CertificateRequest.of(role)));
    }
  }

  @AfterAll
  static void stop() {
    CHANNELS.values().forEach(ManagedChannel::shutdownNow);
    CLOSING.close();
  }

  private static List<MethodDescriptor<?, ?>> allRpcs() throws Exception {
    var methods = new ArrayList<MethodDescriptor<?, ?>>();
    try (var files = Files.walk(Checkout.ROOT.resolve("proto/src/main/proto"))) {
      for (var file : files.filter(each -> each.toString().endsWith(".proto")).toList()) {
        for (var service : SERVICE.matcher(Files.readString(file)).results().toList()) {
          if (REGION_PORT_SERVICES.contains(service.group(1))) {
            continue;
          }
          var generated = Class.forName("dev.stator.proto.wire." + service.group(1) + "Grpc");
          methods.addAll(
              ((ServiceDescriptor) generated.getMethod("getServiceDescriptor").invoke(null))
                  .getMethods());
        }
      }
    }
    return methods;
  }

  /** An invalid certificate claims the role that would be allowed. */
  private static SslContextBuilder tls(String caller, ProcessRole claimed) throws IOException {
    var request = CertificateRequest.of(claimed);
    var certificate =
        switch (caller) {
          case "other CA" -> CertificateAuthority.create().issue(request);
          case "expired" ->
              directory
                  .authority()
                  .issue(request.withValidity(request.notBefore(), Instant.now().minusSeconds(60)));
          case "no role" -> directory.authority().issue(request.withUnit(""));
          default -> CERTIFICATES.get(caller);
        };
    var builder = SslContextBuilder.forClient().trustManager(directory.caCertificate().toFile());
    return certificate == null
        ? builder
        : builder.keyManager(certificate.key(), certificate.chain());
  }

  private static ManagedChannel channel(ProcessRole server, String caller, ProcessRole claimed)
      throws IOException {
    String key = server + caller + (UNAUTHENTICATED.contains(caller) ? claimed : "");
    if (!CHANNELS.containsKey(key)) {
      var builder =
          NettyChannelBuilder.forAddress(PeerClient.resolve(SERVICE_ADDRESSES.get(server)));
      if (caller.equals("plaintext")) {
        builder.usePlaintext();
      } else {
        builder.sslContext(GrpcSslContexts.configure(tls(caller, claimed)).build());
      }
      CHANNELS.put(key, builder.build());
    }
    return CHANNELS.get(key);
  }

  /** Without a request message, a call passes the access check but runs no handler. */
  private static <Q, R> Outcome call(
      ManagedChannel channel, MethodDescriptor<Q, R> method, boolean withRequest) {
    var outcome = new CompletableFuture<Outcome>();
    var call = channel.newCall(method, CallOptions.DEFAULT.withDeadlineAfter(Await.TIMEOUT));
    call.start(
        new ClientCall.Listener<>() {
          private boolean answered;

          @Override
          public void onHeaders(Metadata headers) {
            answered = true;
          }

          @Override
          public void onClose(Status status, Metadata trailers) {
            outcome.complete(
                new Outcome(status, answered || trailers.keys().contains("content-type")));
          }
        },
        new Metadata());
    call.request(Integer.MAX_VALUE);
    if (withRequest) {
      call.sendMessage(method.parseRequest(InputStream.nullInputStream()));
    }
    call.halfClose();
    return outcome.join();
  }

  @Test
  void everyRpcHasARuleAndEveryRuleAnRpc() throws Exception {
    assertEquals(
        allRpcs().stream().map(MethodDescriptor::getFullMethodName).sorted().toList(),
        List.copyOf(RpcRules.all().keySet()));
  }

  @TestFactory
  Stream<DynamicTest> everyRpcAcceptsOnlyItsRoles() throws Exception {
    return DynamicTest.stream(
        allRpcs().stream(), MethodDescriptor::getFullMethodName, InternalPortsTest::check);
  }

  private static void check(MethodDescriptor<?, ?> method) throws IOException {
    var rule = RpcRules.all().get(method.getFullMethodName());
    for (String caller : UNAUTHENTICATED) {
      var outcome =
          call(channel(rule.server(), caller, rule.callers().iterator().next()), method, true);
      assertFalse(outcome.answered(), caller + ": " + outcome);
      assertNotEquals(Status.Code.DEADLINE_EXCEEDED, outcome.status().getCode(), caller);
    }
    for (var role : ProcessRole.values()) {
      boolean allowed = rule.callers().contains(role);
      var outcome = call(channel(rule.server(), role.id(), role), method, !allowed);
      var expected =
          allowed
              ? Set.of(Status.Code.OK, Status.Code.INTERNAL)
              : Set.of(Status.Code.PERMISSION_DENIED);
      assertTrue(
          outcome.answered() && expected.contains(outcome.status().getCode()),
          role + ": " + outcome);
    }
  }

  /** Pins the part of the table that the documentation promises. */
  @Test
  void routersAndMonitorsHaveOnlyWhatTheyNeed() {
    assertEquals(Set.of(), rpcsOf(MONITOR));
    assertEquals(
        Set.of(
            "Watch",
            "Exchange",
            "Ping",
            "Relay",
            "FollowTail",
            "ReadFeed",
            "InspectFeed",
            "ProposeFeedCommand",
            "AnnounceRouter",
            "CreateTable",
            "UpdateTable",
            "DeleteTable",
            "ChangeProperties",
            "Members",
            "IndexBuilds",
            "RunTriggers",
            "AddTrigger",
            "ChangeTrigger",
            "Triggers",
            "SubmitJob",
            "Jobs",
            "Overview",
            "HotKeys",
            "BalancerStatus",
            "DescribeMember",
            "ListRouters",
            "ReadSlowRequests",
            "ReadHealth",
            "AttachRouter",
            "RouterHeartbeat",
            "ReportUsage",
            "AnnounceDaxRouter",
            "CheckReplaced",
            "ReportTraffic",
            "ReadSeries",
            "ReadUsage",
            "ReadHeatGrid",
            "ReadRangeLoad",
            "ReadLoadPeriod",
            "ReadTableSeries",
            "ReadNodeSeries",
            "ReadEvents",
            "ReportKeys"),
        rpcsOf(ROUTER));
    for (var role : List.of(CONTROL_PLANE, STORAGE_NODE)) {
      assertTrue(
          Collections.disjoint(
              rpcsOf(role),
              Set.of(
                  "AddTrigger",
                  "ChangeTrigger",
                  "SubmitJob",
                  "FinalizeUpgrade",
                  "RemoveNode",
                  "RemoveMember",
                  "RotateKey",
                  "PutCustomerKey",
                  "DeleteTable",
                  "ChangeProperties")));
    }
  }

  private static Set<String> rpcsOf(ProcessRole role) {
    return RpcRules.all().entrySet().stream()
        .filter(entry -> entry.getValue().callers().contains(role))
        .map(entry -> MethodDescriptor.extractBareMethodName(entry.getKey()))
        .collect(Collectors.toSet());
  }

  @ParameterizedTest
  @CsvSource({
    "ROUTER, iam/test, true",
    "ROUTER, table-backup/test, true",
    "ROUTER, backup-schedule/test, true",
    "ROUTER, cluster-backup/test, false",
    "ROUTER, setting/test, false",
    "ROUTER, trigger-authorization/test, false",
    "ROUTER, control-plane/members, false",
    "ADMIN, setting/test, true",
    "ADMIN, startup/test, false",
    "ADMIN, encryption/test, false",
    "ADMIN, control-plane/members, false"
  })
  void eachRoleChangesOnlyItsProperties(ProcessRole role, String key, boolean allowed)
      throws IOException {
    var channel = channel(CONTROL_PLANE, role.id(), role);
    try (var client = new ControlPlaneClient(List.of("control-plane"), _ -> channel)) {
      var changes = List.of(PropertyChange.remove("iam/other"), PropertyChange.remove(key));
      var properties = new PropertiesClient(client);
      if (allowed) {
        assertTrue(properties.change(changes, Await.TIMEOUT).isPresent());
      } else {
        var refusal =
            assertThrows(RefusedException.class, () -> properties.change(changes, Await.TIMEOUT));
        assertTrue(
            refusal.getMessage().contains("may not change the property " + key),
            refusal.getMessage());
      }
    }
  }

  @Test
  void aRouterCannotWriteAScheduleOfClusterBackups() throws IOException {
    var channel = channel(CONTROL_PLANE, ProcessRole.ROUTER.id(), ProcessRole.ROUTER);
    try (var client = new ControlPlaneClient(List.of("control-plane"), _ -> channel)) {
      var changes =
          List.of(BackupSchedules.add(new BackupSchedule("test", List.of(), 1, 1_000, 1, 0, true)));
      var properties = new PropertiesClient(client);
      var refusal =
          assertThrows(RefusedException.class, () -> properties.change(changes, Await.TIMEOUT));
      assertTrue(
          refusal.getMessage().contains("may not change the property backup-schedule/test"),
          refusal.getMessage());
    }
  }

  @Test
  void aFullFamilyOfPropertiesDoesNotStopTheOthers() throws IOException {
    var channel = channel(CONTROL_PLANE, ProcessRole.ROUTER.id(), ProcessRole.ROUTER);
    try (var client = new ControlPlaneClient(List.of("control-plane"), _ -> channel)) {
      var properties = new PropertiesClient(client);
      var keys = IntStream.range(0, 280).mapToObj(i -> "dax/test/" + i).toList();
      var refusal =
          assertThrows(
              RefusedException.class,
              () -> {
                for (int i = 0; i < keys.size(); i += 10) {
                  var puts =
                      keys.subList(i, i + 10).stream()
                          .map(key -> PropertyChange.put(key, "x".repeat(60 << 10)));
                  var _ = properties.change(puts.toList(), Await.TIMEOUT);
                }
              });
      assertEquals(PropertyFamily.DAX.refusal(), refusal.getMessage());

      var other = List.of(PropertyChange.put("last-export", "x".repeat(60 << 10)));
      assertTrue(properties.change(other, Await.TIMEOUT).isPresent());
      var removals =
          Stream.concat(keys.stream(), Stream.of("last-export")).map(PropertyChange::remove);
      assertTrue(properties.change(removals.toList(), Await.TIMEOUT).isPresent());
    }
  }

  /** The table does not exist, so a trigger that passes the role check is refused for that. */
  @ParameterizedTest
  @CsvSource({
    "ROUTER, http, '', There is no table",
    "ROUTER, http, /dead, needs the admin certificate",
    "ROUTER, command, '', needs the admin certificate",
    "ROUTER, file, '', needs the admin certificate",
    "ADMIN, command, /dead, There is no table"
  })
  void routersAddOnlyHttpTriggers(ProcessRole role, String kind, String deadLetters, String reason)
      throws IOException {
    TriggerTarget target =
        switch (kind) {
          case "http" -> new TriggerTarget.Http("http://127.0.0.1:1/");
          case "command" -> new TriggerTarget.Command("true");
          default -> new TriggerTarget.Folder("/changes");
        };
    var options =
        new TriggerOptions(
            1,
            Duration.ZERO,
            false,
            List.of(),
            0,
            60,
            false,
            false,
            deadLetters,
            Duration.ofSeconds(1));
    var spec = new TriggerSpec("000000000000", "us-east-1", "Absent", "", target, options);
    var channel = channel(CONTROL_PLANE, role.id(), role);
    try (var client = new ControlPlaneClient(List.of("control-plane"), _ -> channel)) {
      var refusal = assertThrows(RefusedException.class, () -> client.triggers().add(spec));
      assertTrue(refusal.getMessage().contains(reason), refusal.getMessage());
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"CONTROL_PLANE", "STORAGE_NODE"})
  void aRaftPortAcceptsOnlyItsOwnRole(ProcessRole server) throws IOException {
    var callers =
        Stream.concat(
            UNAUTHENTICATED.stream(), Stream.of(ProcessRole.values()).map(ProcessRole::id));
    for (String caller : callers.toList()) {
      assertEquals(
          caller.equals(server.id()) ? RAFT_REQUEST_KINDS : 0,
          raftRequestsAnswered(server, caller),
          caller);
    }
  }

  /** Sends an empty request of each kind. Raft answers each with an exception, as text. */
  private static int raftRequestsAnswered(ProcessRole server, String caller) throws IOException {
    var address = PeerClient.resolve(RAFT_ADDRESSES.get(server));
    var sockets =
        caller.equals("plaintext")
            ? SocketFactory.getDefault()
            : ((JdkSslContext) tls(caller, server).build()).context().getSocketFactory();
    int answered = 0;
    try (var socket = sockets.createSocket(address.getAddress(), address.getPort())) {
      socket.setSoTimeout((int) Await.TIMEOUT.toMillis());
      var in = new DataInputStream(socket.getInputStream());
      for (int kind = 1; kind <= RAFT_REQUEST_KINDS; kind++) {
        socket.getOutputStream().write(new byte[] {0, 0, 0, 0, (byte) kind});
        var reply = new String(in.readNBytes(in.readInt() + 1), StandardCharsets.UTF_8);
        answered += reply.contains("Exception") ? 1 : 0;
      }
    } catch (EOFException | SSLException | SocketException refused) {
      return answered;
    }
    return answered;
  }

  /** These jobs use most of the RPCs between servers. */
  @Test
  void theRulesAllowASplitAndAMerge() throws IOException {
    try (var admin =
        new AdminClient(List.of(SERVICE_ADDRESSES.get(CONTROL_PLANE)), directory.open(ADMIN))) {
      var key = Bytes.ofHex("12345678108000000000000000");
      Await.until("the partition is created", () -> admin.image().partitionOf(key).active());
      long parent = admin.image().partitionOf(key).partitionId();
      var split = (JobSpec.Split) run(admin, new JobSpec.Split(parent, key, 0));
      Await.until("the child is created", () -> admin.image().partitionOf(key).active());
      run(admin, new JobSpec.Merge(parent, split.childId()));
    }
  }

  private static JobSpec run(AdminClient admin, JobSpec spec) {
    long id = admin.submit(spec).jobId();
    Await.until(spec.text(), () -> !admin.job(id).runs());
    var job = admin.job(id);
    assertEquals(JobRecord.State.DONE, job.state(), job.why());
    return job.spec();
  }

  @Test
  void commandsExplainAMissingOrForeignCertificate() throws IOException {
    var addresses = List.of(SERVICE_ADDRESSES.get(CONTROL_PLANE));
    var foreign = SecurityDirectory.create(temp.resolve("foreign")).open(ADMIN);
    Map.of(Security.NONE, "Add --security-dir", foreign, "does not lead to a CA")
        .forEach((security, expected) -> {
          try (var admin = new AdminClient(addresses, security)) {
            for (Runnable command : List.<Runnable>of(admin::image, admin::jobs)) {
              String message = assertThrows(AdminException.class, command::run).getMessage();
              assertTrue(message.contains(expected), message);
            }
          }
        });
  }
}
