package dev.stator.replication.ratis.history;

import dev.stator.replication.LogPosition;
import dev.stator.replication.ratis.history.HistoryMessages.Report;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.jspecify.annotations.Nullable;

/** The replica n1 of the voters n1 to n3, with a log in memory. For one thread. */
final class FakeReplica implements GuardedReplica {
  interface Step {
    void run() throws IOException;
  }

  final List<LogEntryProto> log = new ArrayList<>();

  /** The voters that were told of a conflict. */
  final List<String> notified = new ArrayList<>();

  long term;
  long firstIndex;
  LogPosition applied = LogPosition.NONE;
  boolean resigned;
  Step beforeAnswer = () -> {};
  private final Map<String, Deque<Optional<Report>>> answers = new HashMap<>();

  /** Appends a term: its configuration, and commands of its leader. */
  void appendTerm(long newTerm, long leader, int commands) {
    term = newTerm;
    for (int i = 0; i <= commands; i++) {
      var entry = LogEntryProto.newBuilder().setTerm(term).setIndex(log.size());
      if (i > 0) {
        var clientId = ByteString.copyFrom(ByteBuffer.allocate(16).putLong(leader).array());
        entry.getStateMachineLogEntryBuilder().setCallId(i).setClientId(clientId);
      }
      log.add(entry.build());
    }
  }

  void applyThrough(long index, HistoryRecorder recorder) {
    while (applied.index() < index) {
      var entry = log.get((int) applied.index() + 1);
      recorder.applying(entry);
      applied = new LogPosition(entry.getTerm(), entry.getIndex());
    }
  }

  /** Sets a voter's next answers, of which it repeats the last. Null means no answer. */
  void answers(String voter, @Nullable Report... reports) {
    answers.put(voter, new ArrayDeque<>(Stream.of(reports).map(Optional::ofNullable).toList()));
  }

  @Override
  public Report ask(RaftPeer peer, boolean conflict) throws IOException {
    String id = peer.getId().toString();
    beforeAnswer.run();
    if (conflict) {
      notified.add(id);
    }
    var next = answers.getOrDefault(id, new ArrayDeque<>(List.of(Optional.empty())));
    return (next.size() > 1 ? next.removeFirst() : next.getFirst())
        .orElseThrow(() -> new IOException(id + " does not answer"));
  }

  @Override
  public String groupName() {
    return "a fake group";
  }

  @Override
  public String nodeId() {
    return "n1";
  }

  @Override
  public long term() {
    return term;
  }

  @Override
  public boolean isAlive() {
    return true;
  }

  @Override
  public LogPosition applied() {
    return applied;
  }

  @Override
  public LogPosition last() {
    return log.isEmpty() ? applied : new LogPosition(log.getLast().getTerm(), log.size() - 1L);
  }

  @Override
  public long firstIndex() {
    return log.isEmpty() ? -1 : firstIndex;
  }

  @Override
  public long termOf(long index) {
    var entry = read(index);
    return entry == null ? -1 : entry.getTerm();
  }

  @Override
  public @Nullable LogEntryProto read(long index) {
    return index < firstIndex || index >= log.size() ? null : log.get((int) index);
  }

  @Override
  public Collection<RaftPeer> voters() {
    return Stream.of("n1", "n2", "n3").map(id -> RaftPeer.newBuilder().setId(id).build()).toList();
  }

  @Override
  public void resign() {
    resigned = true;
  }
}
