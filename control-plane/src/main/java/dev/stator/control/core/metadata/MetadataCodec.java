package dev.stator.control.core.metadata;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import dev.stator.control.core.metadata.MetadataCommand.ActivatePartition;
import dev.stator.control.core.metadata.MetadataCommand.ActivateTable;
import dev.stator.control.core.metadata.MetadataCommand.AddTrigger;
import dev.stator.control.core.metadata.MetadataCommand.AdmitMember;
import dev.stator.control.core.metadata.MetadataCommand.AdmitNode;
import dev.stator.control.core.metadata.MetadataCommand.ChangeProperties;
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
import dev.stator.control.core.metadata.MetadataCommand.ReadmitNode;
import dev.stator.control.core.metadata.MetadataCommand.RemoveNode;
import dev.stator.control.core.metadata.MetadataCommand.RemoveTable;
import dev.stator.control.core.metadata.MetadataCommand.RemoveTrigger;
import dev.stator.control.core.metadata.MetadataCommand.ReplaceVoter;
import dev.stator.control.core.metadata.MetadataCommand.SplitPartition;
import dev.stator.control.core.metadata.MetadataCommand.SubmitJob;
import dev.stator.control.core.metadata.MetadataCommand.TakeTrigger;
import dev.stator.control.core.metadata.MetadataCommand.UpdateTable;
import dev.stator.model.Bytes;
import dev.stator.model.version.Format;
import dev.stator.model.version.UnsupportedVersionException;
import dev.stator.proto.cluster.ClusterCodec;
import dev.stator.proto.cluster.JobCodec;
import dev.stator.proto.cluster.PropertyCodec;
import dev.stator.proto.cluster.VersionedEnvelope;
import dev.stator.proto.log.SchemaCodec;
import dev.stator.proto.node.RegistrationCodec;
import dev.stator.proto.trigger.TriggerCodec;
import dev.stator.proto.upgrade.VersionCodec;
import dev.stator.proto.wire.MetadataCommandMessage;
import java.io.IOException;
import java.nio.ByteBuffer;

/** Encodes and decodes the commands of the control plane's log. */
public final class MetadataCodec {
  private static final Format FORMAT = Format.only(1);

  private MetadataCodec() {}

  /**
   * A command and the request it belongs to, whose id may be empty.
   *
   * @param fencedTerm the only Raft term in which the command takes effect, or {@link #ANY_TERM}.
   *     Only the logs of earlier releases have a term here
   */
  public record Requested(Bytes requestId, MetadataCommand command, long fencedTerm) {
    public static final long ANY_TERM = 0;

    public Requested(Bytes requestId, MetadataCommand command) {
      this(requestId, command, ANY_TERM);
    }

    public boolean appliesIn(long term) {
      return fencedTerm == ANY_TERM || fencedTerm == term;
    }
  }

  public static byte[] encode(Bytes requestId, MetadataCommand command) {
    return encode(new Requested(requestId, command));
  }

  public static byte[] encode(Requested requested) {
    var message =
        MetadataCommandMessage.newBuilder()
            .setRequestId(ByteString.copyFrom(requested.requestId().buffer()))
            .setFencedTerm(requested.fencedTerm());
    switch (requested.command()) {
      case FormCluster(var clusterId, var version) ->
          message
              .getFormClusterBuilder()
              .setClusterId(clusterId)
              .setClusterVersion(VersionCodec.encode(version));
      case RaiseClusterVersion(var version) -> message.setRaiseClusterVersion(version);
      case ChangeProperties(var changes) ->
          message.getChangePropertiesBuilder().addAllChanges(PropertyCodec.encode(changes));
      case KeepStreams(var retentionMillis) -> message.setKeepStreams(retentionMillis);
      case AdmitMember(var member, var folder, var lost) ->
          message
              .getAdmitMemberBuilder()
              .setMemberId(member)
              .setFolderId(folder)
              .setLostFolderId(lost);
      case AdmitNode(var node) -> message.setAdmitNode(RegistrationCodec.encode(node));
      case ReadmitNode(var node) -> message.setReadmitNode(RegistrationCodec.encode(node));
      case MetadataCommand.ChangeReplicas change ->
          message.setChangeReplicas(ChangeReplicasCodec.encode(change));
      case RemoveNode(var nodeId) -> message.setRemoveNode(nodeId);
      case CutKeyspace(var partitions) -> {
        var cut = message.getCutKeyspaceBuilder();
        partitions.forEach(partition -> cut.addPartitions(ClusterCodec.encode(partition)));
      }
      case ActivatePartition(var id) -> message.getActivatePartitionBuilder().setPartitionId(id);
      case ReplaceVoter(var id, var oldNode, var newNode) ->
          message
              .getReplaceVoterBuilder()
              .setPartitionId(id)
              .setOldNode(oldNode)
              .setNewNode(newNode);
      case CreateTable(
              var account,
              var region,
              var schema,
              var uuid,
              var definition,
              var partitions,
              var properties) ->
          message
              .getCreateTableBuilder()
              .setAccount(account)
              .setRegion(region)
              .setSchema(SchemaCodec.toMessage(schema))
              .setTableUuid(uuid)
              .setDefinition(definition)
              .setPartitions(partitions)
              .putAllProperties(properties);
      case ActivateTable(var key, var tableId, var version) ->
          message
              .getActivateTableBuilder()
              .setTableKey(key)
              .setTableId(tableId)
              .setSchemaVersion(version);
      case UpdateTable change -> message.setUpdateTable(encode(change));
      case CompleteIndex(var key, var tableId, var version, var indexId) ->
          message
              .getCompleteIndexBuilder()
              .setTableKey(key)
              .setTableId(tableId)
              .setSchemaVersion(version)
              .setIndexId(indexId);
      case MetadataCommand.CompleteVectorIndex(var key, var indexId) ->
          message.getCompleteVectorIndexBuilder().setTableKey(key).setIndexId(indexId);
      case DeleteTable(var key, var revision, var tableId) ->
          message
              .getDeleteTableBuilder()
              .setTableKey(key)
              .setRevision(revision)
              .setTableId(tableId);
      case MetadataCommand.EndLoad(var key, var tableId, var complete) ->
          message.getEndLoadBuilder().setTableKey(key).setTableId(tableId).setComplete(complete);
      case MetadataCommand.SplitLoad(var key, var tableId, var partitions) ->
          message
              .getSplitLoadBuilder()
              .setTableKey(key)
              .setTableId(tableId)
              .setPartitions(partitions);
      case RemoveTable(var key, var tableId) ->
          message.getRemoveTableBuilder().setTableKey(key).setTableId(tableId);
      case SubmitJob(var spec, var origin, var reason) ->
          message
              .getSubmitJobBuilder()
              .setSpec(JobCodec.encode(spec))
              .setOrigin(origin)
              .setReason(reason);
      case NoteProgress(var jobId, var progress) ->
          message.getNoteProgressBuilder().setJobId(jobId).setProgress(progress);
      case EndJob(var jobId, var failure) ->
          message.getEndJobBuilder().setJobId(jobId).setFailure(failure);
      case MergePartitions(var jobId) -> message.getMergePartitionsBuilder().setJobId(jobId);
      case AddTrigger(var spec) -> message.setAddTrigger(TriggerCodec.encode(spec));
      case PauseTrigger(var id, var paused) ->
          message.getPauseTriggerBuilder().setTriggerId(id).setPaused(paused);
      case RemoveTrigger(var id) -> message.setRemoveTrigger(id);
      case TakeTrigger(var id, var token, var router) ->
          message.getTakeTriggerBuilder().setTriggerId(id).setToken(token).setRouter(router);
      case NoteTriggers(var progress) ->
          message
              .getNoteTriggersBuilder()
              .addAllProgress(progress.stream().map(TriggerCodec::encode).toList());
      case SplitPartition(var jobId, var at) ->
          message
              .getSplitPartitionBuilder()
              .setJobId(jobId)
              .setAt(ByteString.copyFrom(at.buffer()));
    }
    return VersionedEnvelope.bytes(FORMAT.number(), message.build());
  }

  /**
   * @throws IOException if this version does not know the command. The caller must not skip it
   */
  public static Requested decode(ByteBuffer bytes) throws IOException {
    var array = new byte[bytes.remaining()];
    bytes.get(array);
    try {
      var message = MetadataCommandMessage.parseFrom(VersionedEnvelope.body(FORMAT, array));
      return new Requested(
          Bytes.wrap(message.getRequestId().toByteArray()),
          command(message),
          message.getFencedTerm());
    } catch (InvalidProtocolBufferException e) {
      throw new IOException("Not a metadata command", e);
    }
  }

  private static MetadataCommand command(MetadataCommandMessage message) throws IOException {
    return switch (message.getCommandCase()) {
      case FORM_CLUSTER ->
          new FormCluster(
              message.getFormCluster().getClusterId(),
              VersionCodec.decode(message.getFormCluster().getClusterVersion()));
      case RAISE_CLUSTER_VERSION -> new RaiseClusterVersion(message.getRaiseClusterVersion());
      case CHANGE_PROPERTIES ->
          new ChangeProperties(
              PropertyCodec.decode(message.getChangeProperties().getChangesList()));
      case KEEP_STREAMS -> new KeepStreams(message.getKeepStreams());
      case ADMIT_MEMBER ->
          new AdmitMember(
              message.getAdmitMember().getMemberId(),
              message.getAdmitMember().getFolderId(),
              message.getAdmitMember().getLostFolderId());
      case ADMIT_NODE -> new AdmitNode(RegistrationCodec.decode(message.getAdmitNode()));
      case READMIT_NODE -> new ReadmitNode(RegistrationCodec.decode(message.getReadmitNode()));
      case CHANGE_REPLICAS -> ChangeReplicasCodec.decode(message.getChangeReplicas());
      case REMOVE_NODE -> new RemoveNode(message.getRemoveNode());
      case CUT_KEYSPACE ->
          new CutKeyspace(
              message.getCutKeyspace().getPartitionsList().stream()
                  .map(ClusterCodec::decode)
                  .toList());
      case ACTIVATE_PARTITION ->
          new ActivatePartition(message.getActivatePartition().getPartitionId());
      case REPLACE_VOTER -> {
        var replacement = message.getReplaceVoter();
        yield new ReplaceVoter(
            replacement.getPartitionId(), replacement.getOldNode(), replacement.getNewNode());
      }
      case CREATE_TABLE -> {
        var table = message.getCreateTable();
        yield new CreateTable(
            table.getAccount(),
            table.getRegion(),
            SchemaCodec.fromMessage(table.getSchema()),
            table.getTableUuid(),
            table.getDefinition(),
            Math.max(1, table.getPartitions()),
            table.getPropertiesMap());
      }
      case ACTIVATE_TABLE ->
          new ActivateTable(
              message.getActivateTable().getTableKey(),
              message.getActivateTable().getTableId(),
              message.getActivateTable().getSchemaVersion());
      case UPDATE_TABLE -> decode(message.getUpdateTable());
      case COMPLETE_VECTOR_INDEX ->
          new MetadataCommand.CompleteVectorIndex(
              message.getCompleteVectorIndex().getTableKey(),
              message.getCompleteVectorIndex().getIndexId());
      case COMPLETE_INDEX ->
          new CompleteIndex(
              message.getCompleteIndex().getTableKey(),
              message.getCompleteIndex().getTableId(),
              message.getCompleteIndex().getSchemaVersion(),
              message.getCompleteIndex().getIndexId());
      case DELETE_TABLE ->
          new DeleteTable(
              message.getDeleteTable().getTableKey(),
              message.getDeleteTable().getRevision(),
              message.getDeleteTable().getTableId());
      case END_LOAD ->
          new MetadataCommand.EndLoad(
              message.getEndLoad().getTableKey(),
              message.getEndLoad().getTableId(),
              message.getEndLoad().getComplete());
      case SPLIT_LOAD ->
          new MetadataCommand.SplitLoad(
              message.getSplitLoad().getTableKey(),
              message.getSplitLoad().getTableId(),
              message.getSplitLoad().getPartitions());
      case REMOVE_TABLE ->
          new RemoveTable(
              message.getRemoveTable().getTableKey(), message.getRemoveTable().getTableId());
      case SUBMIT_JOB ->
          new SubmitJob(
              JobCodec.decode(message.getSubmitJob().getSpec()),
              message.getSubmitJob().getOrigin(),
              message.getSubmitJob().getReason());
      case NOTE_PROGRESS ->
          new NoteProgress(
              message.getNoteProgress().getJobId(), message.getNoteProgress().getProgress());
      case END_JOB -> new EndJob(message.getEndJob().getJobId(), message.getEndJob().getFailure());
      case SPLIT_PARTITION ->
          new SplitPartition(
              message.getSplitPartition().getJobId(),
              Bytes.wrap(message.getSplitPartition().getAt().toByteArray()));
      case MERGE_PARTITIONS -> new MergePartitions(message.getMergePartitions().getJobId());
      case ADD_TRIGGER -> new AddTrigger(TriggerCodec.decode(message.getAddTrigger()));
      case PAUSE_TRIGGER ->
          new PauseTrigger(
              message.getPauseTrigger().getTriggerId(), message.getPauseTrigger().getPaused());
      case REMOVE_TRIGGER -> new RemoveTrigger(message.getRemoveTrigger());
      case TAKE_TRIGGER ->
          new TakeTrigger(
              message.getTakeTrigger().getTriggerId(),
              message.getTakeTrigger().getToken(),
              message.getTakeTrigger().getRouter());
      case NOTE_TRIGGERS ->
          new NoteTriggers(
              message.getNoteTriggers().getProgressList().stream()
                  .map(TriggerCodec::decode)
                  .toList());
      case COMMAND_NOT_SET ->
          throw new UnsupportedVersionException(
              "The control plane's log", "it has an unknown command");
    };
  }

  private static MetadataCommandMessage.UpdateTable encode(UpdateTable change) {
    var message =
        MetadataCommandMessage.UpdateTable.newBuilder()
            .setTableKey(change.tableKey())
            .setTableId(change.tableId())
            .setRevision(change.revision())
            .setDefinition(change.definition())
            .setNextDefinition(change.nextDefinition())
            .setPartitions(change.partitions());
    message.setDerived(SchemaCodec.toMessage(change.derived()));
    return message.build();
  }

  private static UpdateTable decode(MetadataCommandMessage.UpdateTable message) {
    return new UpdateTable(
        message.getTableKey(),
        message.getTableId(),
        message.getRevision(),
        SchemaCodec.fromMessage(message.getDerived()),
        message.getDefinition(),
        message.getNextDefinition(),
        Math.max(1, message.getPartitions()));
  }
}
