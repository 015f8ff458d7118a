package dev.stator.control.core.metadata.apply;

import dev.stator.control.core.metadata.MetadataCommand;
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
import dev.stator.control.core.metadata.MetadataResult;
import dev.stator.control.core.metadata.MetadataResult.Done;
import dev.stator.control.core.metadata.MetadataResult.Refused;
import dev.stator.control.core.metadata.MetadataResult.TableIdTaken;
import dev.stator.model.Bytes;
import dev.stator.model.version.ClusterVersion;

/**
 * What each command changes: a pure function of the draft and the command, the same on every
 * member.
 */
final class MetadataRules {
  private static final Done DONE = new Done();

  private MetadataRules() {}

  /**
   * @param requestId 16 bytes, or empty. A repeated request gets its earlier result
   */
  static MetadataResult apply(MetadataDraft draft, Bytes requestId, MetadataCommand command) {
    if (requestId.isEmpty()) {
      return apply(draft, command);
    }
    var earlier = draft.remembered(requestId);
    if (earlier != null) {
      return earlier instanceof MetadataResult.Table table
          ? TableResults.restore(table, draft)
          : earlier;
    }
    var result = apply(draft, command);
    switch (result) {
      case Done done -> draft.remember(requestId, done);
      case MetadataResult.Admitted admitted -> draft.remember(requestId, admitted);
      case MetadataResult.Table table -> draft.remember(requestId, TableResults.shrink(table));
      case MetadataResult.Job job -> draft.remember(requestId, job);
      case MetadataResult.Trigger trigger -> draft.remember(requestId, trigger);
      // Not remembered: nothing changed, and a retry may succeed.
      case Refused refused -> {}
      case TableIdTaken taken -> {}
    }
    return result;
  }

  private static MetadataResult apply(MetadataDraft draft, MetadataCommand command) {
    return switch (command) {
      case FormCluster cluster -> formCluster(draft, cluster);
      case RaiseClusterVersion(var version) -> raiseClusterVersion(draft, version);
      case ChangeProperties(var changes) -> PropertyRules.change(draft, changes);
      case KeepStreams(var retentionMillis) -> keepStreams(draft, retentionMillis);
      case AdmitMember member -> admitMember(draft, member);
      case AdmitNode(var node) -> NodeAdmission.admit(draft, node);
      case ReadmitNode(var node) -> NodeAdmission.readmit(draft, node);
      case RemoveNode(var nodeId) -> NodeRemovalRules.remove(draft, nodeId);
      case CutKeyspace cut -> PartitionRules.cut(draft, cut);
      case ActivatePartition(var partitionId) -> PartitionRules.activate(draft, partitionId);
      case MetadataCommand.ChangeReplicas change -> RecoveryRules.changeReplicas(draft, change);
      case ReplaceVoter replacement -> PartitionRules.replaceVoter(draft, replacement);
      case CreateTable table -> TableRules.create(draft, table);
      case ActivateTable activation -> TableRules.activate(draft, activation);
      case UpdateTable change -> TableUpdateRules.update(draft, change);
      case CompleteIndex index -> TableUpdateRules.complete(draft, index);
      case MetadataCommand.CompleteVectorIndex index -> VectorIndexRules.complete(draft, index);
      case DeleteTable deletion -> TableRules.delete(draft, deletion);
      case MetadataCommand.EndLoad end -> LoadRules.end(draft, end);
      case MetadataCommand.SplitLoad split -> LoadRules.split(draft, split);
      case RemoveTable removal -> TableRules.remove(draft, removal);
      case SubmitJob job -> JobRules.submit(draft, job);
      case NoteProgress(var jobId, var progress) -> JobRules.note(draft, jobId, progress);
      case EndJob(var jobId, var failure) -> JobRules.end(draft, jobId, failure);
      case SplitPartition split -> PartitionRules.split(draft, split);
      case MergePartitions(var jobId) -> PartitionRules.merge(draft, jobId);
      case AddTrigger(var spec) -> TriggerRules.add(draft, spec);
      case PauseTrigger(var id, var paused) -> TriggerRules.pause(draft, id, paused);
      case RemoveTrigger(var triggerId) -> TriggerRules.remove(draft, triggerId);
      case TakeTrigger take -> TriggerRules.take(draft, take);
      case NoteTriggers(var progress) -> TriggerRules.note(draft, progress);
    };
  }

  private static MetadataResult formCluster(MetadataDraft draft, FormCluster cluster) {
    if (draft.clusterId().isEmpty()) {
      draft.name(cluster.clusterId());
      return raiseClusterVersion(draft, cluster.clusterVersion());
    }
    return DONE;
  }

  /** A member that is too old stops here, before any command that it could misread. */
  private static MetadataResult raiseClusterVersion(MetadataDraft draft, int version) {
    ClusterVersion.supported().require("The cluster", version);
    draft.raiseClusterVersion(version);
    return DONE;
  }

  private static MetadataResult keepStreams(MetadataDraft draft, long retentionMillis) {
    draft.keepStreams(retentionMillis);
    return DONE;
  }

  private static MetadataResult admitMember(MetadataDraft draft, AdmitMember member) {
    var folder = draft.members().putIfAbsent(member.memberId(), member.folderId());
    if (folder != null && folder.equals(member.lostFolderId())) {
      draft.members().put(member.memberId(), member.folderId());
      return DONE;
    }
    return folder == null || folder.equals(member.folderId())
        ? DONE
        : new Refused(
            "Member "
                + member.memberId()
                + " of the control plane lives in another data folder than this one.");
  }
}
