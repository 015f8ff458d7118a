package dev.stator.control.service;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.stator.control.core.clock.ClusterTime;
import dev.stator.control.core.metadata.MapHistory;
import dev.stator.control.core.metadata.MetadataCodec;
import dev.stator.control.core.metadata.MetadataCommand;
import dev.stator.control.core.metadata.MetadataResult;
import dev.stator.control.core.metadata.apply.MetadataState;
import dev.stator.control.core.reconcile.FakeNodes;
import dev.stator.control.core.reconcile.ReconcileContext.DeposedException;
import dev.stator.control.service.metadata.ControlPlaneEndpoint;
import dev.stator.model.Bytes;
import dev.stator.model.table.Derived;
import dev.stator.model.table.KeyAttribute;
import dev.stator.model.table.KeyType;
import dev.stator.proto.cluster.NewTable;
import dev.stator.replication.LogPosition;
import dev.stator.replication.Proposal;
import dev.stator.replication.ReplicatedLog;
import dev.stator.runtime.security.Security;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A step that outlasts its term must change nothing, even if its member leads again. */
class TermContextTest {
  private static final MetadataCommand CHANGE = new MetadataCommand.KeepStreams(60_000);

  @TempDir Path folder;
  private MetadataState state;
  private long entryTerm = 1;
  private long index;
  private byte[] lastEntry;

  @ParameterizedTest
  @ValueSource(ints = {2, 3})
  void aLaterTermRejectsTheProposal(int clusterVersion) throws Exception {
    var context = contextOfTerm1(clusterVersion);
    var before = state.metadata().image();
    entryTerm = 3;

    assertThrows(DeposedException.class, () -> context.propose(CHANGE));
    assertEquals(before, state.metadata().image());
  }

  @Test
  void aRestoreCreatesNoTableInALaterTerm() throws Exception {
    var context = contextOfTerm1(3);
    try (var endpoint =
        new ControlPlaneEndpoint(
            context.leadership(),
            List::of,
            new MapHistory(),
            state::metadata,
            null,
            null,
            null,
            null,
            () -> {},
            null,
            null,
            Security.NONE,
            1)) {
      endpoint.createOwnTable(context.term(), table("InTime"));
      entryTerm = 3;

      assertThrows(
          DeposedException.class, () -> endpoint.createOwnTable(context.term(), table("Late")));
      assertEquals(1, state.metadata().image().tables().size());
    }
  }

  private static NewTable table(String name) {
    return new NewTable(
        "a",
        "r",
        name,
        new KeyAttribute("id", KeyType.S),
        null,
        Derived.NOTHING,
        "{}",
        1,
        Map.of());
  }

  @Test
  void applyRejectsALateCommandThatAnEarlierReleaseLogged() throws Exception {
    contextOfTerm1(3);
    var before = state.metadata().image();
    entryTerm = 3;

    commit(MetadataCodec.encode(new MetadataCodec.Requested(Bytes.EMPTY, CHANGE, 1)));
    assertEquals(before, state.metadata().image());
  }

  /** A member of the previous release would ignore the term, and apply the command. */
  @Test
  void version2LogsNoTerm() throws Exception {
    assertEquals(new MetadataResult.Done(), contextOfTerm1(2).propose(CHANGE));
    assertEquals(
        new MetadataCodec.Requested(Bytes.EMPTY, CHANGE),
        MetadataCodec.decode(ByteBuffer.wrap(lastEntry)));
  }

  private TermContext contextOfTerm1(int clusterVersion) throws IOException, InterruptedException {
    state =
        new MetadataState(
            folder, false, () -> ClusterTime.exact(0), (_, _) -> {}, new MapHistory());
    state.open();
    var leadership = new Leadership(_ -> false, state::metadata);
    leadership.join(log());
    var context = new TermContext(leadership, 1, new FakeNodes());
    assertEquals(
        new MetadataResult.Done(),
        context.propose(new MetadataCommand.FormCluster("cluster", clusterVersion)));
    return context;
  }

  @SuppressWarnings("unchecked")
  private ReplicatedLog<MetadataResult> log() {
    return (ReplicatedLog<MetadataResult>)
        Proxy.newProxyInstance(
            getClass().getClassLoader(),
            new Class<?>[] {ReplicatedLog.class},
            (_, method, arguments) ->
                switch (method.getName()) {
                  case "propose" ->
                      CompletableFuture.completedFuture(
                          arguments[0].equals(entryTerm)
                                  || arguments[0].equals(ReplicatedLog.ANY_TERM)
                              ? commit((byte[]) arguments[1])
                              : new Proposal.NotLeader<>("c1"));
                  default -> throw new UnsupportedOperationException(method.getName());
                });
  }

  private Proposal<MetadataResult> commit(byte[] command) {
    lastEntry = command;
    var position = new LogPosition(entryTerm, ++index);
    var results =
        state.apply(position, ByteBuffer.wrap(state.stamp()), List.of(ByteBuffer.wrap(command)));
    return new Proposal.Committed<>(position, results.getFirst());
  }
}
