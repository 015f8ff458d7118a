package dev.stator.replication.replica;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import dev.stator.replication.DeferredRead;
import dev.stator.replication.ListState;
import dev.stator.replication.LogPosition;
import dev.stator.replication.Reading;
import dev.stator.replication.lease.LeaseTimes;
import dev.stator.runtime.clock.Moment;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Predicate;
import org.junit.jupiter.api.Test;

/** Reads on a leader whose log commits only when the test says so. */
class StrongReadsTest {
  private final List<byte[]> entries = new ArrayList<>();
  private final EntryLog log =
      new EntryLog() {
        @Override
        public Role role() {
          return Role.LEADING;
        }

        @Override
        public String leader() {
          return "n1";
        }

        @Override
        public long term() {
          return 1;
        }

        @Override
        public void append(long term, byte[] entry, Receipt receipt) {
          entries.add(entry);
        }

        @Override
        public boolean hasMajority(long term, Predicate<String> agrees) {
          return true;
        }
      };
  private long nanos;
  private final ListState state = new ListState(new ListState.Disk(), Map.of());
  private Replica<String> replica = replica(/* quorumReads= */ false);

  private Replica<String> replica(boolean quorumReads) {
    return new Replica<>(
        state,
        log,
        new ReplicaContext(
            LeaseTimes.of(Duration.ofSeconds(1), quorumReads),
            () -> new Moment(nanos, nanos, nanos),
            Runnable::run,
            Runnable::run,
            (_, _) -> {},
            () -> 1,
            SharedLinger.none()));
  }

  @Test
  void aStateThatMayNotConfirmReadsNeedsAnEntryDespiteAMajority() {
    replica = replica(/* quorumReads= */ true);
    replica.ready();
    commitSlowly(0);
    assertEquals(new Reading.Value<>(1), replica.read(() -> 1).getNow(null));

    state.mayConfirmReads = false;
    var read = replica.read(() -> 2);
    assertFalse(read.isDone());
    commitSlowly(1);
    assertEquals(new Reading.Value<>(2), read.getNow(null));
  }

  @Test
  void withoutALeaseOnlyAnEntrySentAfterTheReadConfirmsIt() {
    replica.ready();
    var read = replica.read(() -> 1);
    commitSlowly(0);
    assertFalse(read.isDone());
    commitSlowly(1);
    assertEquals(new Reading.Value<>(1), read.getNow(null));
    assertFalse(replica.read(() -> 2).isDone());
  }

  @Test
  void aReadEndsAtItsDeadlineIfNothingCommits() {
    var read = replica.read(() -> 1);
    replica.expireReads();
    assertFalse(read.isDone());
    nanos += TimeUnit.MINUTES.toNanos(1);
    replica.expireReads();
    assertInstanceOf(Reading.NotLeader.class, read.getNow(null));
  }

  @Test
  void aWaitingReadContinuesInItsCallersQueueUnlessItIsAbandoned() {
    var left = new AtomicBoolean();
    var deferred =
        new DeferredRead<String>() {
          @Override
          public CompletableFuture<String> start() {
            return CompletableFuture.completedFuture("queued");
          }

          @Override
          public boolean isAbandoned() {
            return left.get();
          }
        };
    var first = replica.read(() -> "direct", deferred);
    commitSlowly(0);
    assertEquals(new Reading.Value<>("queued"), first.getNow(null));

    var second = replica.read(() -> "direct", deferred);
    assertFalse(second.isDone());
    left.set(true);
    replica.expireReads();
    assertInstanceOf(Reading.NotLeader.class, second.getNow(null));
  }

  private void commitSlowly(int index) {
    nanos += TimeUnit.SECONDS.toNanos(1);
    replica.apply(new LogPosition(1, index), ByteBuffer.wrap(entries.get(index)), null);
  }
}
