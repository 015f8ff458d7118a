package dev.stator.deploy.local;

import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.OneofDescriptor;
import com.google.protobuf.Message;
import dev.stator.proto.wire.Command;
import dev.stator.testing.Checkout;
import io.grpc.MethodDescriptor;
import io.grpc.ServiceDescriptor;
import java.io.IOException;
import java.nio.file.Files;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;

/**
 * Names gRPC methods, such as {@code NodeService/Verify}, and partition commands, such as {@code
 * feed.add}. The lists hold those that need no test with a lost reply.
 */
final class InternalCalls {
  /** These change nothing that outlasts the call or its stream, except for timers. */
  static final Set<String> READ_ONLY =
      names(
          """
          BalancerService/BalancerStatus
          ControlPlaneService/IndexBuilds ControlPlaneService/Jobs ControlPlaneService/Members
          ControlPlaneService/MemberVersions ControlPlaneService/Triggers
          ControlPlaneService/UpgradeStatus ControlPlaneService/Watch
          DiagnosticsService/AttachRouter DiagnosticsService/DiagnoseMember
          DiagnosticsService/DiagnoseRouter DiagnosticsService/ListRouters
          DiagnosticsService/ReadHealth DiagnosticsService/ReadSlowRequests
          DiagnosticsService/ReadMemberFile DiagnosticsService/ReadRouterFile
          DiagnosticsService/RouterHeartbeat
          FeedService/InspectFeed FeedService/ReadFeed
          GlobalTableService/InspectTable
          HeatService/HotKeys HeatService/Overview
          HistoryService/CopyHistory HistoryService/ReadHeatGrid HistoryService/ReadRangeLoad
          HistoryService/ReadSeries HistoryService/ReadThrottles HistoryService/ReadUsage
          HistoryService/ReadEvents HistoryService/ReadNodeSeries HistoryService/ReadTableSeries
          HistoryService/ReadLoadPeriod
          KeyService/KeyStatus
          LinkService/GetState
          MemberRelayService/Ping MemberRelayService/Relay
          NodeRelayService/Ping NodeRelayService/Relay
          MemberService/FetchState MemberService/SeesLeader
          MembershipService/DescribeMember
          MetadataBackupService/DescribeRestore MetadataBackupService/FetchMetadata
          MetadataBackupService/FetchSavedMetadata
          NodeCounterService/ReadCounter
          NodeDiagnosticsService/DiagnoseNode NodeDiagnosticsService/ReadNodeFile
          NodeService/CopyPartition NodeService/DigestAt NodeService/FetchSnapshot
          NodeService/IndexProgress NodeService/SeesLeader NodeService/Status
          VectorService/VectorIndexStatus
          NodeSurveyService/FetchCachedMap NodeSurveyService/NodeGeneration NodeSurveyService/SurveyNode
          RecoveryService/AbandonedReplicas RecoveryService/PlanRecovery
          RegionComparisonService/CheckDrained RegionComparisonService/SummarizeRange
          ReplicaRecoveryService/AbandonedReplicas ReplicaRecoveryService/InspectReplicas
          ReplicaRecoveryService/InspectTransactions
          ScrubService/FetchComparedState ScrubService/MemberDigest
          TailService/FollowTail
          """);

  /**
   * The caller sends these once, and examines the state before it sends another. {@code
   * LateOrdersTest} delivers the control plane's StopReplica late, and {@link LateDelivery} a
   * RestoreMetadata.
   *
   * <p>An operator's StopReplica has no token, because a replica that differs must stop under any
   * leader. If the replica has been rebuilt before the call arrives, it is rebuilt again. That
   * loses no data: its files are deleted only after the other replicas are verified as equal.
   */
  static final Set<String> NEVER_RETRIED =
      names("MetadataBackupService/RestoreMetadata NodeService/StopReplica");

  /**
   * Only a partition's own leader proposes these commands, so no RPC carries them in these tests. A
   * node that is short of disk space also sends two of them. Late copies are harmless: trim_streams
   * names fixed positions of a deleted table, and apply compares the backlog with feed.limit again.
   * A node whose disk fails sends stop_outvoted, and a late copy only causes another rebuild.
   */
  static final Set<String> NEVER_SENT =
      names(
          """
          adopt adopt_begin adopt_cancel adopt_outcomes adopt_rows adopt_settled expire feed.limit
          freeze indexes_shipped list_expiries prepare_split raise_semantics_version raise_shard_floor
          reindex roll_shards skip_sequence_numbers split split_done stop_outvoted
          transaction.expire_ledger trim_receipts trim_streams verify
          """);

  private static final Pattern SERVICE = Pattern.compile("(?m)^\\s*service\\s+(\\w+)");
  private static final OneofDescriptor BODY =
      Command.getDescriptor().findFieldByName("item_write").getContainingOneof();

  private InternalCalls() {}

  private static Set<String> names(String text) {
    return Set.of(text.strip().split("\\s+"));
  }

  /** Returns every method and command that the protobuf descriptors declare. */
  static Set<String> all() throws IOException, ReflectiveOperationException {
    var names = new TreeSet<String>();
    try (var files = Files.walk(Checkout.ROOT.resolve("proto/src/main/proto"))) {
      for (var file : files.filter(Files::isRegularFile).toList()) {
        for (var match : SERVICE.matcher(Files.readString(file)).results().toList()) {
          var generated = Class.forName("dev.stator.proto.wire." + match.group(1) + "Grpc");
          var service =
              (ServiceDescriptor) generated.getMethod("getServiceDescriptor").invoke(null);
          service.getMethods().forEach(method -> names.add(nameOf(method)));
        }
      }
    }
    for (var body : BODY.getFields()) {
      if (isFamily(body)) {
        actions(body).getFields().forEach(each -> names.add(body.getName() + "." + each.getName()));
      } else {
        names.add(body.getName());
      }
    }
    return names;
  }

  static String nameOf(MethodDescriptor<?, ?> method) {
    return method.getFullMethodName().replace("stator.v1.", "");
  }

  static String nameOf(Command command) {
    var body = command.getOneofFieldDescriptor(BODY);
    return isFamily(body)
        ? body.getName()
            + "."
            + ((Message) command.getField(body)).getOneofFieldDescriptor(actions(body)).getName()
        : body.getName();
  }

  private static boolean isFamily(FieldDescriptor body) {
    return body.getType() == FieldDescriptor.Type.MESSAGE
        && body.getMessageType().getName().endsWith("CommandMessage");
  }

  private static OneofDescriptor actions(FieldDescriptor family) {
    return family.getMessageType().getOneofs().getFirst();
  }
}
