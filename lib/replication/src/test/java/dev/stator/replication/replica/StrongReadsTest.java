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
      };
  private long nanos;
  private final Replica<String> replica =
      new Replica<>(
          new ListState(new ListState.Disk(), Map.of()),
          log,
          new ReplicaContext(
              LeaseTimes.of(Duration.ofSeconds(1), false),
              () -> new Moment(nanos, nanos, nanos),
              Runnable::run,
              Runnable::run,
              (_, _) -> {},
              () -> 1,
              SharedLinger.none()));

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
