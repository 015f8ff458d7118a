package dev.stator.control.service;

import dev.stator.control.core.metadata.StateSource;
import dev.stator.proto.wire.FetchStateRequest;
import dev.stator.proto.wire.GreetRequest;
import dev.stator.proto.wire.MemberServiceGrpc;
import dev.stator.proto.wire.MemberServiceGrpc.MemberServiceBlockingStub;
import dev.stator.replication.Peer;
import io.grpc.Channel;
import io.grpc.StatusRuntimeException;
import java.io.IOException;
import java.io.OutputStream;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/** Client for the other control plane members. Calls block for a bounded time. */
public final class MemberClient implements StateSource {
  private static final Duration FETCH_DEADLINE = Duration.ofSeconds(60);
  private static final Duration GREET_DEADLINE = Duration.ofSeconds(12);

  private final String memberId;
  private final Function<String, Channel> channels;

  public MemberClient(String memberId, Function<String, Channel> channels) {
    this.memberId = memberId;
    this.channels = channels;
  }

  /**
   * Another member's reply to this member's greeting.
   *
   * @param fresh whether that member has never been part of a cluster
   * @param leads whether that member leads, so that its reply is current
   * @param knownFolderId this member's folder ID when it was admitted, or empty
   * @param votes whether this member is a voter, according to the leader
   * @param generation of that member's control plane; 0 if it was never restored
   * @param listedMembers the member IDs that it was started with; empty after a change of members,
   *     and in earlier releases
   * @param refusal why the leader does not let this member rejoin yet, or empty
   */
  public record Greeting(
      boolean fresh,
      boolean leads,
      String clusterId,
      String knownFolderId,
      boolean votes,
      long generation,
      List<String> listedMembers,
      String refusal) {}

  /**
   * @param rejoins this member's previous folder is lost
   * @param automatic this member discards its log again if it restarts before it has a vote
   * @param wantsVote this member has joined the group
   */
  public Greeting greet(
      Peer member, String folderId, boolean rejoins, boolean automatic, boolean wantsVote)
      throws IOException {
    return greet(
        member,
        request(folderId).setRejoins(rejoins).setAutomatic(automatic).setWantsVote(wantsVote),
        GREET_DEADLINE);
  }

  /** Asks whether an empty folder may start an automatic rejoin. It never takes a vote away. */
  public Greeting askToRejoin(Peer member, String folderId) throws IOException {
    return greet(member, request(folderId).setMayRejoin(true), GREET_DEADLINE);
  }

  /** Asks which folder is recorded for this member. It never replaces a recorded folder. */
  public Greeting askFolder(Peer member, String folderId, Duration deadline) throws IOException {
    return greet(member, request(folderId), deadline);
  }

  /** Asks a leader to record a folder whose log is open, and to let it vote. */
  public Greeting registerFolder(Peer member, String folderId) throws IOException {
    return greet(member, request(folderId).setHasLog(true).setWantsVote(true), GREET_DEADLINE);
  }

  private GreetRequest.Builder request(String folderId) {
    return GreetRequest.newBuilder().setMemberId(memberId).setFolderId(folderId);
  }

  private Greeting greet(Peer member, GreetRequest.Builder request, Duration deadline)
      throws IOException {
    try {
      var reply = stub(member, deadline).greet(request.build());
      return new Greeting(
          reply.getFresh(),
          reply.getLeads(),
          reply.getClusterId(),
          reply.getKnownFolderId(),
          reply.getVotes(),
          reply.getGeneration(),
          reply.getListedMembersList(),
          reply.getRefusal());
    } catch (StatusRuntimeException e) {
      throw new IOException("Member " + member.id() + " does not answer", e);
    }
  }

  @Override
  public void fetch(Peer peer, OutputStream out) throws IOException {
    try {
      var chunks =
          stub(peer, FETCH_DEADLINE)
              .fetchState(FetchStateRequest.newBuilder().setFetcher(memberId).build());
      while (chunks.hasNext()) {
        chunks.next().getData().writeTo(out);
      }
    } catch (StatusRuntimeException e) {
      throw new IOException("Member " + peer.id() + " did not send its state", e);
    }
  }

  private MemberServiceBlockingStub stub(Peer member, Duration deadline) {
    return MemberServiceGrpc.newBlockingStub(channels.apply(member.serviceAddress()))
        .withDeadlineAfter(deadline.toMillis(), TimeUnit.MILLISECONDS);
  }
}
