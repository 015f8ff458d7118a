package dev.stator.router.request.operation.scaling;

import dev.stator.model.error.ErrorCode;
import dev.stator.model.scaling.ScalableResource;
import dev.stator.model.scaling.ScalingActivity;
import dev.stator.router.request.json.JsonOutput;
import dev.stator.router.request.operation.Call;
import dev.stator.router.request.operation.OperationHandler;
import dev.stator.router.request.operation.PagedList;
import dev.stator.router.request.operation.Reply;
import dev.stator.router.request.operation.table.TableDescription;

/** DescribeScalingActivities: returns a page of recent activities, newest first. */
final class DescribeScalingActivities implements OperationHandler {
  private static final int PAGE_MAX = 50;

  private static final PagedList<Listed> ACTIVITIES =
      new PagedList<>(
          "ScalingActivities",
          Listed::sortKey,
          (out, listed) -> write(out, listed.resource(), listed.activity()),
          ErrorCode.INVALID_NEXT_TOKEN);

  private record Listed(ScalableResource resource, ScalingActivity activity) {
    String sortKey() {
      return (Long.MAX_VALUE - activity.startMillis()) + activity.id();
    }
  }

  @Override
  public Reply handle(Call call) {
    var request = call.members();
    boolean includeNotScaled = request.flag("IncludeNotScaledActivities");
    var activities =
        ResourceFilter.byResourceId(call)
            .flatMap(stored ->
                stored.history().activities().stream()
                    .filter(activity -> includeNotScaled || activity.kind().changesCapacity())
                    .map(activity -> new Listed(stored.resource(), activity)));
    return ACTIVITIES.reply(request, activities, ResourceFilter.pageSize(request, PAGE_MAX));
  }

  private static void write(JsonOutput out, ScalableResource resource, ScalingActivity activity) {
    out.name("ActivityId").text(activity.id());
    TargetName.write(out, resource);
    out.name("Cause").text(activity.cause());
    TableDescription.date(out, "StartTime", activity.startMillis());
    if (activity.endMillis() > 0) {
      TableDescription.date(out, "EndTime", activity.endMillis());
    }
    var bounds = activity.bounds();
    var change =
        bounds != null
            ? bounds.text()
            : resource.access().lowerCase() + " capacity units to " + activity.toUnits() + ".";
    var set = "Successfully set " + change;
    switch (activity.status()) {
      case IN_PROGRESS ->
          writeStatus(
              out, change, "InProgress", set + " Waiting for change to be fulfilled by dynamodb.");
      case SUCCESSFUL ->
          writeStatus(
              out,
              change,
              "Successful",
              bounds != null ? set : set + " Change successfully fulfilled by dynamodb.");
      case FAILED ->
          writeStatus(
              out, change, "Failed", "Maximum capacity cannot be less than minimum capacity");
      case OVERRIDDEN ->
          writeStatus(out, change, "Overridden", "The table was changed by another request.");
      case NOT_SCALED -> writeNotScaled(out, activity);
    }
  }

  private static void writeStatus(JsonOutput out, String change, String code, String message) {
    out.name("Description").text("Setting " + change);
    out.name("StatusCode").text(code);
    out.message("StatusMessage", message);
  }

  private static void writeNotScaled(JsonOutput out, ScalingActivity activity) {
    var limit = activity.kind() == ScalingActivity.Kind.AT_MAXIMUM ? "MaxCapacity" : "MinCapacity";
    out.name("Description").text("Attempting to scale due to alarm triggered");
    out.name("StatusCode").text("Failed");
    out.name("NotScaledReasons").beginArray().beginObject();
    out.name("Code").text("AlreadyAt" + limit);
    out.name(limit).number(activity.toUnits());
    out.name("CurrentCapacity").number(activity.fromUnits());
    out.endObject().endArray();
  }
}
