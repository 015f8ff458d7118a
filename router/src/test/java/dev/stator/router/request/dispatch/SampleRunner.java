package dev.stator.router.request.dispatch;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.stator.coordination.tablebackup.BackupRequests;
import dev.stator.model.cluster.PropertyChange;
import dev.stator.model.cluster.TableDescriptor;
import dev.stator.model.cluster.TableRecord;
import dev.stator.model.datajob.ObjectStoreProperty;
import dev.stator.model.definition.TableDefinitionBuilder;
import dev.stator.model.error.ErrorCode;
import dev.stator.model.error.RequestException;
import dev.stator.model.pitr.PitrArchive;
import dev.stator.model.pitr.PitrSettings;
import dev.stator.model.pitr.Window;
import dev.stator.model.table.ReplicaIdentity;
import dev.stator.model.tablebackup.BackupRecord;
import dev.stator.model.transaction.Observation;
import dev.stator.model.write.Outcome;
import dev.stator.proto.cluster.ChangedTable;
import dev.stator.proto.definition.TableDefinitionCodec;
import dev.stator.proto.item.StorageCall;
import dev.stator.proto.item.StorageReply;
import dev.stator.proto.log.CommandCodec;
import dev.stator.proto.log.LogCommand;
import dev.stator.proto.log.TransactionCommand;
import dev.stator.proto.pitr.PitrProperties;
import dev.stator.proto.tablebackup.BackupRecords;
import dev.stator.router.delivery.global.GlobalTables;
import dev.stator.router.delivery.global.change.CopyProgress;
import dev.stator.router.delivery.global.change.GlobalTableChanges;
import dev.stator.router.delivery.global.change.GlobalTableServices;
import dev.stator.router.delivery.global.change.ReplicaChecks;
import dev.stator.router.delivery.global.exchange.GlobalTableClient;
import dev.stator.router.delivery.global.exchange.TableInspector;
import dev.stator.router.delivery.region.Regions;
import dev.stator.router.delivery.region.wiring.RegionWiring;
import dev.stator.router.request.json.MemberText;
import dev.stator.router.request.json.RequestReader;
import dev.stator.router.request.operation.Call;
import dev.stator.router.request.operation.Reply;
import dev.stator.router.request.operation.Services;
import dev.stator.router.request.operation.TestRouter;
import dev.stator.router.request.pipeline.RequestContext;
import dev.stator.router.request.validation.Constraints;
import dev.stator.router.request.validation.RecordingMembers;
import dev.stator.router.security.auth.Principal;
import dev.stator.router.security.identity.IamFixture;
import dev.stator.router.support.property.PropertyStore;
import dev.stator.runtime.security.Security;
import io.prometheus.client.CollectorRegistry;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Runs handlers on an in-memory cluster, and records which members they read. Operations have the
 * names of their metrics, and requests use ' for ".
 */
final class SampleRunner {
  static final String PEER = "eu-west-1";

  private static final Principal CALLER =
      new Principal("000000000000", "key", "us-east-1", "us-east-1");

  final TestRouter router = new TestRouter();

  private final Map<String, Catalogue.Entry> entries = new HashMap<>();
  private final Set<String> reads = ConcurrentHashMap.newKeySet();
  private final Set<String> refused = new HashSet<>();
  private final PropertyStore properties =
      new PropertyStore(
          () -> router.cluster.image().withProperties(router.properties),
          (_, changes) -> write(changes));
  private final IamFixture iam;
  private final Services services;

  /** A region that has one peer, and does not wait for it. */
  private record PairedRegion(String localName, List<String> peers) implements Regions {
    @Override
    public Optional<Duration> roundTrip(String region) {
      return Optional.empty();
    }
  }

  SampleRunner(Path directory) throws IOException {
    iam = new IamFixture(directory);
    iam.role("sample", IamFixture.trust(IamFixture.ARN + "root"));
    var base = router.services;
    var regions =
        RegionWiring.create(CALLER.region(), properties, Security.NONE, new CollectorRegistry());
    services =
        new Services(
            base.model(),
            base.tables(),
            base.changes(),
            properties,
            regions,
            globalTables(regions),
            base.verifier(),
            base.authorizer(),
            iam.router.directory,
            base.pipeline(),
            base.expressions(),
            base.statements(),
            base.endpoint(),
            base.clock());
    new Catalogue(base.model())
        .entriesWithConsole()
        .forEach(entry -> entries.put(entry.metricName(), entry));
    router.cluster.script(SampleRunner::storageReply);
    write(List.of(PropertyChange.put(ObjectStoreProperty.KEY, ObjectStoreProperty.VALUE)));
  }

  /** The client belongs to the peer, so that it inspects the peer without a connection. */
  private GlobalTableServices globalTables(RegionWiring wiring) {
    var local = new PairedRegion(CALLER.region(), List.of(PEER));
    var peer = new PairedRegion(PEER, List.of(CALLER.region()));
    var inspector =
        new TableInspector(peer, properties::image, router.services.tables().keys(), _ -> true);
    var client = new GlobalTableClient(PEER, wiring.channels(), inspector);
    var records = new GlobalTables(CALLER.region(), properties);
    return new GlobalTableServices(
        records,
        client,
        new GlobalTableChanges(records, properties, local, router.services.clock()),
        new ReplicaChecks(local, client),
        new CopyProgress());
  }

  private boolean write(List<PropertyChange> changes) {
    changes.forEach(each -> router.properties = router.properties.with(each.key(), each.value()));
    return true;
  }

  /** Lets every write, and every transaction of one action, succeed. */
  private static @Nullable StorageReply storageReply(StorageCall call) {
    var applied = new Outcome.Applied(null, null, 0, 5, 7);
    return switch (call) {
      case StorageCall.Limited(var inner) -> storageReply(inner);
      case StorageCall.Observe _ ->
          new StorageReply.Observed(new Observation(null, 0, 0, 0, false));
      case StorageCall.Write write ->
          new StorageReply.Written(
              switch (CommandCodec.decode(write.command()).body()) {
                case LogCommand.WriteItem _ -> applied;
                case TransactionCommand.Prepare _,
                    TransactionCommand.Finish _,
                    TransactionCommand.Execute _ ->
                    new Outcome.Each(List.of(applied));
                case TransactionCommand.Decide decide -> new Outcome.Decided(decide.commit());
                default -> new Outcome.Done();
              });
      default -> null;
    };
  }

  /** Whether a handler has read the member, or one of its own members. */
  boolean isRead(String path) {
    return reads.contains(path) || reads.stream().anyMatch(read -> read.startsWith(path + "."));
  }

  boolean isRefused(String path) {
    return refused.contains(path);
  }

  /** Runs a request that must succeed, and returns the response. */
  String ok(String operation, String members) {
    return ok(CALLER, operation, members);
  }

  /** Like {@link #ok}, for the administrator of a secure cluster. */
  void okAsAdmin(String operation, String members) {
    ok(iam.router.principal(iam.admin), operation, members);
  }

  private String ok(Principal caller, String operation, String members) {
    var reply = run(caller, operation, members);
    assertNull(reply.error(), () -> operation + " " + members + " " + reply.body());
    return reply.body().toString();
  }

  /** Runs a request that fails after its members are read, because of the cluster's state. */
  void fails(String operation, String members, String message) {
    assertContains(message, run(CALLER, operation, members));
  }

  /**
   * Runs a request that the handler itself refuses.
   *
   * @param member the path of the reason within the request; empty for the whole operation
   */
  void refuses(String operation, String member, String members, String message) {
    var reply = run(CALLER, operation, members);
    assertEquals(ErrorCode.VALIDATION, reply.error());
    assertContains(message, reply);
    refused.add(member.isEmpty() ? operation : operation + "." + member);
  }

  private static void assertContains(String message, Reply reply) {
    var body = reply.body().toString();
    assertTrue(body.contains(message), body);
  }

  /** Leaves out authorization, whose reads would hide a member that the handler drops. */
  private Reply run(Principal caller, String operation, String members) {
    var entry = entries.get(operation);
    byte[] body = ("{" + members + "}").replace('\'', '"').getBytes(UTF_8);
    try {
      var request = RequestReader.read(body, body.length, entry.input());
      entry.unsupported().check(request);
      Constraints.check(request, true, caller::acceptsArnIn, MemberText::json);
      var recorded = new RecordingMembers(request, operation, reads);
      var call = new Call(services, null, recorded, RequestContext.background(caller));
      return entry.operation().handler().handle(call);
    } catch (RequestException e) {
      return Reply.error(e);
    }
  }

  private TableRecord table(String name) {
    return properties.image().table(CALLER.account(), CALLER.region(), name);
  }

  /** Stores a complete backup of a table, and returns its ARN. */
  String addBackup(String table) {
    var submission =
        BackupRequests.create(properties.image(), table(table), "backup", "", router.nowMillis);
    write(submission.changes());
    var backup = BackupRecords.find(properties.image(), submission.job().id());
    write(
        List.of(BackupRecords.put(properties.image(), backup.with(BackupRecord.Status.AVAILABLE))));
    return backup.arn().toString();
  }

  /** Makes the last hour of a table restorable. */
  void addContinuousBackups(String name) {
    var table = table(name);
    var lastHour = new Window(router.nowMillis - 3_600_000, router.nowMillis);
    var archive =
        new PitrArchive(
            "archive",
            "fake",
            TableDescriptor.of(table),
            PitrArchive.State.ACTIVE,
            1,
            List.of(lastHour),
            true,
            lastHour.fromMillis());
    write(
        List.of(
            PropertyChange.put(PitrSettings.key(table), new PitrSettings("archive", 1).encode()),
            PropertyChange.put(PitrProperties.key(archive), PitrProperties.encode(archive)),
            PropertyChange.put(PitrProperties.WATERMARK, Long.toString(router.nowMillis))));
  }

  /** Gives a table the schema of a replica, as the reconciler of global tables would. */
  void convertToReplica(String name) {
    var table = table(name);
    var builder = new TableDefinitionBuilder(TableDefinitionCodec.current(table));
    builder.replica = new ReplicaIdentity(CALLER.region(), 1, true);
    var definition = builder.build();
    router.cluster.update(ChangedTable.of(table, definition.derived(), definition, null, 1));
  }
}
