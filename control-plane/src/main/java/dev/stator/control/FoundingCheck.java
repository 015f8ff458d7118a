package dev.stator.control;

import dev.stator.control.cluster.membership.MemberDirectory;
import dev.stator.model.membership.ControlPlaneMembers;
import dev.stator.replication.Peer;
import dev.stator.rpc.control.ClusterHeader;
import dev.stator.rpc.control.GenerationHeader;
import dev.stator.runtime.grpc.CallTarget;
import dev.stator.runtime.grpc.RpcCaller;
import dev.stator.runtime.security.ProcessRole;
import io.grpc.BindableService;
import io.grpc.Channel;
import io.grpc.ClientInterceptors;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.ServerInterceptors;
import io.grpc.Status;
import io.grpc.stub.MetadataUtils;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Arrays;
import java.util.Set;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds out from incoming calls that this member has founded a cluster by mistake. A member without
 * --members or --join cannot tell a lost disk from its first start, but the processes of its
 * earlier cluster keep calling its address. Thread-safe.
 *
 * <p>While they call, this member accepts no new node, member or table, so its cluster stays empty.
 * When their leader lists this member's ID and addresses, this member starts a {@link Rejoin}. A
 * cluster that has partitions or was restored ignores such calls.
 *
 * <p>Three members that have all lost their disks do not form a cluster at all during such calls.
 */
final class FoundingCheck implements ServerInterceptor {
  private static final Logger LOG = LoggerFactory.getLogger(FoundingCheck.class);

  /** After this silence, the other cluster is assumed to have been shut down. */
  static final Duration SILENCE_MAX = Duration.ofSeconds(10);

  private static final Metadata.Key<byte[]> MEMBERS =
      Metadata.Key.of("stator-members-bin", Metadata.BINARY_BYTE_MARSHALLER);

  /** The calls of nodes and members. A router may change clusters, unless it requires its own. */
  private static final Set<String> BOUND_CALLS = Set.of("Heartbeat", "DescribeMember");

  private static final Set<String> HELD_CALLS = Set.of("RegisterNode", "JoinMember", "CreateTable");

  private record Contact(String clusterId, long nanos) {}

  private final Peer self;
  private final Supplier<String> emptyCluster;
  private final LongSupplier nanoClock;
  private volatile @Nullable Contact contact;
  private volatile @Nullable Contact lastBoundCall;
  private volatile @Nullable Rejoin rejoin;

  /**
   * @param emptyCluster see {@link MemberContext#emptyCluster}
   */
  FoundingCheck(Peer self, Supplier<String> emptyCluster, LongSupplier nanoClock) {
    this.self = self;
    this.emptyCluster = emptyCluster;
    this.nanoClock = nanoClock;
  }

  /** Returns a channel on which a leader lists its members in every call. */
  static Channel announce(Channel channel, ControlPlaneMembers members) {
    var headers = new Metadata();
    headers.put(MEMBERS, members.format().getBytes(StandardCharsets.UTF_8));
    return ClientInterceptors.intercept(
        channel, MetadataUtils.newAttachHeadersInterceptor(headers));
  }

  BindableService[] checkAll(BindableService... services) {
    return Arrays.stream(services)
        .<BindableService>map(service -> () -> ServerInterceptors.intercept(service, this))
        .toArray(BindableService[]::new);
  }

  @Override
  public <Q, R> ServerCall.Listener<Q> interceptCall(
      ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
    String method = String.valueOf(call.getMethodDescriptor().getBareMethodName());
    String caller = CallTarget.callerCluster(headers);
    if (caller != null && (BOUND_CALLS.contains(method) || method.equals("RegisterNode"))) {
      lastBoundCall = new Contact(caller, nanoClock.getAsLong());
    }
    String own = emptyCluster.get();
    if (own.isEmpty()) {
      return next.startCall(call, headers);
    }
    String wanted =
        caller != null && BOUND_CALLS.contains(method) ? caller : ClusterHeader.required(headers);
    if (wanted != null && !wanted.equals(own)) {
      contacted(wanted, headers);
    }
    // The registration of another cluster's node is refused later, which stops that node.
    boolean held = HELD_CALLS.contains(method) && (caller == null || caller.equals(own));
    String reason = held ? notReadyBecause() : null;
    if (reason == null) {
      return next.startCall(call, headers);
    }
    call.close(Status.UNAVAILABLE.withDescription(reason), new Metadata());
    return new ServerCall.Listener<>() {};
  }

  private void contacted(String clusterId, Metadata headers) {
    if (notReadyBecause() == null) {
      LOG.error("The new cluster is on hold: {}", describe(clusterId));
    }
    contact = new Contact(clusterId, nanoClock.getAsLong());
    var role = RpcCaller.role();
    byte[] announced = headers.get(MEMBERS);
    if (announced != null && (role == null || role == ProcessRole.CONTROL_PLANE)) {
      var members = ControlPlaneMembers.parse(new String(announced, StandardCharsets.UTF_8));
      if (members.active().stream().map(MemberDirectory::peer).anyMatch(self::equals)) {
        rejoin = new Rejoin(clusterId, GenerationHeader.of(headers), members);
      }
    }
  }

  /** Returns why this member's cluster must stay empty, or null. */
  @Nullable String notReadyBecause() {
    var last = contact;
    return last == null || isOld(last) || emptyCluster.get().isEmpty()
        ? null
        : describe(last.clusterId());
  }

  /** Returns the cluster whose node or member has recently called this member, or null. */
  @Nullable String callingCluster() {
    var last = lastBoundCall;
    return last == null || isOld(last) ? null : last.clusterId();
  }

  private boolean isOld(Contact last) {
    return nanoClock.getAsLong() - last.nanos() > SILENCE_MAX.toNanos();
  }

  private static String describe(String clusterId) {
    return "processes of cluster %s call this member, which seems to have lost its data. It rejoins when the other members have a leader. Without them, use 'stator metadata restore'. To start a new cluster, stop those processes"
        .formatted(clusterId);
  }

  /** Returns the control plane that this member belongs to instead of its own, or null. */
  @Nullable Rejoin rejoin() {
    return emptyCluster.get().isEmpty() ? null : rejoin;
  }
}
