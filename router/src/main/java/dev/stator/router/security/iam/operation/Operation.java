package dev.stator.router.security.iam.operation;

import dev.stator.router.security.iam.query.ListPage;
import dev.stator.router.security.iam.query.Parameter;
import dev.stator.router.security.iam.query.QueryService;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * An IAM or STS operation.
 *
 * @param handler writes the result and records changes in the call's draft. It can run more than
 *     once for one request, each time with a new call.
 */
public record Operation(
    QueryService service,
    String name,
    PermissionRule access,
    Consumer<IamCall> handler,
    List<Parameter> parameters) {

  static Operation iam(
      String name, PermissionRule access, Consumer<IamCall> handler, Parameter... parameters) {
    return new Operation(QueryService.IAM, name, access, handler, List.of(parameters));
  }

  /** Returns every supported operation. */
  public static List<Operation> all() {
    return Stream.of(
            UserOperations.all(),
            AccessKeyOperations.all(),
            GroupOperations.all(),
            RoleOperations.all(),
            ManagedPolicyOperations.all(),
            PermissionOperations.all(),
            TagOperations.all(),
            Simulations.all(),
            AbsentResources.all(),
            StsOperations.all())
        .flatMap(List::stream)
        .toList();
  }

  /** Adds the parameters Marker and MaxItems. */
  Operation paged() {
    return with(ListPage.MARKER, ListPage.MAX_ITEMS);
  }

  /** Adds the parameter Tags. */
  Operation tagged() {
    return with(Parameters.TAG_KEY, Parameters.TAG_VALUE);
  }

  Operation with(Parameter... more) {
    var all = Stream.concat(parameters.stream(), Stream.of(more)).toList();
    return new Operation(service, name, access, handler, all);
  }

  Operation handledBy(PermissionRule otherAccess, Consumer<IamCall> otherHandler) {
    return new Operation(service, name, otherAccess, otherHandler, parameters);
  }

  /** Returns the action's name in policies. */
  public String action() {
    return service.signingName() + ":" + name;
  }
}
