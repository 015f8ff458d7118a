package dev.stator.rpc.membership;

import dev.stator.model.membership.ControlPlaneMember;
import dev.stator.model.membership.ControlPlaneMembers;
import dev.stator.proto.membership.MemberClock;
import dev.stator.proto.wire.ControlPlaneServiceGrpc;
import dev.stator.proto.wire.DescribeMemberRequest;
import dev.stator.proto.wire.MembersReply;
import dev.stator.proto.wire.MembersRequest;
import dev.stator.proto.wire.MembershipServiceGrpc;
import io.grpc.Channel;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Asks individual control plane members to describe themselves. Blocks; thread-safe. */
public final class MemberProbe {
  private final Function<String, Channel> channels;
  private final Duration timeout;
  private final boolean withOlderReleases;

  public MemberProbe(Function<String, Channel> channels, Duration timeout) {
    this(channels, timeout, false);
  }

  private MemberProbe(
      Function<String, Channel> channels, Duration timeout, boolean withOlderReleases) {
    this.channels = channels;
    this.timeout = timeout;
    this.withOlderReleases = withOlderReleases;
  }

  /** Returns a probe that also describes members of release 0.1.0, well enough for a report. */
  MemberProbe withOlderReleases() {
    return new MemberProbe(channels, timeout, true);
  }

  /** Returns the description of the member at an address, or null if none responds. */
  public @Nullable MemberDescription describe(String address) {
    try {
      return MemberDescription.decode(
          MembershipServiceGrpc.newBlockingStub(channels.apply(address))
              .withDeadlineAfter(timeout.toMillis(), TimeUnit.MILLISECONDS)
              .describeMember(DescribeMemberRequest.getDefaultInstance()));
    } catch (StatusRuntimeException e) {
      return withOlderReleases && e.getStatus().getCode() == Status.Code.UNIMPLEMENTED
          ? describeOlder(address)
          : null;
    }
  }

  /** Such a member does not name itself, so its ID is empty unless this is its recorded address. */
  private @Nullable MemberDescription describeOlder(String address) {
    MembersReply reply;
    try {
      reply =
          ControlPlaneServiceGrpc.newBlockingStub(channels.apply(address))
              .withDeadlineAfter(timeout.toMillis(), TimeUnit.MILLISECONDS)
              .members(MembersRequest.getDefaultInstance());
    } catch (StatusRuntimeException e) {
      return null;
    }
    var members =
        reply.getMembersList().stream()
            .map(each ->
                new ControlPlaneMember(
                    each.getMemberId(),
                    each.getRaftAddress(),
                    each.getServiceAddress(),
                    ControlPlaneMember.State.VOTER))
            .toList();
    String id =
        members.stream()
            .filter(member -> member.serviceAddress().equals(address))
            .map(ControlPlaneMember::id)
            .findFirst()
            .orElse("");
    boolean hasLeader = !reply.getLeader().isEmpty();
    return new MemberDescription(
        id,
        "",
        reply.getClusterId(),
        new ControlPlaneMembers(0, members),
        members.stream().map(ControlPlaneMember::id).toList(),
        hasLeader && reply.getLeader().equals(id),
        hasLeader,
        0,
        MemberClock.UNKNOWN);
  }

  /** Asks all addresses in parallel. Returns the descriptions by address. */
  public Map<String, MemberDescription> describeAll(Collection<String> addresses) {
    var found = new ConcurrentHashMap<String, MemberDescription>();
    try (var executor = Executors.newVirtualThreadPerTaskExecutor()) {
      for (String address : addresses) {
        executor.execute(() ->
            Optional.ofNullable(describe(address)).ifPresent(member -> found.put(address, member)));
      }
    }
    return found;
  }

  /** Asks all addresses in parallel. Returns the first description that is accepted, or null. */
  public @Nullable MemberDescription describeAny(
      Collection<String> addresses, Predicate<MemberDescription> accepted)
      throws InterruptedException {
    var calls = new ArrayList<Callable<MemberDescription>>();
    for (String address : addresses) {
      calls.add(() -> Optional.ofNullable(describe(address)).filter(accepted).orElseThrow());
    }
    return firstResult(calls);
  }

  /** Asks all addresses in parallel. Returns the first that responds, or null. */
  public @Nullable String firstResponding(Collection<String> addresses)
      throws InterruptedException {
    var calls = new ArrayList<Callable<String>>();
    for (String address : addresses) {
      calls.add(() ->
          Optional.ofNullable(describe(address))
              .filter(each -> !each.members().all().isEmpty())
              .map(_ -> address)
              .orElseThrow());
    }
    return firstResult(calls);
  }

  private static <T> @Nullable T firstResult(List<Callable<T>> calls) throws InterruptedException {
    try (var executor = Executors.newVirtualThreadPerTaskExecutor()) {
      return calls.isEmpty() ? null : executor.invokeAny(calls);
    } catch (ExecutionException noneAccepted) {
      return null;
    }
  }
}
