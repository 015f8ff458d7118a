package dev.stator.router.console.cluster;

import dev.stator.admin.jobs.SplitKey;
import dev.stator.admin.overview.ClusterOverview;
import dev.stator.admin.overview.KeyspaceIndex;
import dev.stator.model.Bytes;
import dev.stator.model.cluster.JobSpec;
import dev.stator.model.cluster.TableRecord;
import dev.stator.model.key.Keyspace;
import dev.stator.router.console.endpoint.ConsoleAction;
import dev.stator.router.console.endpoint.ConsoleCall;
import dev.stator.router.console.endpoint.ConsoleEndpoint;
import dev.stator.router.console.endpoint.ConsoleException;
import dev.stator.router.console.endpoint.ConsoleJson;
import dev.stator.router.console.endpoint.ConsoleServices;
import dev.stator.rpc.control.ControlPlaneUnavailableException;
import dev.stator.rpc.control.RefusedException.ZoneRiskException;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Turns the console's actions into jobs of the control plane, which checks and runs them. */
final class ClusterActions {
  private final ConsoleServices services;
  private final Supplier<ClusterOverview> overview;
  private final Supplier<KeyspaceIndex> keyspace;

  ClusterActions(
      ConsoleServices services,
      Supplier<ClusterOverview> overview,
      Supplier<KeyspaceIndex> keyspace) {
    this.services = services;
    this.overview = overview;
    this.keyspace = keyspace;
  }

  /** Returns an endpoint that submits a job and replies with it at once. */
  ConsoleEndpoint endpoint(String name, Function<ConsoleCall, JobSpec> parser) {
    return ConsoleEndpoint.change(
        "cluster/" + name,
        ConsoleAction.MANAGE_CLUSTER,
        call -> {
          var spec = parser.apply(call);
          call.audit("description", spec.text());
          boolean acceptZoneRisk = call.body().flag("acceptZoneRisk");
          if (acceptZoneRisk) {
            call.audit("acceptZoneRisk", "true");
          }
          try {
            var job = services.controlPlane().submit(spec, acceptZoneRisk);
            call.audit("job", Long.toString(job.jobId()));
            return ConsoleJson.of(JobView.of(job));
          } catch (ZoneRiskException e) {
            throw new ConsoleException(409, "ZoneRiskException", String.valueOf(e.getMessage()));
          } catch (ControlPlaneUnavailableException e) {
            throw ConsoleException.unavailable(
                "The control plane did not respond, but it may have accepted the job. Check the Jobs page before you try again.");
          }
        });
  }

  static JobSpec move(ConsoleCall call) {
    var body = call.body();
    return new JobSpec.Move(body.number("partition"), body.text("from"), body.text("to"));
  }

  static JobSpec transfer(ConsoleCall call) {
    return new JobSpec.Transfer(call.body().number("partition"), call.body().text("to"));
  }

  static JobSpec drain(ConsoleCall call) {
    return new JobSpec.Drain(call.body().text("node"));
  }

  static JobSpec undrain(ConsoleCall call) {
    return new JobSpec.Undrain(call.body().text("node"));
  }

  /** Splits at the key {@code at}, at the suggested key, or else in the middle of the data. */
  JobSpec split(ConsoleCall call) {
    var body = call.body();
    long partitionId = body.number("partition");
    String text = body.optionalText("at");
    Bytes at = text == null ? null : SplitKey.parse(text, name -> table(call, name));
    if (at != null && at.length() > Keyspace.FIXED_PREFIX) {
      requireKeyAccess(call, at);
    }
    if (at == null && body.flag("suggested")) {
      at = suggestedKey(partitionId);
    }
    requireInside(partitionId, at);
    return new JobSpec.Split(partitionId, at, 0);
  }

  /**
   * The reply tells on which side of a boundary a row key lies, so repeated calls would reveal the
   * boundary's key values.
   */
  private void requireKeyAccess(ConsoleCall call, Bytes rowKey) {
    var position = keyspace.get().position(rowKey);
    if (position == null) {
      call.require(ConsoleAction.VIEW_KEYS);
    } else {
      call.require(ConsoleAction.VIEW_KEYS.policyName(), position.owner().table());
    }
  }

  private Bytes suggestedKey(long partitionId) {
    var partition = overview.get().partition(partitionId);
    var heat = partition == null ? null : partition.heat();
    var key = heat == null ? null : heat.split().splitKey();
    if (key == null) {
      throw ConsoleException.refused(
          "The current load suggests no split key. Split in the middle of the data, or enter a key.");
    }
    return key;
  }

  /**
   * The control plane's own refusal would quote the key, which the user may not be allowed to see.
   */
  private void requireInside(long partitionId, @Nullable Bytes at) {
    var owner = at == null ? null : services.image().partitionOf(at);
    if (at == null || owner == null) {
      return;
    }
    if (owner.partitionId() != partitionId) {
      throw ConsoleException.refused(
          "That key is in partition %d, not in partition %d. Split that partition, or choose another key."
              .formatted(owner.partitionId(), partitionId));
    }
    if (owner.start().equals(at)) {
      throw ConsoleException.refused(
          "Partition " + partitionId + " already starts at that key. Choose another key.");
    }
  }

  private TableRecord table(ConsoleCall call, String name) {
    var table = services.image().table(call.principal().account(), services.region(), name);
    if (table == null) {
      throw ConsoleException.invalid(
          "Table " + name + " does not exist. Check the name, or use a row key in hex.");
    }
    return table;
  }
}
