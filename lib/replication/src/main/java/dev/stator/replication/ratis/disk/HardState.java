package dev.stator.replication.ratis.disk;

import dev.stator.replication.LogPosition;
import dev.stator.replication.Peer;
import dev.stator.runtime.file.DurableFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.server.storage.RaftStorageMetadata;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Stores a replica's term, vote, voters and vote restriction so that they survive the loss of any
 * one file. Thread-safe.
 *
 * <p>Each change is fsynced to the checksummed file {@code replica-state}, and then to the {@link
 * StateCopies}, before it takes effect. The checksummed file decides if it is intact. Otherwise it
 * is the one damaged file, and the copies decide. After a failed write, the caller must stop the
 * replica.
 */
public final class HardState {
  private static final Logger LOG = LoggerFactory.getLogger(HardState.class);
  private static final String NAME = "replica-state";

  /** Exists while the vote is restricted, and so is the restriction's second copy. */
  private static final String DISCARDED = "discarded";

  private final Path group;
  private final StateCopies copies;
  private final boolean fsync;
  private volatile ReplicaState state;
  private boolean closed;

  private HardState(Path group, StateCopies copies, boolean fsync, ReplicaState state) {
    this.group = group;
    this.copies = copies;
    this.fsync = fsync;
    this.state = state;
  }

  /** Reads and repairs a group's state, or creates it with {@code founders}. */
  static HardState open(Path group, Path foundersFile, List<Peer> founders, boolean fsync)
      throws IOException {
    var copies = new StateCopies(group, foundersFile, fsync);
    byte[] stored = Checksummed.read(group.resolve(NAME));
    ReplicaState state;
    if (stored != null) {
      state = copies.mergeInto(ReplicaState.decode(stored));
    } else if (copies.exist()) {
      state = copies.read();
      if (Files.exists(group.resolve(DISCARDED))) {
        state =
            state.with(
                new VoteRestriction(
                    new LogPosition(state.vote().getTerm(), Long.MAX_VALUE), LogPosition.NONE));
      }
    } else {
      state =
          new ReplicaState(
              copies.foundersOfNewGroup(founders),
              RaftStorageMetadata.getDefault(),
              LogEntryProto.getDefaultInstance(),
              VoteRestriction.NONE);
    }
    DurableFile.createDirectories(group, fsync);
    var opened = new HardState(group, copies, fsync, state);
    if (Files.exists(group.resolve(FsyncMark.NAME))) {
      opened.scrub();
    } else {
      opened.write(state); // a new group, or one from an earlier release
    }
    copies.updateRatisVoters(state);
    return opened;
  }

  /** Whether a group's directory has its state, or the directory of the copies. */
  public static boolean exists(Path group) {
    return !Files.notExists(group.resolve(NAME)) || !Files.notExists(SegmentFile.directory(group));
  }

  /** Returns the group's directory. */
  public Path group() {
    return group;
  }

  public boolean fsync() {
    return fsync;
  }

  /** Returns the directory that keeps damaged segments until the replica is repaired. */
  Path discarded() {
    return group.resolve(DISCARDED);
  }

  public List<Peer> founders() {
    return state.founders();
  }

  public RaftStorageMetadata vote() {
    return state.vote();
  }

  /** Returns the latest applied configuration entry, or the default instance. */
  public LogEntryProto voters() {
    return state.voters();
  }

  public VoteRestriction restriction() {
    return state.restriction();
  }

  /** Whether Ratis would elect this node without any other vote. */
  boolean isSoleVoter(String nodeId) {
    if (!voters().hasConfigurationEntry()) {
      return founders().stream().map(Peer::id).toList().equals(List.of(nodeId));
    }
    var configuration = voters().getConfigurationEntry();
    var peers =
        configuration.getOldPeersCount() > 0
            ? configuration.getOldPeersList()
            : configuration.getPeersList();
    return peers.size() == 1 && peers.getFirst().getId().toStringUtf8().equals(nodeId);
  }

  /**
   * Saves a later term, or the first vote of the stored term. Ratis 3.3.1 starts an election
   * without the lock under which it grants votes, so an older state can arrive last (RATIS-2761).
   */
  public synchronized void saveVote(RaftStorageMetadata vote) throws IOException {
    var stored = state.vote();
    boolean newer =
        vote.getTerm() > stored.getTerm()
            || (vote.getTerm() == stored.getTerm() && stored.getVotedFor().toString().isEmpty());
    save(newer ? state.with(vote) : state);
  }

  /** Call before the entry counts as applied, and so before the log may lose it. */
  public synchronized void saveVoters(LogEntryProto configuration) throws IOException {
    save(state.with(configuration));
  }

  public synchronized void saveRestriction(VoteRestriction restriction) throws IOException {
    save(state.with(restriction));
  }

  /** Saves {@code next} unless the restriction has changed since the caller read it. */
  public synchronized boolean replaceRestriction(VoteRestriction read, VoteRestriction next)
      throws IOException {
    boolean unchanged = restriction().equals(read);
    if (unchanged) {
      saveRestriction(next);
    }
    return unchanged;
  }

  /**
   * Restricts the vote of a replica whose files are an old copy. A sole voter has no peer to ask.
   */
  public synchronized void restrictOutdated(String nodeId) throws IOException {
    if (!closed && !isSoleVoter(nodeId)) {
      saveRestriction(restriction().and(VoteRestriction.UNBOUNDED));
    }
  }

  /** Rewrites the files that are missing or damaged. */
  public synchronized void scrub() throws IOException {
    if (!closed) {
      write(state)
          .forEach(file -> LOG.warn("Repaired the missing, outdated or damaged file {}", file));
    }
  }

  /** Fails if Ratis cannot store the voters. Call only after Ratis has closed the replica. */
  public synchronized void requireRatisVotersWritable() throws IOException {
    if (!closed) {
      copies.requireRatisVotersWritable();
    }
  }

  /** Ends all writes, because the directory may now be deleted or opened again. */
  public synchronized void close() {
    closed = true;
  }

  private void save(ReplicaState next) throws IOException {
    if (closed) {
      throw new IOException(group + " is closed");
    }
    if (!next.equals(state)) {
      write(next);
      state = next;
    }
  }

  /** Writes the files that differ from {@code next}, and returns their paths. */
  private List<Path> write(ReplicaState next) throws IOException {
    var written = new ArrayList<Path>();
    var file = group.resolve(NAME);
    byte[] content = next.encode();
    if (!Arrays.equals(Checksummed.read(file), content)) {
      DurableFile.replace(file, Checksummed.wrap(content), fsync);
      written.add(file);
    }
    DurableFile.createDirectories(SegmentFile.directory(group), fsync);
    written.addAll(copies.update(next));
    if (next.restriction().equals(VoteRestriction.NONE)) {
      DurableFile.delete(discarded());
    } else {
      DurableFile.createDirectories(discarded(), fsync);
    }
    return written;
  }
}
