package dev.stator.replication.ratis.disk;

import dev.stator.replication.Peer;
import dev.stator.runtime.file.DamagedFileException;
import dev.stator.runtime.file.DurableFile;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Properties;
import java.util.stream.Collectors;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.storage.RaftStorageMetadata;
import org.apache.ratis.thirdparty.com.google.protobuf.InvalidProtocolBufferException;
import org.apache.ratis.util.AtomicFileOutputStream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The files without checksums from which Ratis and earlier releases read a {@link ReplicaState}.
 * They are its second copy.
 *
 * <pre>
 * current/raft-meta       the term and vote
 * current/raft-meta.conf  the voters, written by Ratis, which empties the file on a full disk
 * current/voters          the same, written by Stator
 * founding/UUID           a line for each founder: ID, Raft address, service address
 * </pre>
 */
final class StateCopies {
  private static final Logger LOG = LoggerFactory.getLogger(StateCopies.class);

  private final Path group;
  private final Path founders;
  private final Path vote;
  private final Path voters;
  private final Path ratisVoters;
  private final boolean fsync;

  StateCopies(Path group, Path founders, boolean fsync) {
    this.group = group;
    this.founders = founders;
    this.vote = SegmentFile.directory(group).resolve("raft-meta");
    this.voters = vote.resolveSibling("voters");
    this.ratisVoters = vote.resolveSibling("raft-meta.conf");
    this.fsync = fsync;
  }

  /**
   * The founders file does not count. Earlier releases create it before the group's directory and
   * delete it afterwards, so a crash can leave it alone.
   */
  boolean exist() {
    return Files.exists(SegmentFile.directory(group))
        || Files.exists(group.resolve(FsyncMark.NAME));
  }

  /** Reads the state from the copies alone. */
  ReplicaState read() throws IOException {
    var storedVote = readVote();
    if (storedVote == null && !neverStarted()) {
      throw noIntactCopy(vote);
    }
    var votersFile = Files.exists(voters) ? voters : ratisVoters;
    var storedVoters = readVoters(votersFile);
    if (storedVoters == null) {
      throw noIntactCopy(votersFile);
    }
    return new ReplicaState(
        readFounders(),
        Objects.requireNonNullElse(storedVote, RaftStorageMetadata.getDefault()),
        storedVoters,
        VoteRestriction.NONE);
  }

  /** Whether an earlier release was interrupted while it created the directory. */
  private boolean neverStarted() throws IOException {
    return Files.exists(SegmentFile.directory(group))
        && Checksummed.readOrEmpty(vote).length == 0
        && !Files.exists(group.resolve(FsyncMark.NAME))
        && !Files.exists(ratisVoters)
        && SegmentFile.list(group).isEmpty();
  }

  private static DamagedFileException noIntactCopy(Path file) {
    return new DamagedFileException(
        file,
        "it is missing or unreadable, and has no intact copy. The replica must be rebuilt from the others.");
  }

  /**
   * Adds what an earlier release has written after a rollback. Damage can also raise the term or
   * add a vote, which is safe. Voters count only if both of their copies are later.
   */
  ReplicaState mergeInto(ReplicaState state) throws IOException {
    var merged = state;
    var copy = readVote();
    long term = state.vote().getTerm();
    boolean voted = !state.vote().getVotedFor().toString().isEmpty();
    if (copy != null && (copy.getTerm() > term || (copy.getTerm() == term && !voted))) {
      merged = merged.with(copy);
    }
    var later = readVoters(voters);
    var ofRatis = readVoters(ratisVoters);
    return later != null
            && ofRatis != null
            && ReplicaState.isLater(later, state.voters())
            && ReplicaState.isLater(ofRatis, state.voters())
        ? merged.with(later)
        : merged;
  }

  /** Writes the copies that differ from {@code state}, and returns their paths. */
  List<Path> update(ReplicaState state) throws IOException {
    var written = new ArrayList<Path>();
    if (!state.vote().equals(readVote())) {
      var properties = new Properties();
      properties.setProperty("term", Long.toString(state.vote().getTerm()));
      properties.setProperty("votedFor", state.vote().getVotedFor().toString());
      DurableFile.replace(vote, out -> properties.store(out, null), fsync);
      written.add(vote);
    }
    if (state.voters().hasConfigurationEntry() && update(voters, state.voters().toByteArray())) {
      written.add(voters);
    }
    String lines =
        state.founders().stream()
            .map(peer ->
                String.join("\t", peer.id(), peer.raftAddress(), peer.serviceAddress()) + "\n")
            .collect(Collectors.joining());
    if (update(founders, lines.getBytes(StandardCharsets.UTF_8))) {
      written.add(founders);
    }
    return written;
  }

  /** Sets the voters that Ratis starts with. Ratis reads them only then. */
  void updateRatisVoters(ReplicaState state) throws IOException {
    // Ratis writes this copy of the founders again, but refuses to open a group if it is damaged.
    Files.deleteIfExists(vote.resolveSibling("raft-meta.bootstrap"));
    if (!state.voters().hasConfigurationEntry()) {
      Files.deleteIfExists(ratisVoters);
    } else if (update(ratisVoters, state.voters().toByteArray())) {
      LOG.info("Replaced the outdated or damaged file {}", ratisVoters);
    }
  }

  /** Writes the temporary file through which Ratis replaces its voters. */
  void requireRatisVotersWritable() throws IOException {
    var temporary = AtomicFileOutputStream.getTemporaryFile(ratisVoters.toFile()).toPath();
    Files.write(temporary, new byte[1]);
    Files.delete(temporary);
  }

  private boolean update(Path file, byte[] content) throws IOException {
    boolean differs = !Files.exists(file) || !Arrays.equals(Files.readAllBytes(file), content);
    if (differs) {
      DurableFile.replace(file, content, fsync);
    }
    return differs;
  }

  private @Nullable RaftStorageMetadata readVote() throws IOException {
    byte[] text = Checksummed.readOrEmpty(vote);
    var properties = new Properties();
    try {
      properties.load(new ByteArrayInputStream(text));
      String votedFor = properties.getProperty("votedFor");
      long term = Long.parseLong(properties.getProperty("term", ""));
      return votedFor == null || term < 0 || text[text.length - 1] != '\n'
          ? null
          : RaftStorageMetadata.valueOf(term, RaftPeerId.valueOf(votedFor));
    } catch (IllegalArgumentException damaged) {
      return null;
    }
  }

  private static @Nullable LogEntryProto readVoters(Path file) throws IOException {
    try {
      return LogEntryProto.parseFrom(Checksummed.readOrEmpty(file));
    } catch (InvalidProtocolBufferException damaged) {
      return null;
    }
  }

  /** Returns the founders of a new group. An interrupted creation may have recorded them. */
  List<Peer> foundersOfNewGroup(List<Peer> given) throws IOException {
    return given.isEmpty() || !Files.exists(founders) ? given : readFounders();
  }

  private List<Peer> readFounders() throws IOException {
    var peers = new ArrayList<Peer>();
    for (String line :
        new String(Checksummed.readOrEmpty(founders), StandardCharsets.UTF_8).lines().toList()) {
      String[] parts = line.split("\t", -1);
      if (parts.length != 3) {
        throw noIntactCopy(founders);
      }
      peers.add(new Peer(parts[0], parts[1], parts[2]));
    }
    return peers;
  }
}
