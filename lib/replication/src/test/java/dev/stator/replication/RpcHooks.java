package dev.stator.replication;

import java.util.List;
import java.util.UUID;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionRequestProto;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.util.CodeInjectionForTesting;
import org.jspecify.annotations.Nullable;

/**
 * Intercepts incoming Raft requests for one test. A hook that throws makes the request fail.
 *
 * <p>Ratis has one injection point per request type for the whole JVM. This class shares it between
 * concurrent tests.
 */
public final class RpcHooks implements AutoCloseable {
  private static final List<RpcHooks> OPEN = new CopyOnWriteArrayList<>();

  static {
    CodeInjectionForTesting.put(
        "RaftServerImpl.appendEntries",
        (follower, leader, arguments) -> {
          for (var hooks : OPEN) {
            hooks.append.accept(follower.toString(), (AppendEntriesRequestProto) arguments[1]);
          }
          return true;
        });
    CodeInjectionForTesting.put(
        "RaftServerImpl.installSnapshot",
        (follower, leader, arguments) -> {
          for (var hooks : OPEN) {
            hooks.install.accept((InstallSnapshotRequestProto) arguments[0]);
          }
          return true;
        });
    CodeInjectionForTesting.put(
        "RaftServerImpl.startLeaderElection",
        (follower, leader, arguments) -> {
          for (var hooks : OPEN) {
            hooks.startElection.accept((StartLeaderElectionRequestProto) arguments[0]);
          }
          return true;
        });
    CodeInjectionForTesting.put(
        "RaftServerImpl.requestVote",
        (voter, candidate, arguments) -> {
          for (var hooks : OPEN) {
            hooks.vote.accept(voter.toString(), (Long) arguments[0]);
            if (hooks.countedVotes.matches(
                voter.toString(), candidate.toString(), (TermIndex) arguments[1])) {
              hooks.voteRequests.incrementAndGet();
            }
          }
          return true;
        });
  }

  interface VoteFilter {
    boolean matches(String voter, String candidate, @Nullable TermIndex candidateLastEntry);
  }

  private final AtomicInteger voteRequests = new AtomicInteger();
  private volatile BiConsumer<String, AppendEntriesRequestProto> append = (_, _) -> {};
  private volatile Consumer<InstallSnapshotRequestProto> install = _ -> {};
  private volatile Consumer<StartLeaderElectionRequestProto> startElection = _ -> {};
  private volatile BiConsumer<String, Long> vote = (_, _) -> {};
  private volatile VoteFilter countedVotes = (_, _, _) -> false;

  public RpcHooks() {
    OPEN.add(this);
  }

  /** Calls the hook with the receiver's id and each AppendEntries request of the cluster. */
  public void onAppend(
      LoopbackCluster cluster, BiConsumer<String, AppendEntriesRequestProto> hook) {
    onAppend(cluster.groupId(), hook);
  }

  public void onAppend(UUID groupId, BiConsumer<String, AppendEntriesRequestProto> hook) {
    var group = RaftGroupId.valueOf(groupId).toByteString();
    append =
        (follower, request) -> {
          if (request.getServerRequest().getRaftGroupId().getId().equals(group)) {
            hook.accept(follower, request);
          }
        };
  }

  /** Runs the hook before a replica of the cluster handles a notification to install a snapshot. */
  void onInstall(LoopbackCluster cluster, Runnable hook) {
    var group = RaftGroupId.valueOf(cluster.groupId()).toByteString();
    install =
        request -> {
          if (request.getServerRequest().getRaftGroupId().getId().equals(group)) {
            hook.run();
          }
        };
  }

  /** Runs the hook before a replica of the cluster handles its leader's request to take over. */
  public void onStartElection(LoopbackCluster cluster, Runnable hook) {
    var group = RaftGroupId.valueOf(cluster.groupId()).toByteString();
    startElection =
        request -> {
          if (request.getServerRequest().getRaftGroupId().getId().equals(group)) {
            hook.run();
          }
        };
  }

  /** Calls the hook with the voter's ID and the candidate's term, for all clusters of this JVM. */
  public void onVote(BiConsumer<String, Long> hook) {
    vote = hook;
  }

  void removeAppendHook() {
    append = (_, _) -> {};
  }

  /** Ratis does not pass the group, so the filter must match something unique to the test. */
  AtomicInteger countVoteRequests(VoteFilter filter) {
    countedVotes = filter;
    return voteRequests;
  }

  @Override
  public void close() {
    OPEN.remove(this);
  }
}
