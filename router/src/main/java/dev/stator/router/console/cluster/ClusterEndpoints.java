package dev.stator.router.console.cluster;

import dev.stator.admin.overview.ClusterOverview;
import dev.stator.admin.overview.KeyspaceIndex;
import dev.stator.admin.overview.OverviewReader;
import dev.stator.admin.overview.OverviewReader.Servers;
import dev.stator.admin.overview.PartitionQuery;
import dev.stator.model.cluster.ScanInterval;
import dev.stator.router.console.endpoint.ConsoleCall;
import dev.stator.router.console.endpoint.ConsoleEndpoint;
import dev.stator.router.console.endpoint.ConsoleException;
import dev.stator.router.console.endpoint.ConsoleInput;
import dev.stator.router.console.endpoint.ConsoleJson;
import dev.stator.router.console.endpoint.ConsoleServices;
import java.lang.ref.SoftReference;
import java.util.Arrays;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The endpoints under {@code cluster/}. All open consoles share one read of the control plane per
 * second, and nothing is read while none is open.
 */
public final class ClusterEndpoints {
  private static final int PAGE_SIZE_MAX = 200;

  private final ConsoleServices services;
  private final SharedRead<ClusterOverview> overview;
  private final SharedRead<Servers> servers;
  private final ClusterHealth health;
  private SoftReference<@Nullable KeyspaceIndex> keyspace = new SoftReference<>(null);

  private ClusterEndpoints(ConsoleServices services) {
    this.services = services;
    health = new ClusterHealth(services.controlPlane());
    var reader = new OverviewReader(services::image, services.controlPlane(), services.channels());
    overview =
        new SharedRead<>(
            reader::overview,
            reader::withoutLeader,
            () -> SharedRead.Timing.DEFAULT.extendedBy(ScanInterval.LOAD.of(services.image())));
    servers = new SharedRead<>(reader::servers, () -> Servers.UNKNOWN, SharedRead.Timing.DEFAULT);
  }

  public static List<ConsoleEndpoint> of(ConsoleServices services) {
    return new ClusterEndpoints(services).endpoints();
  }

  private List<ConsoleEndpoint> endpoints() {
    var actions = new ClusterActions(services, overview::get, this::keyspace);
    return List.of(
        read("summary", _ -> Summary.of(overview.get(), health.report())),
        read(
            "nodes",
            _ -> NodeList.of(overview.get(), servers.get(), services.controlPlane().addresses())),
        read("partitions", this::partitions),
        read("partition", this::partition),
        read("jobs", _ -> JobList.of(overview.get())),
        read("job", this::job),
        read("balancer", call -> BalancerView.of(overview.get(), KeyAccess.of(call))),
        actions.endpoint("split", actions::split),
        actions.endpoint("move", ClusterActions::move),
        actions.endpoint("transfer", ClusterActions::transfer),
        actions.endpoint("drain", ClusterActions::drain),
        actions.endpoint("undrain", ClusterActions::undrain));
  }

  private static ConsoleEndpoint read(String name, Function<ConsoleCall, Record> reply) {
    return ConsoleEndpoint.read("cluster/" + name, call -> ConsoleJson.of(reply.apply(call)));
  }

  private PartitionList partitions(ConsoleCall call) {
    return PartitionList.of(overview.get(), query(call.body()), rangeText(call));
  }

  private static PartitionQuery query(ConsoleInput body) {
    String sort = body.text("sort", "load");
    var order =
        Arrays.stream(PartitionQuery.Order.values())
            .filter(each -> each.name().equalsIgnoreCase(sort))
            .findFirst()
            .orElseThrow(() ->
                ConsoleException.invalid("'sort' must be id, range, leader, lag, size or load."));
    return new PartitionQuery(
        body.text("search", ""),
        body.text("node", ""),
        body.flag("problems"),
        order,
        body.has("sort") ? body.flag("descending") : true,
        body.integer("page", 1, Integer.MAX_VALUE, 1),
        body.integer("pageSize", 1, PAGE_SIZE_MAX, 50));
  }

  private PartitionDetail partition(ConsoleCall call) {
    return PartitionDetail.of(overview.get(), call.body().number("partition"), rangeText(call));
  }

  /** Bypasses the shared read, which may be older than a job that was just submitted. */
  private JobView job(ConsoleCall call) {
    long jobId = call.body().number("job");
    var job = jobId > 0 ? services.controlPlane().job(jobId) : null;
    if (job == null) {
      throw ConsoleException.notFound(
          "There is no job " + jobId + ". Finished jobs are kept for up to 24 hours.");
    }
    if (!job.runs()) {
      // The page reloads next, and should show the job's effect.
      overview.invalidateIf(latest -> !latest.jobs().contains(job));
    }
    return JobView.of(job);
  }

  private RangeText rangeText(ConsoleCall call) {
    return new RangeText(
        keyspace(), call.principal().account(), services.region(), KeyAccess.of(call));
  }

  private synchronized KeyspaceIndex keyspace() {
    var tables = services.image().tables();
    var index = keyspace.get();
    if (index == null || !index.isOf(tables)) {
      index = new KeyspaceIndex(tables);
      keyspace = new SoftReference<>(index);
    }
    return index;
  }
}
