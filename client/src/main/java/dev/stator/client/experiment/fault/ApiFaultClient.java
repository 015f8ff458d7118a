package dev.stator.client.experiment.fault;

import dev.stator.client.CommandFailure;
import dev.stator.client.TerminalText;
import dev.stator.client.support.discovery.Routers;
import dev.stator.client.support.http.DynamoClient;
import dev.stator.model.fault.ActiveFault;
import dev.stator.model.fault.ApiFault;
import dev.stator.model.fault.FaultKind;
import dev.stator.proto.fault.ApiFaultCodec;
import dev.stator.proto.json.JsonText;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Sets, lists and clears the API faults of a cluster that runs with {@code --lab}. One call reaches
 * all routers through the cluster map, so a change needs the control plane. Calls block, and throw
 * {@link CommandFailure}. Thread-safe.
 */
public final class ApiFaultClient {
  private static final Duration ATTEMPT_TIMEOUT = Duration.ofSeconds(3);
  private static final Duration TIMEOUT = Duration.ofSeconds(12);

  private final DynamoClient client;

  public ApiFaultClient(Routers routers) {
    this.client = routers.client(ATTEMPT_TIMEOUT, TIMEOUT);
  }

  /** Sets a fault. It replaces a fault with the same {@link ApiFault#id}. */
  public ActiveFault set(ApiFault fault) {
    var active = call("PutFault", ApiFaultCodec.encode(fault)).getFirst();
    if (fault.isScoped() && !active.fault().isScoped()) {
      clear(active.fault()); // An earlier release has set it for every request.
      throw new CommandFailure(
          "This server cannot limit a fault to an access key or a count.", "Upgrade it.");
    }
    return active;
  }

  /** Returns the faults that have not expired. */
  public List<ActiveFault> list() {
    return call("ListFaults", "{}");
  }

  /** Clears one fault, if it is active. */
  public void clear(ApiFault fault) {
    call("ClearFaults", JsonText.object(out -> out.writeStringField("Id", fault.id())));
  }

  /** Clears the faults of a kind and a table, and returns them. Null matches every fault. */
  public List<ActiveFault> clear(@Nullable FaultKind kind, @Nullable String table) {
    return clear(kind, table, null);
  }

  /** Like the method above, but only for the faults of an access key, unless that is null. */
  public List<ActiveFault> clear(
      @Nullable FaultKind kind, @Nullable String table, @Nullable String accessKeyId) {
    return call(
        "ClearFaults",
        JsonText.object(out -> {
          if (kind != null) {
            out.writeStringField("Kind", kind.id());
          }
          if (table != null) {
            out.writeStringField("TableName", table);
          }
          if (accessKeyId != null) {
            out.writeStringField("AccessKeyId", accessKeyId);
          }
        }));
  }

  /** Clears all faults, and returns them. */
  public List<ActiveFault> clearAll() {
    return clear(null, null);
  }

  private List<ActiveFault> call(String operation, String request) {
    var reply = client.callTarget("Stator." + operation, request);
    if (reply.ok()) {
      var _ = reply.json();
      return ApiFaultCodec.decode(reply.body());
    }
    String message = TerminalText.escape(reply.errorMessage());
    throw switch (reply.errorCode()) {
      case "ValidationException" -> new CommandFailure(message, "No fault was changed.");
      case "AccessDeniedException" ->
          new CommandFailure(message + ".", "Ask an administrator for stator:UseLab.");
      case "UnknownOperationException" ->
          new CommandFailure("This server has no API faults.", "Upgrade it.");
      default ->
          new CommandFailure(
              "%s failed with %s: %s".formatted(operation, reply.errorCode(), message),
              "Check the credentials and 'stator cluster status'. Faults also expire by themselves.");
    };
  }
}
