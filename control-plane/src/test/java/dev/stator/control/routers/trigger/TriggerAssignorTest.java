package dev.stator.control.routers.trigger;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.stator.control.core.clock.ClusterTime;
import dev.stator.control.core.metadata.MapHistory;
import dev.stator.control.core.metadata.MetadataCodec;
import dev.stator.control.core.metadata.MetadataCommand;
import dev.stator.control.core.metadata.MetadataCommand.AddTrigger;
import dev.stator.control.core.metadata.MetadataCommand.CreateTable;
import dev.stator.control.core.metadata.MetadataCommand.PauseTrigger;
import dev.stator.control.core.metadata.MetadataCommand.RemoveTrigger;
import dev.stator.control.core.metadata.MetadataResult;
import dev.stator.control.core.metadata.apply.MetadataState;
import dev.stator.control.core.reconcile.ReconcileContext.DeposedException;
import dev.stator.model.Bytes;
import dev.stator.model.stream.SequenceNumber;
import dev.stator.model.stream.ShardId;
import dev.stator.model.table.Derived;
import dev.stator.model.table.KeyAttribute;
import dev.stator.model.table.KeyType;
import dev.stator.model.table.StreamSchema;
import dev.stator.model.table.StreamView;
import dev.stator.model.table.TableSchema;
import dev.stator.model.trigger.ShardCheckpoint;
import dev.stator.model.trigger.TriggerHealth;
import dev.stator.model.trigger.TriggerOptions;
import dev.stator.model.trigger.TriggerProgress;
import dev.stator.model.trigger.TriggerRecord;
import dev.stator.model.trigger.TriggerSpec;
import dev.stator.model.trigger.TriggerTarget;
import dev.stator.proto.trigger.HeldTriggers;
import dev.stator.proto.trigger.TriggerLeases;
import dev.stator.replication.LogPosition;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the assignment of triggers over the real state machine, with a manual clock. */
class TriggerAssignorTest {
  private static final ShardId SHARD = new ShardId(7, 1);
  private static final Duration MOMENT = Duration.ofSeconds(1);

  @TempDir Path folder;
  private MetadataState state;
  private long index;
  private long term = 1;
  private long nanos = 1;
  private boolean exposed;
  private boolean allowed = true;
  private TriggerAssignor desk;

  @BeforeEach
  void aTableWithAStreamAndOneWithout() throws IOException {
    state =
        new MetadataState(
            folder,
            false,
            () -> ClusterTime.exact(0),
            (peer, out) -> {
              throw new IOException("nobody to fetch from");
            },
            new MapHistory());
    state.open();
    apply(table("Music", 0x01000000, new StreamSchema(StreamView.KEYS_ONLY, "label")));
    apply(table("Plain", 0x02000000, null));
    desk = desk();
  }

  private static CreateTable table(
      String name, int id, @org.jspecify.annotations.Nullable StreamSchema stream) {
    var key = new KeyAttribute("pk", KeyType.S);
    var derived = new Derived(List.of(), stream, null);
    return new CreateTable(
        "0", "r", new TableSchema(id, 1, name, key, null, 1, derived), name, "{}", 1);
  }

  /** Creates the assignor of a member that has just become the leader. */
  private TriggerAssignor desk() {
    var log =
        new TriggerAssignor.TriggerLog() {
          @Override
          public long confirm() {
            return term;
          }

          @Override
          public MetadataResult propose(long term, Bytes requestId, MetadataCommand command) {
            return apply(command);
          }
        };
    return new TriggerAssignor(log, state::metadata, () -> nanos, exposed, () -> allowed);
  }

  private MetadataResult apply(MetadataCommand command) {
    var bytes = ByteBuffer.wrap(MetadataCodec.encode(Bytes.EMPTY, command));
    var stamp = ByteBuffer.allocate(8);
    return state.apply(new LogPosition(term, ++index), stamp, List.of(bytes)).getFirst();
  }

  private void pass(Duration time) {
    nanos += time.toNanos();
  }

  private static TriggerSpec spec(String table, TriggerTarget target) {
    return new TriggerSpec("0", "r", table, "", target, TriggerOptions.DEFAULT);
  }

  private long add() {
    return add(new TriggerTarget.Http("http://h/"));
  }

  private long add(TriggerTarget target) {
    var added =
        assertInstanceOf(
            MetadataResult.Trigger.class, apply(new AddTrigger(spec("Music", target))));
    return added.trigger().triggerId();
  }

  private TriggerRecord trigger(long id) {
    return Objects.requireNonNull(state.metadata().triggers().get(id));
  }

  private static TriggerProgress progress(TriggerRecord taken, long next) {
    var moved =
        next == 0
            ? Map.<ShardId, ShardCheckpoint>of()
            : Map.of(SHARD, new ShardCheckpoint(SequenceNumber.of(next), false));
    return new TriggerProgress(taken.triggerId(), taken.token(), true, moved, Set.of(), false);
  }

  private TriggerLeases run(String router, TriggerProgress... progress)
      throws InterruptedException {
    var held =
        Arrays.stream(progress)
            .map(each -> new HeldTriggers.Held(each, TriggerHealth.UNKNOWN))
            .toList();
    return desk.run(new HeldTriggers(router, true, held, false));
  }

  @Test
  void onlyTablesWithAStreamHaveTriggers() {
    var target = new TriggerTarget.Http("http://h/");
    for (var table : List.of("Plain", "None")) {
      var refused =
          assertInstanceOf(
              MetadataResult.Refused.class, apply(new AddTrigger(spec(table, target))));
      assertTrue(refused.why().contains(table.equals("None") ? "no table" : "no stream"));
    }
    assertEquals("label", trigger(add()).spec().streamLabel());
  }

  @Test
  void noLeaseIsGrantedOrRenewedWhileTriggersAreNotAllowed() throws Exception {
    add();
    var taken = run("a").taken().getFirst();
    allowed = false;
    assertEquals(Set.of(), run("a", progress(taken, 0)).kept());
    pass(TriggerLeaseClock.LEASE);
    assertEquals(List.of(), run("b").taken());
    allowed = true;
    assertEquals(1, run("b").taken().size());
  }

  @Test
  void aTriggerIsTakenOnceAndAgainWhenItsRouterIsSilent() throws Exception {
    long id = add();
    var taken = run("a").taken().getFirst();
    assertEquals(1, taken.token());
    assertEquals(List.of(), run("b").taken());
    for (int i = 0; i < 20; i++) {
      pass(MOMENT);
      assertEquals(Set.of(id), run("a", progress(taken, 0)).kept());
      assertEquals(List.of(), run("b").taken());
    }
    pass(TriggerLeaseClock.LEASE.minusNanos(1));
    assertEquals(List.of(), run("b").taken(), "its lease lasts");
    pass(Duration.ofNanos(1));
    assertEquals(2, run("b").taken().getFirst().token());
    assertEquals(Set.of(), run("a", progress(taken, 0)).kept(), "it was taken over");
  }

  @Test
  void whoHadItBeforeSaysNothingOfIt() throws Exception {
    long id = add();
    var before = run("a").taken().getFirst();
    run("a", progress(before, 5));
    assertEquals(SequenceNumber.of(5), place(id));
    pass(TriggerLeaseClock.LEASE);
    var after = run("b").taken().getFirst();
    assertEquals(SequenceNumber.of(5), Objects.requireNonNull(after.places().get(SHARD)).next());
    run("a", progress(before, 9));
    assertEquals(SequenceNumber.of(5), place(id));
    run("b", progress(after, 7));
    run("b", progress(after, 6));
    assertEquals(SequenceNumber.of(7), place(id), "a note that comes late takes nothing back");
  }

  private SequenceNumber place(long id) {
    return Objects.requireNonNull(trigger(id).places().get(SHARD)).next();
  }

  @Test
  void aNewLeaderLetsOldLeasesRunOut() throws Exception {
    add();
    var taken = run("a").taken().getFirst();
    pass(TriggerLeaseClock.LEASE.multipliedBy(3));
    // another leader may have renewed the lease meanwhile
    term++;
    assertEquals(List.of(), run("b").taken());
    pass(TriggerLeaseClock.LEASE.minusNanos(1));
    assertEquals(List.of(), run("b").taken());
    assertEquals(1, run("a", progress(taken, 0)).kept().size());
    pass(TriggerLeaseClock.LEASE);
    assertEquals(1, run("b").taken().size());
    term = -1;
    assertThrows(DeposedException.class, () -> run("a"));
  }

  @Test
  void whatIsGivenBackIsTakenAtOnce() throws Exception {
    add();
    var taken = run("a").taken().getFirst();
    run("b");
    var last =
        new TriggerProgress(
            taken.triggerId(),
            taken.token(),
            true,
            Map.of(SHARD, new ShardCheckpoint(SequenceNumber.of(3), true)),
            Set.of(),
            true);
    desk.run(
        new HeldTriggers(
            "a", true, List.of(new HeldTriggers.Held(last, TriggerHealth.UNKNOWN)), true));
    var next = run("b").taken().getFirst();
    assertTrue(next.begun());
    assertTrue(Objects.requireNonNull(next.places().get(SHARD)).done());
  }

  @Test
  void routersShareTriggers() throws Exception {
    run("a");
    run("b");
    add();
    var first = run("a").taken();
    for (int i = 0; i < 5; i++) {
      add();
    }
    assertEquals(3, run("b").taken().size());
    int ofA = first.size() + run("a", progress(first.getFirst(), 0)).taken().size();
    assertEquals(3, ofA);
    assertEquals(6, state.metadata().triggers().values().stream().filter(this::isTaken).count());
  }

  private boolean isTaken(TriggerRecord trigger) {
    return !trigger.router().isEmpty();
  }

  @Test
  void commandsRunOnlyWhereTheyMay() throws Exception {
    long http = add();
    long command = add(new TriggerTarget.Command("true"));
    var stranger = desk.run(earlierRelease("s", false));
    assertEquals(List.of(http), stranger.taken().stream().map(TriggerRecord::triggerId).toList());
    assertEquals(
        List.of(command), run("a").taken().stream().map(TriggerRecord::triggerId).toList());
  }

  private static HeldTriggers earlierRelease(String router, boolean local) {
    return new HeldTriggers(router, local, List.of(), false, false, /* checksPermits= */ false);
  }

  @Test
  void anyRouterStoresThePositionOfATriggerThatNoneCanRun() throws Exception {
    long id = add(new TriggerTarget.Command("true"));
    var idle = HeldTriggers.decode(new HeldTriggers("s", false, List.of(), false).encode());
    var taken = desk.run(idle).taken().getFirst();
    var held = new HeldTriggers.Held(progress(taken, 4), TriggerHealth.UNKNOWN);
    assertEquals(Set.of(), desk.run(new HeldTriggers("s", false, List.of(held), false)).kept());
    pass(TriggerLeaseClock.LEASE);
    assertEquals(List.of(), desk.run(idle).taken());
    assertEquals(1, run("a").taken().size());
    assertEquals(SequenceNumber.of(4), place(id));

    add(new TriggerTarget.Command("true"));
    assertEquals(List.of(), desk.run(idle).taken(), "router a can run it");
  }

  @Test
  void aRouterOfAnEarlierReleaseGetsNoTriggerWithACreator() throws Exception {
    var target = new TriggerTarget.Http("http://h/");
    apply(
        new AddTrigger(
            new TriggerSpec("0", "r", "Music", "", target, TriggerOptions.DEFAULT, "user")));
    assertEquals(List.of(), desk.run(earlierRelease("old", true)).taken());
    assertEquals("user", run("a").taken().getFirst().spec().creator());
  }

  @Test
  void anExposedControlPlaneGivesCommandsOnlyToRoutersThatAllowThemExplicitly() throws Exception {
    add(new TriggerTarget.Command("true"));
    exposed = true;
    desk = desk();
    var onLoopback = earlierRelease("r", true).withLocalByDefault(true);
    assertEquals(List.of(), desk.run(HeldTriggers.decode(onLoopback.encode())).taken());
    assertEquals(1, run("a").taken().size());
  }

  @Test
  void whatIsPausedOrRemovedEnds() throws Exception {
    long id = add();
    var taken = run("a").taken().getFirst();
    apply(new PauseTrigger(id, true));
    assertEquals(Set.of(), run("a", progress(taken, 4)).kept());
    assertEquals(SequenceNumber.of(4), place(id), "what was delivered meanwhile counts");
    pass(TriggerLeaseClock.LEASE);
    assertEquals(List.of(), run("b").taken());
    apply(new PauseTrigger(id, false));
    assertEquals(1, run("b").taken().size());
    apply(new RemoveTrigger(id));
    assertEquals(Set.of(), run("b", progress(trigger(taken), 4)).kept());
    assertInstanceOf(MetadataResult.Refused.class, apply(new RemoveTrigger(id)));
  }

  private static TriggerRecord trigger(TriggerRecord before) {
    return before.taken("b");
  }
}
