package dev.stator.replication.replica;

import static dev.stator.replication.ReplicatedLog.ANY_TERM;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** When the entries of many groups are sent, on a clock that only the test advances. */
class SharedLingerTest {
  private record Timer(long dueNanos, Runnable task) {}

  private final List<Timer> timers = new ArrayList<>();
  private final List<List<Runnable>> dispatched = new ArrayList<>();
  private final List<String> entries = new ArrayList<>();
  private final Map<String, Group> groups = new HashMap<>();
  private long nowNanos;
  private boolean shortOfCpu = true;
  private final SharedLinger linger =
      new SharedLinger(() -> 2, () -> nowNanos, this::after, dispatched::add);

  @Test
  void aLoneWriteNeverWaits() {
    for (String name : List.of("a", "a", "b", "c", "a")) {
      propose(name);
      assertSent(name + ":1");
      group(name).applied();
    }
    assertEquals(List.of(), timers);
    assertFalse(linger.isContended());
  }

  @Test
  void aLoneWriteDoesNotWaitForStalledGroups() {
    propose("stalled", "a");
    assertSent("stalled:1", "a:1");
    group("a").applied();
    propose("also stalled");
    elapse(ReplicaLimits.TURN_NANOS_MAX);
    propose("b");
    assertSent("also stalled:1", "b:1");
  }

  @Test
  void noGroupWaitsWhileCpuIsFree() {
    shortOfCpu = false;
    propose("a", "b", "c", "d");
    assertSent("a:1", "b:1", "c:1", "d:1");
  }

  @Test
  void waitingGroupsCollectCommandsAndStartTogetherInOrder() {
    propose("a", "b", "c", "d", "e", "d", "c", "c");
    assertSent("a:1", "b:1");
    assertTrue(linger.isContended());
    group("a").applied();
    propose("a");
    assertSent();
    group("b").applied();
    assertEquals(1, dispatched.size());
    assertSent("c:3", "d:2");
    group("c").applied();
    group("d").applied();
    assertSent("e:1", "a:1");
  }

  @Test
  void aStalledGroupDelaysTheOthersOnlyOnce() {
    propose("stalled", "a", "b", "c", "d");
    assertSent("stalled:1", "a:1");
    group("a").applied();
    elapse(ReplicaLimits.TURN_NANOS_MAX);
    assertSent("b:1", "c:1");
    group("b").applied();
    group("c").applied();
    assertSent("d:1");
  }

  @Test
  void noGroupWaitsLongerThanTheLimit() {
    for (int i = 0; i < 100; i++) {
      propose("group " + i);
    }
    for (int i = 0; i < 10; i++) {
      elapse(ReplicaLimits.TURN_WAIT_NANOS_MAX / 10);
    }
    runDispatched();
    assertEquals(100, entries.size());
  }

  @Test
  void fullEntriesLeaseRenewalsAndGroupChangesDoNotWait() {
    propose("a", "b");
    group("full").commit.propose(ANY_TERM, new byte[ReplicaLimits.ENTRY_BYTES_MAX]);
    group("lease").commit.sendEntry();
    group("change").commit.proposeAlone(ANY_TERM, new byte[1]);
    group("release").commit.sendRelease(1);
    assertSent("a:1", "b:1", "full:1", "lease:0", "change:1", "release:0");
  }

  @Test
  void aGroupThatNoLongerLeadsGivesUpItsTurn() {
    propose("a", "b", "c", "d", "e");
    assertSent("a:1", "b:1");
    group("c").role = EntryLog.Role.FOLLOWING;
    group("d").commit.close();
    group("a").applied();
    group("b").applied();
    assertSent("e:1");
  }

  private void propose(String... names) {
    for (String name : names) {
      group(name).commit.propose(ANY_TERM, name.getBytes(UTF_8));
    }
  }

  /** Checks the entries since the last call, each as its group and its number of commands. */
  private void assertSent(String... expected) {
    runDispatched();
    assertEquals(List.of(expected), entries);
    entries.clear();
  }

  private void runDispatched() {
    while (!dispatched.isEmpty()) {
      dispatched.removeFirst().forEach(Runnable::run);
    }
  }

  private void after(long delayNanos, Runnable task) {
    timers.add(new Timer(nowNanos + delayNanos, task));
  }

  private void elapse(long nanos) {
    nowNanos += nanos;
    var due = timers.stream().filter(timer -> timer.dueNanos <= nowNanos).toList();
    timers.removeAll(due);
    due.forEach(timer -> timer.task.run());
  }

  private Group group(String name) {
    return groups.computeIfAbsent(name, Group::new);
  }

  private final class Group implements EntryLog {
    final GroupCommit<String> commit =
        new GroupCommit<>(this, SharedLingerTest.this::after, linger, () -> nowNanos, this::send);
    final String name;
    Role role = Role.LEADING;
    long sequence;

    Group(String name) {
      this.name = name;
    }

    private void send(Batch<String> batch) {
      commit.sent(++sequence, batch);
      entries.add(name + ":" + batch.commands().size());
    }

    void applied() {
      commit.settle(sequence);
      commit.pump();
    }

    @Override
    public Role role() {
      return role;
    }

    @Override
    public @Nullable String leader() {
      return null;
    }

    @Override
    public boolean isShortOfCpu() {
      return shortOfCpu;
    }

    @Override
    public long term() {
      return 1;
    }

    @Override
    public void append(long term, byte[] entry, Receipt receipt) {
      throw new UnsupportedOperationException();
    }
  }
}
