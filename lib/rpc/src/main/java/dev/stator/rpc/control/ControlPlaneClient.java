package dev.stator.rpc.control;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import dev.stator.model.cluster.ClusterImage;
import dev.stator.model.cluster.JobRecord;
import dev.stator.model.cluster.JobSpec;
import dev.stator.model.cluster.PartitionRecord;
import dev.stator.model.cluster.RestorePoint;
import dev.stator.model.membership.ControlPlaneMembers;
import dev.stator.proto.cluster.ChangedTable;
import dev.stator.proto.cluster.IndexBuild;
import dev.stator.proto.cluster.JobCodec;
import dev.stator.proto.cluster.NewTable;
import dev.stator.proto.cluster.TableChange;
import dev.stator.proto.cluster.TableChangeCodec;
import dev.stator.proto.log.SchemaCodec;
import dev.stator.proto.membership.Membership;
import dev.stator.proto.node.NodeCodec;
import dev.stator.proto.node.NodeIdentity;
import dev.stator.proto.node.NodeReport;
import dev.stator.proto.node.Registration;
import dev.stator.proto.node.RegistrationCodec;
import dev.stator.proto.upgrade.UpgradeStatus;
import dev.stator.proto.upgrade.VersionCodec;
import dev.stator.proto.wire.ControlPlaneServiceGrpc;
import dev.stator.proto.wire.ControlPlaneServiceGrpc.ControlPlaneServiceBlockingStub;
import dev.stator.proto.wire.CreateTableRequest;
import dev.stator.proto.wire.DeleteTableRequest;
import dev.stator.proto.wire.IndexBuildsRequest;
import dev.stator.proto.wire.JobsRequest;
import dev.stator.proto.wire.MembersReply;
import dev.stator.proto.wire.MembersRequest;
import dev.stator.proto.wire.RegisterNodeReply;
import dev.stator.proto.wire.RegisterNodeRequest;
import dev.stator.proto.wire.SubmitJobRequest;
import dev.stator.proto.wire.UpdateTableRequest;
import dev.stator.proto.wire.UpgradeRequest;
import dev.stator.proto.wire.UpgradeStatusMessage;
import dev.stator.rpc.control.RefusedException.ZoneRiskException;
import dev.stator.rpc.map.MapFile;
import dev.stator.rpc.map.MapWatch;
import io.grpc.Channel;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Client for the control plane. Calls block. Thread-safe.
 *
 * <p>Changes go to the leader and are retried under one request ID, so that they take effect once.
 * If the timeout expires first, {@link ControlPlaneUnavailableException} is thrown. An exceeded
 * limit is thrown as the RequestException that the API returns.
 */
public final class ControlPlaneClient implements AutoCloseable {
  private static final Duration TIMEOUT = Duration.ofSeconds(10);

  /** For a call in which the leader asks every node. */
  private static final long SURVEY_ATTEMPT_MILLIS = 7_000;

  private final List<String> configured;
  private volatile List<String> addresses;
  private final Function<String, Channel> channels;
  private final LeaderCalls calls;
  private final NodeHeartbeats heartbeats;
  private final SecureRandom random = new SecureRandom();
  private final Set<MapWatch> watches = ConcurrentHashMap.newKeySet();

  /**
   * @param addresses host:port of the members' services; some may be down
   * @param channels returns the channel to an address; the caller closes the channels
   */
  public ControlPlaneClient(List<String> addresses, Function<String, Channel> channels) {
    this(addresses, channels, channels);
  }

  /**
   * @param toLeader returns the channel for calls that only the leader answers, which may go
   *     through a relay
   */
  public ControlPlaneClient(
      List<String> addresses,
      Function<String, Channel> channels,
      Function<String, Channel> toLeader) {
    this.configured = List.copyOf(addresses);
    this.addresses = configured;
    this.channels = channels;
    this.calls = new LeaderCalls(this::addresses, toLeader);
    this.heartbeats = new NodeHeartbeats(calls);
  }

  /**
   * Registers this node, or updates its addresses.
   *
   * @throws RefusedException when its data folder belongs to another cluster, or to a node that was
   *     replaced
   */
  public NodeIdentity register(Registration node) {
    return registration(node).get();
  }

  /**
   * Returns a {@link #register} call that may be repeated after a timeout. All attempts share one
   * request ID, so a new node gets one node ID.
   */
  public Supplier<NodeIdentity> registration(Registration node) {
    var request = RegistrationCodec.encode(node).toBuilder().setRequestId(requestId()).build();
    return () -> {
      var reply = leader(TIMEOUT, stub -> register(stub, request));
      return new NodeIdentity(reply.getClusterId(), reply.getNodeId());
    };
  }

  private static RegisterNodeReply register(
      ControlPlaneServiceBlockingStub stub, RegisterNodeRequest request) {
    try {
      return stub.registerNode(request);
    } catch (StatusRuntimeException e) {
      if (e.getStatus().getCode() == Status.Code.ABORTED) {
        throw new RegistrationPendingException(String.valueOf(e.getStatus().getDescription()));
      }
      throw e;
    }
  }

  /**
   * @param clockOffsetMillis how far the node's clock is ahead of the median of all nodes
   * @param fencingTerm the term in the leader's fencing tokens, or 0 if it is unknown
   */
  public record HeartbeatResult(long clockOffsetMillis, long fencingTerm, boolean slow) {}

  /** Sends the report of a node that knows no fencing term. */
  public HeartbeatResult heartbeat(NodeReport report) {
    return heartbeat(report, 0);
  }

  /** Sends a node's report to the leader, with the fencing term that the node knows. */
  public HeartbeatResult heartbeat(NodeReport report, long fencingTerm) {
    var reply = heartbeats.send(report, fencingTerm);
    return new HeartbeatResult(
        reply.getClockOffsetMillis(), reply.getFencingTerm(), reply.getSlow());
  }

  /**
   * Returns as soon as the table is recorded (status CREATING); the map shows when it is ACTIVE.
   */
  public TableChange createTable(NewTable table) {
    var request =
        CreateTableRequest.newBuilder()
            .setAccount(table.account())
            .setRegion(table.region())
            .setName(table.name())
            .setPartitionKey(SchemaCodec.toMessage(table.partitionKey()))
            .setDefinition(table.definition())
            .setPartitions(table.partitions())
            .putAllProperties(table.properties())
            .setRequestId(requestId());
    var sortKey = table.sortKey();
    if (sortKey != null) {
      request.setSortKey(SchemaCodec.toMessage(sortKey));
    }
    request.setDerived(SchemaCodec.toMessage(table.derived()));
    var message = request.build();
    return TableChangeCodec.decode(leader(TIMEOUT, stub -> stub.createTable(message)));
  }

  /**
   * Returns as soon as the job is recorded.
   *
   * @throws RefusedException with a message for the operator
   */
  public JobRecord submit(JobSpec spec) {
    return submit(spec, /* acceptZoneRisk= */ false);
  }

  /** Like {@link #submit(JobSpec)}. See {@link ZoneRiskException} for the risk. */
  public JobRecord submit(JobSpec spec, boolean acceptZoneRisk) {
    var request =
        SubmitJobRequest.newBuilder()
            .setRequestId(requestId())
            .setSpec(JobCodec.encode(spec))
            .setAcceptZoneRisk(acceptZoneRisk)
            .build();
    return JobCodec.decode(leader(TIMEOUT, stub -> stub.submitJob(request)).getJob());
  }

  /** Returns the running and recently ended jobs, ordered by ID. */
  public List<JobRecord> jobs() {
    return leader(TIMEOUT, stub -> stub.jobs(JobsRequest.getDefaultInstance()))
        .getJobsList()
        .stream()
        .map(JobCodec::decode)
        .toList();
  }

  /** Returns a job, or null if it does not exist or ended long ago. */
  public @Nullable JobRecord job(long jobId) {
    var request = JobsRequest.newBuilder().setJobId(jobId).build();
    var reply = leader(TIMEOUT, stub -> stub.jobs(request));
    return reply.getJobsCount() == 0 ? null : JobCodec.decode(reply.getJobs(0));
  }

  /** Returns the members' addresses: the configured ones, updated from each map that is watched. */
  public List<String> addresses() {
    return addresses;
  }

  /** Like {@link #addresses}, with the leader that a member last named. They may not list it. */
  public List<String> calledAddresses() {
    return Stream.concat(addresses.stream(), Stream.ofNullable(calls.namedLeader()))
        .distinct()
        .toList();
  }

  public List<String> configuredAddresses() {
    return configured;
  }

  /** The client for trigger operations. */
  public TriggerClient triggers() {
    return new TriggerClient(calls, this::requestId);
  }

  /** Returns as soon as the change is recorded; the map shows when the table is ACTIVE again. */
  public TableChange updateTable(ChangedTable change) {
    var table = change.before();
    var request =
        UpdateTableRequest.newBuilder()
            .setAccount(table.account())
            .setRegion(table.region())
            .setName(table.name())
            .setTableId(table.schema().tableId())
            .setRevision(table.revision())
            .setDefinition(change.definition())
            .setNextDefinition(change.nextDefinition())
            .setPartitions(change.partitions())
            .setRequestId(requestId());
    request.setDerived(SchemaCodec.toMessage(change.derived()));
    var message = request.build();
    return TableChangeCodec.decode(leader(TIMEOUT, stub -> stub.updateTable(message)));
  }

  /**
   * Returns as soon as the table is recorded as DELETING; the map shows when it is gone.
   *
   * @param revision of the table as the caller knows it, or 0 when it knows of none
   */
  public TableChange deleteTable(String account, String region, String name, long revision) {
    return deleteTable(account, region, name, revision, 0);
  }

  /**
   * @param tableId the only table that may be deleted, or 0 for any table with the name
   */
  public TableChange deleteTable(
      String account, String region, String name, long revision, int tableId) {
    var request =
        DeleteTableRequest.newBuilder()
            .setTableId(tableId)
            .setAccount(account)
            .setRegion(region)
            .setName(name)
            .setRevision(revision)
            .setRequestId(requestId())
            .build();
    return TableChangeCodec.decode(leader(TIMEOUT, stub -> stub.deleteTable(request)));
  }

  public UpgradeStatus upgradeStatus() {
    return upgradePages(ControlPlaneServiceBlockingStub::upgradeStatus);
  }

  /** Raises the cluster version unless a member blocks that. Returns the status afterwards. */
  public UpgradeStatus finalizeUpgrade() {
    return upgradePages(ControlPlaneServiceBlockingStub::finalizeUpgrade);
  }

  private UpgradeStatus upgradePages(
      BiFunction<ControlPlaneServiceBlockingStub, UpgradeRequest, UpgradeStatusMessage> first) {
    var request = UpgradeRequest.newBuilder().setPaged(true).build();
    return UpgradeStatus.decodePages(
        survey(stub -> first.apply(stub, request)),
        next -> survey(stub -> stub.upgradeStatus(next)));
  }

  private <T> T survey(Function<ControlPlaneServiceBlockingStub, T> call) {
    return calls.leader(
        ControlPlaneServiceGrpc::newBlockingStub, TIMEOUT, SURVEY_ATTEMPT_MILLIS, call);
  }

  /** The members and, as the leader answers, the latest report of each storage node. */
  public Membership members() {
    return members(TIMEOUT);
  }

  public Membership members(Duration timeout) {
    return members(MembersRequest.newBuilder(), timeout);
  }

  /** Asks only for the replicas of some partitions. A leader of an earlier release returns all. */
  public Membership members(List<PartitionRecord> partitions) {
    return members(partitions, /* totals= */ false, TIMEOUT);
  }

  public Membership members(List<PartitionRecord> partitions, boolean totals, Duration timeout) {
    var selection = MembersRequest.Selection.newBuilder().setTotals(totals);
    partitions.forEach(partition -> selection.addPartitionIds(partition.partitionId()));
    return members(MembersRequest.newBuilder().setSelection(selection), timeout);
  }

  private Membership members(MembersRequest.Builder request, Duration timeout) {
    long startNanos = System.nanoTime();
    request.setPaged(true);
    var totals = new HashMap<String, Membership.Totals>();
    var reports = new ArrayList<NodeReport>();
    var remaining = timeout;
    while (true) {
      var page = leader(remaining, stub -> stub.members(request.build()));
      page.getReportsList().forEach(report -> reports.add(NodeCodec.decode(report)));
      page.getTotalsMap()
          .forEach((nodeId, each) -> totals.put(nodeId, Membership.Totals.decode(each)));
      if (!page.getMoreReports()) {
        return membership(page, reports, totals);
      }
      request.setAfterNodeId(reports.getLast().nodeId());
      remaining = timeout.minusNanos(System.nanoTime() - startNanos);
    }
  }

  /** Returns the progress of index builds, or an empty list if no leader answers in time. */
  public List<IndexBuild> indexBuilds(Duration timeout) {
    try {
      var reply =
          leader(timeout, stub -> stub.indexBuilds(IndexBuildsRequest.getDefaultInstance()));
      return reply.getBuildsList().stream().map(IndexBuild::decode).toList();
    } catch (ControlPlaneUnavailableException | RefusedException e) {
      return List.of();
    }
  }

  /**
   * Keeps an always current map: see {@link MapWatch}.
   *
   * @param watcher who watches, for the members' logs: a node id or host:port
   * @param file where the map is kept between starts, or null
   * @param listener called with each newer image, in order, by one thread at a time; first with the
   *     one from the file, if there is one, before this method returns
   */
  public MapWatch watch(String watcher, @Nullable MapFile file, Consumer<ClusterImage> listener) {
    var watch =
        new MapWatch(
            watcher,
            this::addresses,
            address -> ControlPlaneServiceGrpc.newStub(channels.apply(address)),
            file,
            image -> {
              var members = ControlPlaneMembers.of(image);
              addresses = members.addresses(configured);
              calls.requireCluster(members.recorded() ? image.clusterId() : "");
              calls.requireGeneration(RestorePoint.of(image).generation());
              listener.accept(image);
            });
    watches.add(watch);
    return watch;
  }

  /** Makes the next call, and a watch that starts now, try this member first. */
  public void prefer(String address) {
    addresses = Stream.concat(Stream.of(address), addresses.stream()).distinct().toList();
    calls.prefer(address);
  }

  /** Ends all watches. */
  @Override
  public void close() {
    watches.forEach(MapWatch::close);
  }

  private <T> T leader(Duration timeout, Function<ControlPlaneServiceBlockingStub, T> call) {
    return calls.leader(timeout, call);
  }

  LeaderCalls calls() {
    return calls;
  }

  ByteString requestId() {
    var id = new byte[16];
    random.nextBytes(id);
    return UnsafeByteOperations.unsafeWrap(id);
  }

  private static Membership membership(
      MembersReply reply, List<NodeReport> reports, Map<String, Membership.Totals> totals) {
    return new Membership(
        reply.getClusterId(),
        reply.getLeader().isEmpty() ? null : reply.getLeader(),
        reply.getMembersList().stream()
            .map(each ->
                new Membership.Member(
                    each.getMemberId(), each.getServiceAddress(), each.getRaftAddress()))
            .toList(),
        reports,
        VersionCodec.decode(reply.getSupportedVersions()),
        totals);
  }
}
