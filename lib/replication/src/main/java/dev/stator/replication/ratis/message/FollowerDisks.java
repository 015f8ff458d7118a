package dev.stator.replication.ratis.message;

import dev.stator.replication.DiskNotice;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.thirdparty.com.google.protobuf.UnknownFieldSet;

/**
 * Tracks the {@link DiskNotice}s of one group's followers. A follower repeats its notice in every
 * append reply, in protobuf fields that Ratis and earlier releases ignore. Thread-safe.
 */
public final class FollowerDisks {
  private static final int LEVEL_FIELD = 1_020;
  private static final int HELD_FIELD = 1_021;

  /** A level is sent as its index in this list. */
  private static final List<DiskNotice.Level> LEVELS =
      List.of(DiskNotice.Level.ENOUGH, DiskNotice.Level.LOW, DiskNotice.Level.EXHAUSTED);

  /**
   * @param configurations the sets of voters in each of which a commit needs a majority
   */
  private record Report(DiskNotice notice, List<Set<String>> configurations) {
    boolean isVoter(String follower) {
      return configurations.stream().anyMatch(voters -> voters.contains(follower));
    }
  }

  private final Map<String, Report> reports = new ConcurrentHashMap<>();
  private final Set<String> unreachable = ConcurrentHashMap.newKeySet();
  private volatile boolean sentNotice;

  /** On a follower: whether the leader needs append replies, which batched heartbeats lack. */
  public boolean hasUnsent(DiskNotice own) {
    return sentNotice || !own.isNone();
  }

  /** On a follower: adds its notice to a reply. */
  public AppendEntriesReplyProto addTo(AppendEntriesReplyProto reply, DiskNotice own) {
    sentNotice = !own.isNone();
    if (own.isNone()) {
      return reply;
    }
    var held = UnknownFieldSet.Field.newBuilder();
    own.heldIds().forEach(held::addFixed32);
    var fields =
        UnknownFieldSet.newBuilder()
            .addField(
                LEVEL_FIELD,
                UnknownFieldSet.Field.newBuilder().addVarint(LEVELS.indexOf(own.level())).build())
            .addField(HELD_FIELD, held.build());
    return reply.toBuilder().mergeUnknownFields(fields.build()).build();
  }

  /**
   * On the leader: records the notice of a reply.
   *
   * @param configurations returns the voters, and during a change also the previous ones
   */
  public void readFrom(
      String follower, AppendEntriesReplyProto reply, Supplier<List<Set<String>>> configurations) {
    unreachable.remove(follower);
    var fields = reply.getUnknownFields();
    if (!fields.hasField(LEVEL_FIELD)) {
      reports.remove(follower);
      return;
    }
    long code = fields.getField(LEVEL_FIELD).getVarintList().getFirst();
    var level = LEVELS.get(Math.clamp(code, 0, LEVELS.size() - 1));
    var notice = new DiskNotice(level, Set.copyOf(fields.getField(HELD_FIELD).getFixed32List()));
    reports.put(follower, new Report(notice, configurations.get()));
  }

  /** On the leader: records that a request has failed, or that the replication has ended. */
  public void disconnected(String follower) {
    unreachable.add(follower);
    reports.remove(follower);
  }

  /** Whether a follower would accept new data as the leader. */
  public boolean hasRoom(String follower) {
    return levelOf(follower) == DiskNotice.Level.ENOUGH;
  }

  /** Whether a follower is sent no entries, because it has no room and the others can commit. */
  public boolean isPaused(String follower) {
    var report = reports.get(follower);
    return report != null
        && report.notice.level() == DiskNotice.Level.EXHAUSTED
        && isDispensable(follower, report, level -> level != DiskNotice.Level.EXHAUSTED);
  }

  /**
   * Whether reachable voters of an acceptable level form a majority wherever the follower votes.
   */
  private boolean isDispensable(
      String follower, Report report, Predicate<DiskNotice.Level> acceptable) {
    return report.configurations.stream()
        .filter(voters -> voters.contains(follower))
        .allMatch(voters ->
            voters.stream()
                    .filter(
                        voter -> !unreachable.contains(voter) && acceptable.test(levelOf(voter)))
                    .count()
                > voters.size() / 2);
  }

  private DiskNotice.Level levelOf(String voter) {
    var report = reports.get(voter);
    return report == null ? DiskNotice.Level.ENOUGH : report.notice.level();
  }

  /**
   * Returns the notices that restrict writes. A voter's level counts only if no majority has enough
   * space, so that one full disk does not stop the group. Its held IDs count until it is paused.
   */
  public Map<String, DiskNotice> restrictions() {
    if (reports.isEmpty()) {
      return Map.of();
    }
    var notices = new TreeMap<String, DiskNotice>();
    reports.forEach((follower, report) -> {
      if (report.isVoter(follower) && !isPaused(follower)) {
        var notice =
            isDispensable(follower, report, level -> level == DiskNotice.Level.ENOUGH)
                ? new DiskNotice(DiskNotice.Level.ENOUGH, report.notice.heldIds())
                : report.notice;
        if (!notice.isNone()) {
          notices.put(follower, notice);
        }
      }
    });
    return Collections.unmodifiableMap(notices);
  }
}
