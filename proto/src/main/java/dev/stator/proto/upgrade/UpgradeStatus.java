package dev.stator.proto.upgrade;

import dev.stator.model.version.VersionRange;
import dev.stator.proto.wire.UpgradeRequest;
import dev.stator.proto.wire.UpgradeStatusMessage;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;

/**
 * The progress of a rolling upgrade.
 *
 * @param members every process that must support a version before the cluster may use it
 * @param partitionVersions the semantics version by partition ID, or {@link #UNKNOWN}
 */
public record UpgradeStatus(
    int clusterVersion, List<MemberVersion> members, SortedMap<Long, Integer> partitionVersions) {
  /** The version of a partition whose replicas are all unreachable. */
  public static final int UNKNOWN = 0;

  /** About 2 MB. Pages are large, because the leader surveys the nodes for each. */
  static final int PAGE_PARTITIONS = 250_000;

  /** The steps of an upgrade. */
  public enum State {
    /**
     * No reachable member supports a newer version, and all partitions have the cluster version.
     */
    CURRENT,
    /** Some members support a newer version, but others are older or unreachable. */
    BLOCKED,
    /** All members support a newer version. */
    READY,
    /** Some partitions have not reached the cluster version yet. */
    FINALIZING
  }

  public UpgradeStatus {
    members = List.copyOf(members);
    partitionVersions = Collections.unmodifiableSortedMap(new TreeMap<>(partitionVersions));
  }

  public State state() {
    if (targetVersion() > clusterVersion) {
      return blockers().isEmpty() ? State.READY : State.BLOCKED;
    }
    return pendingPartitions().isEmpty() ? State.CURRENT : State.FINALIZING;
  }

  /** Returns the newest version that any member supports, and at least the cluster version. */
  public int targetVersion() {
    return members.stream()
        .map(MemberVersion::supported)
        .filter(Objects::nonNull)
        .mapToInt(VersionRange::newest)
        .reduce(clusterVersion, Math::max);
  }

  /** Returns the members that keep the cluster from moving to the target version. */
  public List<MemberVersion> blockers() {
    int target = targetVersion();
    return members.stream()
        .filter(member -> target > clusterVersion && !member.supports(target))
        .toList();
  }

  /** Returns the IDs of the partitions that are not known to have the cluster version. */
  public List<Long> pendingPartitions() {
    return partitionVersions.entrySet().stream()
        .filter(partition -> partition.getValue() < clusterVersion)
        .map(Map.Entry::getKey)
        .toList();
  }

  public UpgradeStatusMessage encode() {
    return encode(UpgradeRequest.getDefaultInstance());
  }

  /** Returns the page that a request asks for. */
  public UpgradeStatusMessage encode(UpgradeRequest request) {
    var message = UpgradeStatusMessage.newBuilder().setClusterVersion(clusterVersion);
    members.forEach(member -> message.addMembers(member.encode()));
    for (var partition : partitionVersions.tailMap(request.getAfterPartitionId() + 1).entrySet()) {
      if (request.getPaged() && message.getPartitionsCount() == PAGE_PARTITIONS) {
        return message.setMorePartitions(true).build();
      }
      message
          .addPartitionsBuilder()
          .setPartitionId(partition.getKey())
          .setSemanticsVersion(partition.getValue());
    }
    return message.build();
  }

  /** Decodes a first page, with the partitions of all further pages. */
  public static UpgradeStatus decodePages(
      UpgradeStatusMessage first, Function<UpgradeRequest, UpgradeStatusMessage> fetch) {
    var all = first.toBuilder();
    var page = first;
    while (page.getMorePartitions()) {
      page =
          fetch.apply(
              UpgradeRequest.newBuilder()
                  .setPaged(true)
                  .setAfterPartitionId(page.getPartitionsList().getLast().getPartitionId())
                  .build());
      all.addAllPartitions(page.getPartitionsList());
    }
    return decode(all.build());
  }

  public static UpgradeStatus decode(UpgradeStatusMessage message) {
    var partitions = new TreeMap<Long, Integer>();
    for (var partition : message.getPartitionsList()) {
      partitions.put(partition.getPartitionId(), partition.getSemanticsVersion());
    }
    return new UpgradeStatus(
        message.getClusterVersion(),
        message.getMembersList().stream().map(MemberVersion::decode).toList(),
        partitions);
  }
}
