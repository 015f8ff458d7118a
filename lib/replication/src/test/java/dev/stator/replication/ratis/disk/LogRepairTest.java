package dev.stator.replication.ratis.disk;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.stator.replication.LogPosition;
import dev.stator.replication.Peer;
import dev.stator.runtime.file.DamagedFileException;
import dev.stator.runtime.file.DurableFile;
import dev.stator.testing.ExtendedInSoak;
import dev.stator.testing.GoldenBytes;
import dev.stator.testing.Seeds;
import dev.stator.testing.Slow;
import dev.stator.testing.Tier;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.UUID;
import java.util.stream.LongStream;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftPeerProto;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.raftlog.segmented.SegmentedRaftLogOutputStream;
import org.apache.ratis.server.storage.RaftStorageMetadata;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Damage at every byte of a group's files, whose segments Ratis has written. */
@ExtendedInSoak
class LogRepairTest {
  private static final UUID GROUP = new UUID(1, 2);
  private static final long TERM = 17;
  private static final long LAST = 8;
  private static final List<Peer> THREE = List.of(peer("n1"), peer("n2"), peer("n3"));
  private static final RaftStorageMetadata VOTE =
      RaftStorageMetadata.valueOf(TERM, RaftPeerId.valueOf("n2"));

  @TempDir Path dir;
  private Path group;
  private Path open;
  private GroupFolders folders;
  private final Map<Path, byte[]> original = new TreeMap<>();

  private void create(List<Peer> peers) throws IOException {
    folders = new GroupFolders(dir, false);
    var state = folders.admit(GROUP, peers);
    group = state.group();
    state.saveVote(VOTE);
    state.saveVoters(voters(0, peers));
    write("log_0-2", 0, 2);
    write("log_3-5", 3, 5);
    open = write("log_inprogress_6", 6, LAST);
    reopen(-1);
    try (var files = Files.walk(dir)) {
      for (var file :
          files.filter(each -> Files.isRegularFile(each) && !each.endsWith("lock")).toList()) {
        original.put(file, Files.readAllBytes(file));
      }
    }
  }

  @AfterEach
  void close() throws IOException {
    folders.close();
  }

  @Test
  @Slow
  void noDamageToOneFileLosesAVoteOrAllowsAShorterLog() throws IOException {
    create(THREE);
    assertEquals(9, original.size(), original.keySet().toString());
    var random = new Random(Seeds.get());
    for (var file : original.keySet()) {
      byte[] bytes = original.get(file);
      for (int at = 0; at < bytes.length; at += 1 + random.nextInt(Tier.choose(4, 1))) {
        byte[] flipped = bytes.clone();
        flipped[at] ^= (byte) (1 << random.nextInt(8));
        byte[] cut = Arrays.copyOf(bytes, at);
        for (byte[] damaged : List.of(flipped, cut, Arrays.copyOf(cut, bytes.length))) {
          restore();
          Files.write(file, damaged);
          assertSafe(file + " at " + at);
        }
      }
      restore();
      Files.delete(file);
      assertSafe(file + " deleted");
    }
  }

  private void assertSafe(String damage) throws IOException {
    reopen(-1);
    var state = reopen(-1); // the files no longer show the damage
    assertTrue(state.vote().equals(VOTE) || state.vote().getTerm() > TERM, damage);
    assertEquals(THREE, state.founders(), damage);
    assertArrayEquals(
        voters(0, THREE).toByteArray(),
        Files.readAllBytes(open.resolveSibling("raft-meta.conf")),
        damage);
    var entries = entries();
    assertEquals(
        LongStream.range(0, entries.size()).mapToObj(LogRepairTest::entry).toList(),
        entries,
        damage);
    assertEquals(
        entries.size() > LAST, state.restriction().allows(new LogPosition(TERM, LAST - 1)), damage);
  }

  /** An election can save the term and vote that it read before a concurrent vote was granted. */
  @Test
  void aLateSaveOfAnOlderStateKeepsTheVote() throws IOException {
    create(THREE);
    var self = RaftPeerId.valueOf("n1");
    for (var late :
        List.of(
            RaftStorageMetadata.valueOf(TERM - 1, self),
            RaftStorageMetadata.valueOf(TERM, null),
            RaftStorageMetadata.valueOf(TERM, self))) {
      reopen(-1).saveVote(late);
      assertEquals(VOTE, reopen(-1).vote());
    }
    for (var next :
        List.of(
            RaftStorageMetadata.valueOf(TERM + 1, null),
            RaftStorageMetadata.valueOf(TERM + 1, self))) {
      reopen(-1).saveVote(next);
      assertEquals(next, reopen(-1).vote());
    }
  }

  @Test
  void aBadRecordAfterTheMarkMayHaveBeenAcknowledged() throws IOException {
    create(THREE);
    tearLastRecord();
    assertEquals(
        new VoteRestriction(new LogPosition(TERM, Long.MAX_VALUE), LogPosition.NONE),
        reopen(-1).restriction());
    assertEquals(LAST, entries().size());
  }

  @Test
  void aLengthThatHidesRecordsAfterTheMarkIsNotTakenForOneTornRecord() throws IOException {
    create(THREE);
    Files.write(group.resolve(FsyncMark.NAME), new FsyncMark.Value(5, false).encode());
    byte[] bytes = Files.readAllBytes(open);
    bytes[SegmentContent.HEADER.length()] |= (byte) 0x80;
    Files.write(open, bytes);
    assertEquals(new LogPosition(TERM, LAST), reopen(-1).restriction().required());
  }

  @Test
  void aSoleVoterDropsATornRecordButRefusesDamage() throws IOException {
    create(List.of(peer("n1")));
    tearLastRecord();
    assertEquals(VoteRestriction.NONE, reopen(-1).restriction());

    restore();
    byte[] damaged = Arrays.copyOf(original.get(open), original.get(open).length - 1);
    Files.write(open, damaged);
    var refusal = assertThrows(DamagedFileException.class, () -> reopen(-1));
    assertTrue(refusal.getMessage().contains(open.toString()), refusal.getMessage());
    assertArrayEquals(damaged, Files.readAllBytes(open));
  }

  @Test
  void damageThatTheStateCoversLosesNothing() throws IOException {
    create(THREE);
    Files.delete(open.resolveSibling("log_3-5"));
    assertEquals(VoteRestriction.NONE, reopen(5).restriction());
    assertEquals(List.of(entry(6), entry(7), entry(8)), entries());
  }

  @Test
  void aStateThatWentBackBeforeTheLogRestrictsTheVote() throws IOException {
    create(THREE);
    Files.delete(open.resolveSibling("log_0-2"));
    assertEquals(VoteRestriction.NONE, reopen(2).restriction());
    var state = reopen(1);
    assertEquals(new LogPosition(TERM, LAST), state.restriction().fsynced());
    assertEquals(List.of(), entries());
    assertTrue(Files.exists(state.discarded().resolve("log_3-5")));

    Files.delete(group.resolve("replica-state"));
    assertFalse(reopen(1).restriction().allows(new LogPosition(TERM, LAST - 1)));
  }

  @Test
  void aVanishedDirectoryIsNotANewGroupButADeletedGroupIs() throws IOException {
    create(THREE);
    var marker = new LogMarker(dir, dir, GROUP);
    marker.create();
    marker.requireLog("");
    DurableFile.delete(group);
    assertThrows(DamagedFileException.class, () -> marker.requireLog(""));
    Files.createDirectory(group);
    assertThrows(DamagedFileException.class, () -> marker.requireLog(""));
    restore();
    folders.delete(GROUP);
    assertEquals(0, reopen(-1).vote().getTerm());
  }

  @Test
  void aFoundersFileThatAnEarlierReleaseLeftIsNotDamage() throws IOException {
    create(THREE);
    DurableFile.delete(group); // an interrupted creation
    assertEquals(THREE, folders.admit(GROUP, THREE.subList(0, 2)).founders());
    DurableFile.delete(group); // an interrupted removal, after which the replica joins again
    assertEquals(List.of(), reopen(-1).founders());
    DurableFile.delete(group); // a joining replica does not become a founder
    assertEquals(List.of(), folders.admit(GROUP, THREE).founders());
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 3})
  void anInterruptedTruncationIsNotDamage(int voters) throws IOException {
    create(THREE.subList(0, voters));
    startTruncationAfter(3);
    Files.delete(open);
    write("log_3-5", 3, 3); // shortened, but not renamed
    assertEquals(VoteRestriction.NONE, reopen(-1).restriction());
    assertEquals(4, entries().size());

    restore();
    startTruncationAfter(2);
    Files.delete(open.resolveSibling("log_3-5")); // the deletion of the open segment was lost
    assertEquals(VoteRestriction.NONE, reopen(-1).restriction());
    assertEquals(3, entries().size());
  }

  @Test
  void aTruncationDoesNotHideDamageToTheEntriesThatItKeeps() throws IOException {
    create(THREE);
    startTruncationAfter(4);
    write("log_3-5", 3, 3);
    assertEquals(new LogPosition(TERM, 4), reopen(-1).restriction().fsynced());
  }

  private void startTruncationAfter(long index) throws IOException {
    try (var mark = new FsyncMark(group, LAST, false)) {
      mark.set(index, true);
    }
  }

  @Test
  void whatAnEarlierReleaseWroteAfterARollbackIsKept() throws IOException {
    create(THREE);
    var later = voters(9, THREE.subList(0, 2));
    Files.writeString(open.resolveSibling("raft-meta"), "term=18\nvotedFor=n3\n");
    Files.write(open.resolveSibling("voters"), later.toByteArray());
    Files.write(open.resolveSibling("raft-meta.conf"), later.toByteArray());
    write("log_inprogress_6", 6, 12);
    var state = reopen(-1);
    assertEquals(RaftStorageMetadata.valueOf(18, RaftPeerId.valueOf("n3")), state.vote());
    assertEquals(later, state.voters());
    assertEquals(VoteRestriction.NONE, state.restriction());
    assertEquals(13, entries().size());
  }

  @Test
  void votersFromASnapshotAreKeptAndReplayedOnesAreNot() throws IOException {
    create(THREE);
    var withoutTerm = voters(20, THREE).toBuilder().clearTerm().build();
    reopen(-1).saveVoters(withoutTerm);
    assertEquals(withoutTerm, reopen(-1).voters());
    reopen(-1).saveVoters(voters(19, THREE));
    reopen(-1).saveVoters(voters(0, THREE));
    assertEquals(voters(19, THREE), reopen(-1).voters());

    var recovered = voters(9, THREE.subList(0, 1)).toBuilder().setTerm(TERM + 1).build();
    reopen(-1).saveVoters(recovered);
    assertEquals(recovered, reopen(-1).voters());
  }

  @Test
  void theFilesKeepTheirBytes() throws IOException {
    create(THREE);
    tearLastRecord();
    reopen(-1);
    var golden = GoldenBytes.open("raft-files");
    for (String name : List.of("replica-state", FsyncMark.NAME)) {
      golden.check(name, Files.readAllBytes(group.resolve(name)));
    }
    golden.verify();
  }

  private void tearLastRecord() throws IOException {
    byte[] bytes = original.get(open);
    Files.write(open, Arrays.copyOf(Arrays.copyOf(bytes, bytes.length - 7), 4096));
    Files.write(group.resolve(FsyncMark.NAME), new FsyncMark.Value(LAST - 1, false).encode());
  }

  private HardState reopen(long stateIndex) throws IOException {
    var state = folders.admit(GROUP, List.of());
    LogRepair.run(state, "n1", stateIndex).close();
    return state;
  }

  private void restore() throws IOException {
    DurableFile.delete(group);
    Files.createDirectories(open.getParent());
    for (var file : original.entrySet()) {
      Files.write(file.getKey(), file.getValue());
    }
  }

  private List<LogEntryProto> entries() throws IOException {
    var entries = new ArrayList<LogEntryProto>();
    for (var file : SegmentFile.list(group)) {
      var summary = file.read().summary();
      assertTrue(
          summary.hasHeader() && summary.indexBound() == summary.lastIndex(), summary.toString());
      entries.addAll(file.read().entries());
    }
    return entries;
  }

  private Path write(String name, long first, long last) throws IOException {
    var file = SegmentFile.directory(group).resolve(name);
    Files.deleteIfExists(file);
    try (var out =
        new SegmentedRaftLogOutputStream(
            file.toFile(), false, 4096, 4096, ByteBuffer.allocate(4096))) {
      for (long index = first; index <= last; index++) {
        out.write(entry(index));
      }
    }
    return file;
  }

  private static LogEntryProto entry(long index) {
    var entry = LogEntryProto.newBuilder().setTerm(TERM).setIndex(index);
    entry.getStateMachineLogEntryBuilder().setLogData(ByteString.copyFromUtf8("put " + index));
    return entry.build();
  }

  private static LogEntryProto voters(long index, List<Peer> peers) {
    var entry = LogEntryProto.newBuilder().setTerm(TERM).setIndex(index);
    peers.forEach(peer ->
        entry
            .getConfigurationEntryBuilder()
            .addPeers(RaftPeerProto.newBuilder().setId(ByteString.copyFromUtf8(peer.id()))));
    return entry.build();
  }

  private static Peer peer(String id) {
    return new Peer(id, id + ":1", id + ":2");
  }
}
