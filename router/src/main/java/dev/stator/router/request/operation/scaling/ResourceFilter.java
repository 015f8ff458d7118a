package dev.stator.router.request.operation.scaling;

import dev.stator.model.cluster.ClusterImage;
import dev.stator.model.cluster.TableRecord;
import dev.stator.model.error.RequestException;
import dev.stator.proto.scaling.StoredScaling;
import dev.stator.router.request.operation.Call;
import dev.stator.router.request.validation.Members;
import dev.stator.router.security.auth.Principal;
import java.util.List;
import java.util.stream.Stream;

/** Selects the resources that a Describe operation covers. */
final class ResourceFilter {
  private ResourceFilter() {}

  /** Applies the request's ServiceNamespace, ResourceId and ScalableDimension. */
  static Stream<StoredScaling> byResourceId(Call call) {
    var resourceId = call.members().text("ResourceId");
    return select(call, resourceId == null ? List.of() : List.of(resourceId));
  }

  /** Applies the request's ServiceNamespace, ResourceIds and ScalableDimension. */
  static Stream<StoredScaling> byResourceIds(Call call) {
    return select(call, call.members().elements("ResourceIds"));
  }

  /** Returns the caller's resources that have a target or a history. */
  static Stream<StoredScaling> all(Principal principal, ClusterImage image) {
    return StoredScaling.tables(image).stream()
        .filter(table ->
            table.account().equals(principal.account())
                && table.region().equals(principal.region())
                && table.status() != TableRecord.Status.DELETING)
        .flatMap(table -> StoredScaling.all(image, table).stream());
  }

  /** Returns the request's MaxResults, at most {@code max}. */
  static long pageSize(Members request, long max) {
    var size = request.number("MaxResults");
    return size == null ? max : Math.min(size, max);
  }

  private static Stream<StoredScaling> select(Call call, List<?> resourceIds) {
    var dimension = call.members().text("ScalableDimension");
    if (dimension != null && resourceIds.isEmpty()) {
      throw RequestException.validation(
          "Scalable dimension cannot be provided without a resource ID");
    }
    if (!call.members().requiredText("ServiceNamespace").equals(TargetName.NAMESPACE)) {
      return Stream.empty();
    }
    return all(call.principal(), call.services().properties().image())
        .filter(each -> resourceIds.isEmpty() || resourceIds.contains(each.resource().resourceId()))
        .filter(each -> dimension == null || dimension.equals(each.resource().dimension()));
  }
}
