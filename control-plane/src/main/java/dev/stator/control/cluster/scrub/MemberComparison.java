package dev.stator.control.cluster.scrub;

import dev.stator.control.cluster.membership.ControlPlaneGroup;
import dev.stator.control.core.metadata.MetadataCommand;
import dev.stator.control.core.metadata.MetadataResult;
import dev.stator.control.core.metadata.apply.MetadataState;
import dev.stator.control.core.reconcile.replica.DigestTally;
import dev.stator.model.Bytes;
import dev.stator.model.cluster.PropertyChange;
import dev.stator.proto.membership.MemberDigest;
import dev.stator.rpc.control.RefusedException;
import dev.stator.runtime.concurrent.Parallel;
import dev.stator.runtime.retry.Backoff;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Compares the metadata of the voting members at one log index. Runs on the leader, whose digest
 * counts like any other. Thread-safe.
 */
public final class MemberComparison {
  private static final Logger LOG = LoggerFactory.getLogger(MemberComparison.class);
  private static final Duration APPLY_TIMEOUT = Duration.ofSeconds(3);

  private final ControlPlaneGroup group;
  private final ComparedState own;
  private final ScrubPeers peers;

  public MemberComparison(ControlPlaneGroup group, ComparedState own, ScrubPeers peers) {
    this.group = group;
    this.own = own;
    this.peers = peers;
  }

  /**
   * Returns one digest for each voter. Comparisons run one at a time, because a member keeps only
   * one state.
   *
   * @param repair whether to repair the members that differ from a majority
   */
  public synchronized List<MemberDigest> compare(boolean repair) throws InterruptedException {
    long term = group.servingTerm();
    change(term, PropertyChange.put(ComparedState.REQUEST_KEY, UUID.randomUUID().toString()));
    long index = own.index();
    var digests =
        Parallel.map(
            group.status().voters().stream().sorted().toList(),
            memberId -> awaitDigest(memberId, index));
    var tally = tally(digests);
    if (tally.result() == DigestTally.Result.DIFFERENT) {
      LOG.error(
          "The members' metadata differs at entry {}. Digests: {}. Members to repair: {}",
          index,
          tally.digests(),
          tally.outvoted());
      change(term, PropertyChange.remove(MetadataState.MEMBERS_EQUAL_KEY));
      if (repair) {
        digests.stream()
            .filter(each -> tally.majority().contains(each.memberId()))
            .findFirst()
            .ifPresent(
                majority -> tally.outvoted().forEach(memberId -> repair(memberId, majority)));
      }
    }
    return digests;
  }

  static DigestTally tally(List<MemberDigest> digests) {
    return new DigestTally(
        digests.size(),
        digests.stream()
            .filter(each -> each.index() >= 0)
            .collect(Collectors.toMap(MemberDigest::memberId, MemberDigest::digest)));
  }

  private void change(long term, PropertyChange change) throws InterruptedException {
    if (group.propose(term, Bytes.EMPTY, new MetadataCommand.ChangeProperties(List.of(change)))
        instanceof MetadataResult.Refused(var why)) {
      throw new RefusedException("The members cannot be compared: " + why);
    }
  }

  private MemberDigest awaitDigest(String memberId, long index) {
    long deadline = System.nanoTime() + APPLY_TIMEOUT.toNanos();
    var backoff = Backoff.ofMillis(20, 500);
    try {
      var digest = peers.digest(memberId);
      while (digest.index() < index && System.nanoTime() - deadline < 0) {
        Thread.sleep(backoff.next());
        digest = peers.digest(memberId);
      }
      if (digest.index() == index && digest.memberId().equals(memberId)) {
        return digest;
      }
    } catch (IOException e) {
      LOG.debug("Member {} returned no digest", memberId, e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    return MemberDigest.none(memberId);
  }

  private void repair(String memberId, MemberDigest majority) {
    try {
      peers.repair(memberId, majority);
    } catch (IOException e) {
      LOG.warn("Member {} is not repaired yet: {}", memberId, e.getMessage());
    }
  }
}
