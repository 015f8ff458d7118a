package dev.stator.replication.ratis.leader;

import static dev.stator.replication.ratis.leader.FollowerProgressTest.accepted;
import static dev.stator.replication.ratis.leader.FollowerProgressTest.rejected;
import static dev.stator.replication.ratis.leader.FollowerProgressTest.request;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.stator.testing.Seeds;
import dev.stator.testing.Tier;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.junit.jupiter.api.Test;

/** Replicates to a model of a follower while messages are lost, repeated and reordered. */
class FollowerProgressPropertyTest {
  private static final int STEPS = 150;

  @Test
  void theMatchIndexNeverExceedsTheFsyncedLogAndReachesItsEnd() {
    var random = new Random(Seeds.get());
    for (int i = 0; i < Tier.choose(500, 50_000); i++) {
      var run = new Run(random);
      for (int step = 0; step < STEPS; step++) {
        run.faultyStep();
      }
      run.converge();
    }
  }

  /** Answers as Ratis and {@code PeerAnswers} do. */
  private static final class Follower {
    /** The last entry that equals the leader's. Later ones are from a deposed leader. */
    long shared;

    long last;
    long fsynced;
    long committed = -1;

    /** The end of the snapshot that is being installed, or -1. */
    long installing = -1;

    AppendEntriesReplyProto append(AppendEntriesRequestProto request) {
      long previous = request.hasPreviousLog() ? request.getPreviousLog().getIndex() : -1;
      int entries = request.getEntriesCount();
      if (installing >= 0) {
        return rejected(last + 1);
      } else if (entries > 0 && previous < committed) {
        return rejected(committed + 1);
      } else if (previous > shared) {
        return rejected(Math.min(last + 1, previous));
      }
      long end = previous + entries;
      if (end > shared) {
        shared = end;
        last = end;
      }
      if (entries > 0) {
        fsynced = Math.max(fsynced, end);
      }
      committed = Math.max(committed, Math.min(request.getLeaderCommit(), Math.min(end, fsynced)));
      return accepted(entries > 0 ? end : -1, committed);
    }

    /** A snapshot is reported with the notification that follows its installation. */
    UnaryOperator<FollowerProgress> notification() {
      long index = installing;
      if (index < 0) {
        return progress -> progress.notified(false);
      }
      installing = -1;
      shared = index;
      last = index;
      fsynced = index;
      committed = index;
      return progress -> progress.snapshotInstalled(index);
    }
  }

  private static final class Run {
    final Random random;
    final Follower follower = new Follower();
    final List<Supplier<UnaryOperator<FollowerProgress>>> requests = new ArrayList<>();
    final List<UnaryOperator<FollowerProgress>> replies = new ArrayList<>();
    FollowerProgress progress;
    long last;
    long committed = -1;

    Run(Random random) {
      this.random = random;
      last = random.nextInt(1, 12);
      progress = FollowerProgress.startingAt(last);
      follower.shared = random.nextLong(-1, last);
      follower.last = follower.shared + random.nextInt(4);
      follower.fsynced = random.nextLong(-1, follower.shared + 1);
    }

    void faultyStep() {
      switch (random.nextInt(12)) {
        case 0 -> last++;
        case 1 -> committed = random.nextLong(committed, last + 1);
        case 2, 3, 4 -> requests.add(nextRequest(random.nextInt(3)));
        case 5, 6 -> {
          if (!requests.isEmpty()) {
            replies.add(pick(requests).get());
          }
        }
        case 7, 8 -> {
          if (!replies.isEmpty()) {
            record(pick(replies));
          }
        }
        case 9 -> record(FollowerProgress::failed);
        case 10 -> {
          if (committed > follower.shared && random.nextInt(4) == 0) {
            follower.installing = committed; // an earlier leader's notification arrives late
          }
        }
        default -> (random.nextBoolean() ? requests : replies).removeIf(_ -> random.nextBoolean());
      }
    }

    /** Half of the messages stay in the network, and can arrive again. */
    <T> T pick(List<T> messages) {
      int index = random.nextInt(messages.size());
      return random.nextBoolean() ? messages.get(index) : messages.remove(index);
    }

    Supplier<UnaryOperator<FollowerProgress>> nextRequest(int entriesMax) {
      if (progress.state() == FollowerProgress.State.SNAPSHOT) {
        return follower::notification;
      }
      long next = progress.nextIndex();
      int entries = progress.isProbing() ? 0 : Math.clamp(last + 1 - next, 0, entriesMax);
      var request = request(next - 1, entries, committed);
      return () -> {
        var reply = follower.append(request);
        return before -> before.replied(request, reply);
      };
    }

    void record(UnaryOperator<FollowerProgress> event) {
      progress = event.apply(progress);
      assertTrue(
          progress.matchIndex() <= follower.fsynced,
          () -> progress + ", but the follower has fsynced " + follower.fsynced);
      assertTrue(progress.nextIndex() >= 0);
    }

    /** Without further faults, a committed entry that follows reaches the follower. */
    void converge() {
      last = Math.max(last, follower.last) + 1;
      committed = last;
      for (int i = 0; i < 2 * last + 10; i++) {
        record(nextRequest(2).get());
      }
      assertEquals(
          new FollowerProgress(FollowerProgress.State.REPLICATE, true, last, last + 1, last),
          progress);
      assertEquals(last, follower.committed);
    }
  }
}
