package dev.stator.control.core.metadata.apply;

import dev.stator.control.core.clock.ClusterTime;
import dev.stator.control.core.metadata.Metadata;
import dev.stator.control.core.metadata.MetadataCodec;
import dev.stator.control.core.metadata.MetadataCommand;
import dev.stator.control.core.metadata.MetadataCommand.ActivatePartition;
import dev.stator.control.core.metadata.MetadataCommand.ActivateTable;
import dev.stator.control.core.metadata.MetadataCommand.AddTrigger;
import dev.stator.control.core.metadata.MetadataCommand.AdmitMember;
import dev.stator.control.core.metadata.MetadataCommand.AdmitNode;
import dev.stator.control.core.metadata.MetadataCommand.CompleteIndex;
import dev.stator.control.core.metadata.MetadataCommand.CreateTable;
import dev.stator.control.core.metadata.MetadataCommand.CutKeyspace;
import dev.stator.control.core.metadata.MetadataCommand.DeleteTable;
import dev.stator.control.core.metadata.MetadataCommand.EndJob;
import dev.stator.control.core.metadata.MetadataCommand.FormCluster;
import dev.stator.control.core.metadata.MetadataCommand.KeepStreams;
import dev.stator.control.core.metadata.MetadataCommand.MergePartitions;
import dev.stator.control.core.metadata.MetadataCommand.NoteProgress;
import dev.stator.control.core.metadata.MetadataCommand.NoteTriggers;
import dev.stator.control.core.metadata.MetadataCommand.PauseTrigger;
import dev.stator.control.core.metadata.MetadataCommand.RaiseClusterVersion;
import dev.stator.control.core.metadata.MetadataCommand.RemoveTable;
import dev.stator.control.core.metadata.MetadataCommand.RemoveTrigger;
import dev.stator.control.core.metadata.MetadataCommand.ReplaceVoter;
import dev.stator.control.core.metadata.MetadataCommand.SplitPartition;
import dev.stator.control.core.metadata.MetadataCommand.SubmitJob;
import dev.stator.control.core.metadata.MetadataCommand.TakeTrigger;
import dev.stator.control.core.metadata.MetadataCommand.UpdateTable;
import dev.stator.control.core.metadata.MetadataResult;
import dev.stator.control.core.metadata.MetadataStateCodec;
import dev.stator.control.core.metadata.PlacedMetadata;
import dev.stator.model.Bytes;
import dev.stator.model.cluster.ClusterImage;
import dev.stator.model.cluster.ClusterProperties;
import dev.stator.model.cluster.EndedStream;
import dev.stator.model.cluster.JobRecord;
import dev.stator.model.cluster.JobSpec;
import dev.stator.model.cluster.NodeRecord;
import dev.stator.model.cluster.PartitionRecord;
import dev.stator.model.cluster.PropertyChange;
import dev.stator.model.cluster.TableRecord;
import dev.stator.model.recovery.PartitionRecovery;
import dev.stator.model.stream.SequenceNumber;
import dev.stator.model.stream.ShardId;
import dev.stator.model.table.Derived;
import dev.stator.model.table.KeyAttribute;
import dev.stator.model.table.KeyType;
import dev.stator.model.table.StreamSchema;
import dev.stator.model.table.StreamView;
import dev.stator.model.table.TableSchema;
import dev.stator.model.trigger.ShardCheckpoint;
import dev.stator.model.trigger.TriggerOptions;
import dev.stator.model.trigger.TriggerProgress;
import dev.stator.model.trigger.TriggerRecord;
import dev.stator.model.trigger.TriggerSpec;
import dev.stator.model.trigger.TriggerTarget;
import dev.stator.model.version.VersionRange;
import dev.stator.proto.cluster.TableChange;
import dev.stator.proto.node.Registration;
import dev.stator.replication.LogPosition;
import dev.stator.testing.GoldenBytes;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.pcollections.OrderedPMap;

/**
 * The bytes of the control plane's log and state file. Hash maps in the samples have one entry,
 * because their order is not fixed.
 */
class MetadataGoldenTest {
  private static final Bytes REQUEST_ID = Bytes.ofHex("000102030405060708090a0b0c0d0e0f");
  private static final Bytes KEY = Bytes.ofHex("0a01");
  private static final int TABLE_ID = 0x7a000001;
  private static final String TABLE_KEY = "account/region/Table";
  private static final Derived DERIVED =
      new Derived(List.of(), new StreamSchema(StreamView.NEW_IMAGE, "label"), "ttl");
  private static final TableSchema SCHEMA =
      new TableSchema(TABLE_ID, 2, "Table", new KeyAttribute("id", KeyType.S), null, 1, DERIVED);
  private static final PartitionRecord PARTITION =
      new PartitionRecord(1, KEY, null, 2, List.of("n1", "n2"), "n1", true, List.of(3L));
  private static final Map<ShardId, ShardCheckpoint> CHECKPOINTS =
      Map.of(new ShardId(1, 2), new ShardCheckpoint(new SequenceNumber(3, 4), true));

  private GoldenBytes golden;

  @Test
  void commandsKeepTheirBytes() throws IOException {
    golden = GoldenBytes.open("metadata-commands");
    clusterCommands();
    tableCommands();
    jobCommands();
    triggerCommands();
    golden.check("stamp", MetadataStamp.encode(ClusterTime.exact(1), Metadata.EMPTY));
    var finalized = new MetadataDraft(Metadata.EMPTY, 1, 0);
    finalized.raiseClusterVersion(3);
    golden.check(
        "stamp at version 3", MetadataStamp.encode(new ClusterTime(2, 1, 3), finalized.finish()));
    golden.requireEveryCaseOf(MetadataCommand.class, JobSpec.class, TriggerTarget.class);
    golden.verify();
  }

  private void clusterCommands() throws IOException {
    check("form cluster", new FormCluster("cluster", 1));
    check("form cluster at version 2", new FormCluster("cluster", 2));
    check("raise cluster version", new RaiseClusterVersion(2));
    check(
        "change properties",
        new MetadataCommand.ChangeProperties(
            List.of(
                PropertyChange.put("a", "1"),
                PropertyChange.remove("b"),
                PropertyChange.replace("c", "2", "3"))));
    check("keep streams", new KeepStreams(1000));
    check(
        "keep streams in a term",
        new MetadataCodec.Requested(Bytes.EMPTY, new KeepStreams(1000), 7));
    check("admit member", new AdmitMember("c1", "folder", "lost"));
    golden.checkReadable(
        "admit node",
        new MetadataCodec.Requested(REQUEST_ID, admitNode(VersionRange.FIRST_RELEASE)),
        bytes -> MetadataCodec.decode(ByteBuffer.wrap(bytes)));
    check("admit node with versions", admitNode(new VersionRange(2, 3)));
    check(
        "change replicas",
        new MetadataCommand.ChangeReplicas(
            List.of(
                new MetadataCommand.ChangeReplicas.Change(3, List.of("n1", "n2"), List.of("n1"))),
            List.of(
                new PartitionRecovery(
                        3, PartitionRecovery.Phase.PROMOTING, 1_000_002, "n1", 2, List.of("n2"))
                    .replacing(null))));
    check(
        "readmit node",
        new MetadataCommand.ReadmitNode(
            new Registration(
                "c", "n1", "r", "A", "h", "h:1", "h:2", "h:3", "", new VersionRange(1, 5))));
    check("remove node", new MetadataCommand.RemoveNode("n1"));
    check("cut keyspace", new CutKeyspace(List.of(PARTITION)));
    check("activate partition", new ActivatePartition(1));
    check("replace voter", new ReplaceVoter(1, "n1", "n2"));
  }

  private static AdmitNode admitNode(VersionRange versions) {
    return new AdmitNode(
        new Registration("cluster", "n1", "region", "A", "h", "h:1", "h:2", "h:3", "n0", versions));
  }

  private void tableCommands() throws IOException {
    check("create table", new CreateTable("account", "region", SCHEMA, "uuid", "definition", 2));
    check(
        "create table with properties",
        new CreateTable("account", "region", SCHEMA, "uuid", "definition", 2, Map.of("a", "1")));
    check("activate table", new ActivateTable(TABLE_KEY, TABLE_ID, 2));
    check("update table", new UpdateTable(TABLE_KEY, TABLE_ID, 2, DERIVED, "now", "next", 4));
    check("complete vector index", new MetadataCommand.CompleteVectorIndex(TABLE_KEY, 3));
    check("complete index", new CompleteIndex(TABLE_KEY, TABLE_ID, 2, 3));
    check("delete table", new DeleteTable(TABLE_KEY, 2));
    check("end load", new MetadataCommand.EndLoad(TABLE_KEY, TABLE_ID, true));
    check("split load", new MetadataCommand.SplitLoad(TABLE_KEY, TABLE_ID, 4));
    check("remove table", new RemoveTable(TABLE_KEY, TABLE_ID));
  }

  private void jobCommands() throws IOException {
    check("submit split", new SubmitJob(new JobSpec.Split(1, KEY, 2), "origin"));
    check("submit split in the middle", new SubmitJob(new JobSpec.Split(1, null, 0), ""));
    check("submit merge", new SubmitJob(new JobSpec.Merge(1, 2), ""));
    check("submit move", new SubmitJob(new JobSpec.Move(1, "n1", "n2"), ""));
    check("submit transfer", new SubmitJob(new JobSpec.Transfer(1, "n2"), ""));
    check("submit drain", new SubmitJob(new JobSpec.Drain("n1"), ""));
    check("submit undrain", new SubmitJob(new JobSpec.Undrain("n1"), ""));
    check("submit with a reason", new SubmitJob(new JobSpec.Merge(1, 2), "balancer", "cold"));
    check("note progress", new NoteProgress(1, "progress"));
    check("end job", new EndJob(1, "failure"));
    check("split partition", new SplitPartition(1, KEY));
    check("merge partitions", new MergePartitions(1));
  }

  private void triggerCommands() throws IOException {
    check("add HTTP trigger", new AddTrigger(spec(new TriggerTarget.Http("http://127.0.0.1/"))));
    check(
        "add HTTP trigger with a header",
        new AddTrigger(
            spec(new TriggerTarget.Http("http://127.0.0.1/", "trigger-authorization/1"))));
    var http = spec(new TriggerTarget.Http("http://127.0.0.1/"));
    check(
        "add trigger with a creator",
        new AddTrigger(
            new TriggerSpec(
                "account", "region", "Table", "label", http.target(), http.options(), "creator")));
    check("add command trigger", new AddTrigger(spec(new TriggerTarget.Command("cat"))));
    check("add folder trigger", new AddTrigger(spec(new TriggerTarget.Folder("/out"))));
    check("pause trigger", new PauseTrigger(1, true));
    check("remove trigger", new RemoveTrigger(1));
    check("take trigger", new TakeTrigger(1, 2, "router"));
    var progress = new TriggerProgress(1, 2, true, CHECKPOINTS, Set.of(new ShardId(5, 6)), true);
    check("note triggers", new NoteTriggers(List.of(progress)));
  }

  @Test
  void theStateFileKeepsItsBytes() throws IOException {
    golden = GoldenBytes.open("metadata-state");
    checkState("state", metadata(image(), jobs(), results()));
    checkState("state at version 2", metadata(image().withClusterVersion(2), Map.of(), List.of()));
    var properties = ClusterProperties.EMPTY.with("key", "value");
    checkState(
        "state with properties",
        metadata(image().withClusterVersion(2).withProperties(properties), Map.of(), List.of()));
    checkState("state after a split by the balancer", balancedState());
    golden.requireEveryCaseOf(
        MetadataResult.class, TableChange.class, TableRecord.Status.class, JobRecord.State.class);
    golden.verify();
  }

  private static Metadata metadata(
      ClusterImage image, Map<Long, JobRecord> jobs, List<MetadataResult> results) {
    var remembered = OrderedPMap.<Bytes, Metadata.Remembered>empty();
    for (var result : results) {
      var requestId = Bytes.utf8("request " + remembered.size());
      remembered = remembered.plus(requestId, new Metadata.Remembered(900, result));
    }
    return new Metadata(
        image,
        1000,
        Map.of("c1", "folder"),
        2,
        3,
        4,
        new TreeMap<>(jobs),
        5,
        new TreeMap<>(Map.of(1L, trigger())),
        remembered);
  }

  private static Metadata balancedState() {
    var child = new PartitionRecord(2, KEY, null, 2, List.of("n1"), "n1", true, List.of(), true);
    var image =
        new ClusterImage("cluster", 8, Map.of(), new TreeMap<>(Map.of(KEY, child)), Map.of());
    var job = JobRecord.of(1, new JobSpec.Split(1, KEY, 2), JobRecord.BALANCER, "hot", 5);
    return metadata(image.withClusterVersion(2), Map.of(1L, job), List.of());
  }

  private static ClusterImage image() {
    var node = new NodeRecord("n1", "region", "A", "h", "h:1", "h:2", "h:3", "n2", true);
    var table = table(TableRecord.Status.ACTIVE);
    var ended = new EndedStream(table, 800);
    return new ClusterImage(
        "cluster",
        8,
        Map.of("n1", node),
        new TreeMap<>(Map.of(KEY, PARTITION)),
        Map.of(TABLE_KEY, table),
        Map.of(ended.key(), ended),
        2000);
  }

  private static Map<Long, JobRecord> jobs() {
    return Map.of(1L, job(1, JobRecord.State.DONE), 2L, job(2, JobRecord.State.FAILED));
  }

  private static List<MetadataResult> results() {
    return List.of(
        new MetadataResult.Done(),
        new MetadataResult.Admitted("n1"),
        new MetadataResult.Table(new TableChange.Accepted(table(TableRecord.Status.CREATING), 7)),
        new MetadataResult.Table(new TableChange.Exists(table(TableRecord.Status.ACTIVE))),
        new MetadataResult.Table(new TableChange.InUse(table(TableRecord.Status.DELETING))),
        new MetadataResult.Table(new TableChange.Changed(table(TableRecord.Status.UPDATING))),
        new MetadataResult.Table(new TableChange.NotFound()),
        new MetadataResult.Job(job(3, JobRecord.State.RUNNING)),
        new MetadataResult.Trigger(trigger()),
        new MetadataResult.Refused("reason"),
        new MetadataResult.TableIdTaken());
  }

  private static TableRecord table(TableRecord.Status status) {
    return new TableRecord(
        "account", "region", SCHEMA, status, 700, "uuid", "now", 2, "next", 4, List.of(5));
  }

  private static JobRecord job(long id, JobRecord.State state) {
    return new JobRecord(id, new JobSpec.Merge(1, 2), "origin", "", state, "progress", "why", 5, 6);
  }

  private static TriggerRecord trigger() {
    var spec = spec(new TriggerTarget.Command("cat"));
    return new TriggerRecord(1, spec, true, 2, "router", true, CHECKPOINTS, 600);
  }

  private static TriggerSpec spec(TriggerTarget target) {
    var options =
        new TriggerOptions(
            10,
            Duration.ofSeconds(2),
            true,
            List.of("{}"),
            3,
            60,
            true,
            true,
            "/dead",
            Duration.ofSeconds(4));
    return new TriggerSpec("account", "region", "Table", "label", target, options);
  }

  private void check(String name, MetadataCommand command) throws IOException {
    check(name, new MetadataCodec.Requested(REQUEST_ID, command));
  }

  private void check(String name, MetadataCodec.Requested requested) throws IOException {
    golden.check(
        name,
        requested,
        MetadataCodec::encode,
        bytes -> MetadataCodec.decode(ByteBuffer.wrap(bytes)));
  }

  private void checkState(String name, Metadata metadata) throws IOException {
    golden.check(
        name,
        new PlacedMetadata(new LogPosition(3, 9), metadata),
        state -> {
          var bytes = new ByteArrayOutputStream();
          MetadataStateCodec.write(state, bytes);
          return bytes.toByteArray();
        },
        bytes -> MetadataStateCodec.read(new ByteArrayInputStream(bytes)));
  }
}
