package dev.stator.router;

import dev.stator.model.cluster.ClusterImage;
import dev.stator.model.error.ErrorCode;
import dev.stator.model.error.RequestException;
import dev.stator.model.settings.CapacitySettings;
import dev.stator.router.request.dispatch.Api;
import dev.stator.router.request.dispatch.InProcessRequest;
import dev.stator.router.request.dispatch.OperationRunner;
import dev.stator.router.request.operation.Reply;
import dev.stator.router.security.auth.Namespace;
import dev.stator.router.security.auth.Namespaces;
import dev.stator.router.security.auth.Principal;
import dev.stator.router.security.auth.SignatureV4;
import dev.stator.rpc.control.ControlPlaneClient;
import dev.stator.rpc.control.ControlPlaneUnavailableException;
import dev.stator.rpc.control.RefusedException;
import dev.stator.rpc.map.MapWatch;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;

/**
 * The DynamoDB API for the process that runs the router. Its requests need no credentials, no
 * policy applies to them, and they run while clients are blocked. Thread-safe.
 */
public final class InProcessApi {
  private final Principal caller;
  private final OperationRunner operations;
  private final ControlPlaneClient controlPlane;
  private final MapWatch map;

  InProcessApi(
      RouterConfig config,
      OperationRunner operations,
      ControlPlaneClient controlPlane,
      MapWatch map) {
    this(
        new Principal(config.account(), "stator", config.region(), config.region()),
        operations,
        controlPlane,
        map);
  }

  private InProcessApi(
      Principal caller, OperationRunner operations, ControlPlaneClient controlPlane, MapWatch map) {
    this.caller = caller;
    this.operations = operations;
    this.controlPlane = controlPlane;
    this.map = map;
  }

  /**
   * Gives each access key its own namespace. The router must be open, and block clients.
   *
   * @param contentsOf is given the API of a new namespace
   */
  public void enableNamespaces(Function<InProcessApi, Namespace.Contents> contentsOf) {
    if (!(operations.authenticator() instanceof SignatureV4 open)) {
      throw new IllegalStateException("A secure router has no namespaces");
    }
    open.use(
        new Namespaces(
            account(),
            account -> contentsOf.apply(inAccount(account)),
            () -> image().tables().size(),
            System::nanoTime));
  }

  private InProcessApi inAccount(String account) {
    var other = new Principal(account, caller.accessKeyId(), caller.region(), caller.region());
    return new InProcessApi(other, operations, controlPlane, map);
  }

  public String account() {
    return caller.account();
  }

  public String region() {
    return caller.region();
  }

  /** Returns the router's cluster map. */
  public ClusterImage image() {
    return map.image();
  }

  /** Runs one operation, without retries. */
  public Reply call(String operation, byte[] body) {
    return Objects.requireNonNull(
        operations.runAs(caller, Api.DYNAMODB, operation, new InProcessRequest(body)), operation);
  }

  /** Removes the triggers of this account, including those of deleted tables. */
  public void removeTriggers() {
    try {
      for (var shown : controlPlane.triggers().list()) {
        if (shown.trigger().spec().account().equals(account())) {
          controlPlane.triggers().remove(shown.trigger().triggerId());
        }
      }
    } catch (RefusedException | ControlPlaneUnavailableException e) {
      throw new RequestException(
          ErrorCode.SERVICE_UNAVAILABLE,
          "Cannot remove the namespace's triggers. Try again: " + e.getMessage());
    }
  }

  /** Whether tables without their own setting are throttled. */
  public boolean enforcesCapacity() {
    return CapacitySettings.ENFORCE.get(map.image());
  }

  /**
   * Waits until the router's map has every committed change. After a restart, the router begins
   * with its cached map, which can lack tables. The control plane must have one member.
   */
  public void awaitCurrentMap(Duration timeout) throws InterruptedException, TimeoutException {
    var _ = controlPlane.jobs(); // Only a leader that has applied its whole log answers.
    try (var fresh = controlPlane.watch("in-process API", /* file= */ null, _ -> {})) {
      long version = fresh.await(image -> image.version() > 0, timeout).version();
      map.await(image -> image.version() >= version, timeout);
    }
  }
}
