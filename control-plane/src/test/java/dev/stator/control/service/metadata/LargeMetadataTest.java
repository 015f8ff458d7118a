package dev.stator.control.service.metadata;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertLinesMatch;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assertions.fail;

import dev.stator.control.core.clock.ClusterTime;
import dev.stator.control.core.metadata.MapHistory;
import dev.stator.control.core.metadata.Metadata;
import dev.stator.control.core.metadata.MetadataCodec;
import dev.stator.control.core.metadata.MetadataCommand;
import dev.stator.control.core.metadata.MetadataCommand.ActivateTable;
import dev.stator.control.core.metadata.MetadataCommand.AddTrigger;
import dev.stator.control.core.metadata.MetadataCommand.CreateTable;
import dev.stator.control.core.metadata.MetadataCommand.FormCluster;
import dev.stator.control.core.metadata.MetadataCommand.UpdateTable;
import dev.stator.control.core.metadata.MetadataResult;
import dev.stator.control.core.metadata.apply.MetadataState;
import dev.stator.control.service.Leadership;
import dev.stator.control.service.MemberClient;
import dev.stator.control.service.MemberEndpoint;
import dev.stator.model.Bytes;
import dev.stator.model.cluster.ClusterImage;
import dev.stator.model.cluster.ClusterProperties;
import dev.stator.model.membership.ControlPlaneMembers;
import dev.stator.model.table.Derived;
import dev.stator.model.table.KeyAttribute;
import dev.stator.model.table.KeyType;
import dev.stator.model.table.StreamSchema;
import dev.stator.model.table.StreamView;
import dev.stator.model.table.TableSchema;
import dev.stator.model.trigger.TriggerOptions;
import dev.stator.model.trigger.TriggerSpec;
import dev.stator.model.trigger.TriggerTarget;
import dev.stator.proto.cluster.TableChange;
import dev.stator.replication.LogPosition;
import dev.stator.replication.Peer;
import dev.stator.rpc.membership.MemberProbe;
import dev.stator.runtime.grpc.GrpcChannels;
import dev.stator.runtime.grpc.GrpcServer;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;

/** The limits of the metadata, and the control plane's behaviour near them. */
class LargeMetadataTest {
  private static final String LARGE = "x".repeat(500_000);
  private static final Derived STREAM =
      new Derived(List.of(), new StreamSchema(StreamView.KEYS_ONLY, "label"), null);

  @TempDir Path folder;
  private final MapHistory history = new MapHistory();
  private MetadataState state;
  private MetadataLimits limits;
  private long index;

  @BeforeEach
  void open() throws IOException {
    state =
        new MetadataState(folder, false, () -> ClusterTime.exact(0), (peer, out) -> {}, history);
    state.open();
    limits = new MetadataLimits(state::metadata);
    apply(Bytes.EMPTY, new FormCluster("cluster"));
  }

  @Test
  void proposedTablesCountTowardsTheTableLimit() {
    for (int i = 2; i < MetadataLimits.TABLES_MAX; i++) {
      apply(Bytes.EMPTY, create(i, "{}"));
    }
    limits.reserve(Bytes.EMPTY, create(0, "{}"));
    apply(Bytes.EMPTY, create(0, "{}"));
    var last = limits.reserve(Bytes.EMPTY, create(1, "{}"));

    assertEquals(
        "Subscriber limit exceeded: There is a limit of 10000 tables per subscriber",
        refusal(() -> limits.reserve(Bytes.EMPTY, create(20_000, "{}"))));
    assertEquals(
        "The cluster has 9999 of at most 10000 tables.",
        MetadataLimits.findings(history.latest()).getFirst().text());
    limits.reserve(Bytes.EMPTY, create(5, "{}")); // gets ResourceInUseException instead
    last.release();
    limits.reserve(Bytes.EMPTY, create(20_000, "{}"));
  }

  @Test
  void atTheByteLimitATableCanShrinkButNotGrow() {
    assertEquals(List.of(), MetadataLimits.findings(history.latest()));
    int tables = fill();
    apply(Bytes.EMPTY, new ActivateTable(key(0), id(0), 1));
    assertLinesMatch(
        List.of("The definitions of all tables take (39\\.\\d|40) MiB of at most 40 MiB\\."),
        List.of(MetadataLimits.findings(history.latest()).getFirst().text()));

    assertTrue(refusal(() -> limits.reserve(Bytes.EMPTY, create(tables, LARGE))).contains("40 MB"));
    refusal(() -> limits.reserve(Bytes.EMPTY, update(LARGE + LARGE + "x".repeat(2_000), "")));
    refusal(() -> limits.reserve(Bytes.EMPTY, update(LARGE, LARGE + "x".repeat(2_000))));
    limits.reserve(Bytes.EMPTY, update("{}", "")).release();
    limits.reserve(Bytes.EMPTY, update(LARGE + "x".repeat(2_000), LARGE)).release();
    assertInstanceOf(
        TableChange.Accepted.class,
        change(apply(Bytes.EMPTY, create(tables, LARGE))),
        "the log of a cluster above the limit still replays");
  }

  @Test
  void theSharedLimitOfVersion2IsReportedUntilTheUpgrade() {
    var large = ClusterProperties.EMPTY.with("stream-policy/a", "x".repeat(13 << 20));
    var image = ClusterImage.EMPTY.withProperties(large);

    var finding = MetadataLimits.findings(image.withClusterVersion(2)).getFirst();
    assertTrue(finding.advice().contains("stator upgrade finalize"), finding.advice());
    assertEquals(List.of(), MetadataLimits.findings(image.withClusterVersion(3)));
  }

  @Test
  void triggersAreLimitedInBytes() {
    apply(Bytes.EMPTY, create(0, "{}"));
    var target = new TriggerTarget.Command("x".repeat(100_000));
    var spec = new TriggerSpec("a", "r", "t0", "", target, TriggerOptions.DEFAULT);
    for (int i = 0; i < MetadataLimits.TRIGGER_BYTES_MAX / 100_000; i++) {
      assertTrue(limits.hasRoomFor(Bytes.EMPTY, spec));
      assertInstanceOf(MetadataResult.Trigger.class, apply(Bytes.EMPTY, new AddTrigger(spec)));
    }
    assertFalse(limits.hasRoomFor(Bytes.EMPTY, spec));
  }

  @Test
  void theHistoryAndRememberedResultsDoNotRetainLargeTables() {
    long start = history.latest().version();
    var requestId = Bytes.wrap(new byte[16]);
    var first = apply(requestId, create(1_000, LARGE));
    fill();

    assertInstanceOf(MapHistory.Catch.Image.class, history.after("cluster", start));
    assertInstanceOf(MapHistory.Catch.Deltas.class, history.after("cluster", index - 5));
    var remembered = change(state.metadata().remembered().get(requestId).result());
    assertTrue(assertInstanceOf(TableChange.Accepted.class, remembered).table().isSummary());
    assertEquals(first, apply(requestId, create(1_000, LARGE)));
  }

  @Test
  void aMemberFetchesAndReopensAStateAboveTheMessageLimit() throws IOException {
    fill();
    var endpoint =
        new MemberEndpoint(
            new Leadership(_ -> false, () -> Metadata.EMPTY),
            () -> ControlPlaneMembers.NONE,
            state,
            new MemberProbe(_ -> fail("no member is probed"), Duration.ZERO),
            () -> "",
            () -> false,
            (group, leader) -> false);
    var otherFolder = Files.createDirectory(folder.resolve("other"));
    try (var server = GrpcServer.start("127.0.0.1", 0, endpoint);
        var channels = new GrpcChannels()) {
      var source = new MemberClient("c2", channels::to);
      var other =
          new MetadataState(
              otherFolder, false, () -> ClusterTime.exact(0), source, new MapHistory());
      other.fetch(new Peer("c1", "127.0.0.1:1", "127.0.0.1:" + server.port()));
      other.swap();
      assertEquals(new LogPosition(1, index), other.open());
      assertTrue(state.metadata().equals(other.metadata()));
    }
  }

  /** Adds large tables until the next one would not fit, and returns their number. */
  private int fill() {
    int tables = 0;
    while (history.latest().tables().heapBytes() + LARGE.length() + 2_000
        < MetadataLimits.TABLE_BYTES_MAX) {
      var command = create(tables++, LARGE);
      limits.reserve(Bytes.EMPTY, command).release();
      apply(Bytes.EMPTY, command);
    }
    return tables;
  }

  private MetadataResult apply(Bytes requestId, MetadataCommand command) {
    var commands = List.of(ByteBuffer.wrap(MetadataCodec.encode(requestId, command)));
    return state.apply(new LogPosition(1, ++index), ByteBuffer.allocate(8), commands).getFirst();
  }

  private static TableChange change(MetadataResult result) {
    return assertInstanceOf(MetadataResult.Table.class, result).change();
  }

  private static String refusal(Executable reservation) {
    var status = assertThrows(StatusRuntimeException.class, reservation).getStatus();
    assertEquals(Status.Code.OUT_OF_RANGE, status.getCode());
    return status.getDescription();
  }

  private static CreateTable create(int number, String definition) {
    var key = new KeyAttribute("id", KeyType.S);
    var schema = new TableSchema(id(number), 1, "t" + number, key, null, 1, STREAM);
    return new CreateTable("a", "r", schema, "uuid" + number, definition, 1);
  }

  private static UpdateTable update(String definition, String next) {
    return new UpdateTable(key(0), id(0), 1, STREAM, definition, next, 1);
  }

  private static int id(int number) {
    return 0x02000000 + number;
  }

  private static String key(int number) {
    return ClusterImage.tableKey("a", "r", "t" + number);
  }
}
