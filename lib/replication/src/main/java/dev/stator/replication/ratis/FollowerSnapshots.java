package dev.stator.replication.ratis;

import dev.stator.replication.LogPosition;
import dev.stator.replication.Peer;
import dev.stator.replication.replica.Replica;
import dev.stator.runtime.health.UnexpectedExceptions;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.server.protocol.TermIndex;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides whether a follower needs the leader's snapshot, fetches it in the background, and
 * installs it on the apply thread. The replica keeps serving during the fetch.
 */
final class FollowerSnapshots {
  private static final Logger LOG = LoggerFactory.getLogger(FollowerSnapshots.class);

  /** The leader repeats its request immediately, so an unsuccessful answer is delayed. */
  private static final long FETCH_RETRY_MILLIS = 500;

  private final Replica<?> replica;
  private final RatisLog log;
  private final Executor executor;
  private final Runnable takeSnapshot;
  private volatile boolean installing;
  private volatile LogPosition fetched = LogPosition.NONE;

  /**
   * @param takeSnapshot asks Ratis for a local snapshot and waits for it
   */
  FollowerSnapshots(Replica<?> replica, RatisLog log, Executor executor, Runnable takeSnapshot) {
    this.replica = replica;
    this.log = log;
    this.executor = executor;
    this.takeSnapshot = takeSnapshot;
  }

  /** Returns true from the start of a fetch until it fails or {@link #finished} is called. */
  boolean installing() {
    return installing;
  }

  /**
   * Handles the leader's request to install a snapshot, sent when it no longer has the entries that
   * this replica needs or when it adds this replica as a voter. Completes with the position of the
   * fetched snapshot, or with null if none will be installed.
   *
   * <p>Nothing is fetched if this replica has applied the leader's first entry: a local snapshot is
   * enough, and Ratis answers the leader's next request with it. A restarted learner cannot take a
   * local snapshot, and a replica that has applied less has none that is recent enough. Both must
   * fetch, or the leader would ask forever.
   *
   * <p>Ratis treats the returned position as the new end of the log, whatever the log holds after
   * it, and the next entry would then follow a gap. So if the log agrees with the leader's, the
   * snapshot must reach its end. A log that disagrees with the leader's first entry is truncated
   * before the next entry is written.
   */
  CompletableFuture<TermIndex> requested(Peer leader, TermIndex firstInLog) {
    if (replica.applied().index() >= firstInLog.getIndex() && !log.joining()) {
      executor.execute(takeSnapshot);
      return CompletableFuture.completedFuture(null);
    }
    var result = new CompletableFuture<TermIndex>();
    if (installing) {
      // Another fetch would replace the files that the apply thread is installing or deleting.
      answerAfterDelay(() -> result.complete(null));
      return result;
    }
    boolean agrees = agrees(replica.applied(), log.at(firstInLog.getIndex()), firstInLog);
    long indexMin = agrees ? log.lastIndex() : firstInLog.getIndex() - 1;
    installing = true;
    executor.execute(() -> fetch(leader, indexMin, result));
    return result;
  }

  /**
   * Returns whether a replica's log matches the leader's at the leader's first entry.
   *
   * @param own the replica's entry at that index, or null
   */
  static boolean agrees(LogPosition applied, @Nullable TermIndex own, TermIndex firstOfLeader) {
    return applied.index() >= firstOfLeader.getIndex() || firstOfLeader.equals(own);
  }

  private void fetch(Peer source, long indexMin, CompletableFuture<TermIndex> result) {
    try {
      var position = replica.fetch(source);
      boolean recentEnough = position.index() >= Math.max(0, indexMin);
      fetched = recentEnough ? position : LogPosition.NONE;
      if (recentEnough) {
        result.complete(TermIndex.valueOf(position.term(), position.index()));
      } else {
        discardFetched();
        installing = false;
        answerAfterDelay(() -> result.complete(null));
      }
    } catch (IOException | RuntimeException e) {
      installing = false;
      UnexpectedExceptions.check("snapshot-fetch", e);
      answerAfterDelay(() -> result.completeExceptionally(e));
    }
  }

  private void answerAfterDelay(Runnable answer) {
    CompletableFuture.delayedExecutor(FETCH_RETRY_MILLIS, TimeUnit.MILLISECONDS, executor)
        .execute(answer);
  }

  /**
   * Installs the fetched snapshot, or only flushes if the replica has already applied as much.
   * Returns the durable position. Runs on the apply thread.
   */
  LogPosition install() throws IOException {
    var position =
        fetched.index() > replica.applied().index() ? replica.install() : replica.flush();
    discardFetched(); // only now, because a restart needs it until the position is durable
    fetched = LogPosition.NONE;
    return position;
  }

  private void discardFetched() {
    try {
      replica.discardFetched();
    } catch (IOException e) {
      LOG.warn("An unused snapshot could not be deleted. Check the disk.", e);
    }
  }

  /** Returns the position that was reported to Ratis and is not installed yet. */
  TermIndex promised() {
    return TermIndex.valueOf(fetched.term(), fetched.index());
  }

  /** Ends an installation, successful or not. */
  void finished() {
    installing = false;
  }
}
