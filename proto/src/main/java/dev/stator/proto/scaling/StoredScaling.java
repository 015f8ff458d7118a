package dev.stator.proto.scaling;

import dev.stator.model.cluster.ClusterImage;
import dev.stator.model.cluster.IndexProperties;
import dev.stator.model.cluster.PropertyChange;
import dev.stator.model.cluster.PropertyFamily;
import dev.stator.model.cluster.TableRecord;
import dev.stator.model.scaling.ScalableResource;
import dev.stator.model.scaling.ScalableTarget;
import dev.stator.model.scaling.ScalingHistory;
import dev.stator.model.scaling.ScheduledAction;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The auto scaling properties of one resource in one version of the cluster map. Changes are
 * compare-and-set against that version.
 *
 * @param targetText null if no target is registered
 * @param historyText null if the control plane has recorded nothing
 * @param actionsText null if the target has no scheduled actions
 */
public record StoredScaling(
    ScalableResource resource,
    @Nullable String targetText,
    @Nullable String historyText,
    @Nullable String actionsText) {

  public static StoredScaling of(ClusterImage image, ScalableResource resource) {
    var properties = image.properties();
    return new StoredScaling(
        resource,
        properties.get(resource.targetKey()),
        properties.get(resource.historyKey()),
        properties.get(resource.actionsKey()));
  }

  /** Returns the tables that have auto scaling properties. */
  public static List<TableRecord> tables(ClusterImage image) {
    return IndexProperties.tablesWith(
        image, PropertyFamily.AUTO_SCALING, PropertyFamily.SCALING_HISTORY);
  }

  /** Returns the resources of a table that have a target or a history. */
  public static List<StoredScaling> all(ClusterImage image, TableRecord table) {
    return ScalableResource.all(table).stream()
        .map(resource -> of(image, resource))
        .filter(stored -> stored.targetText != null || stored.historyText != null)
        .toList();
  }

  /** Decodes the target. Returns null if none is registered. */
  public @Nullable ScalableTarget target() {
    return targetText == null ? null : ScalingCodec.decodeTarget(targetText);
  }

  /** Decodes the history. */
  public ScalingHistory history() {
    return historyText == null ? ScalingHistory.EMPTY : ScalingCodec.decodeHistory(historyText);
  }

  /** Decodes the scheduled actions. */
  public List<ScheduledAction> actions() {
    return actionsText == null ? List.of() : ScalingCodec.decodeActions(actionsText);
  }

  public PropertyChange replaceTarget(ScalableTarget target) {
    return PropertyChange.replace(resource.targetKey(), targetText, ScalingCodec.encode(target));
  }

  /** Returns the changes that remove the target and its scheduled actions. */
  public List<PropertyChange> deregister() {
    return List.of(
        PropertyChange.replace(resource.targetKey(), targetText, null), actionsChange(List.of()));
  }

  /** Returns changes that conflict if the target has changed too. */
  public List<PropertyChange> replaceActions(List<ScheduledAction> actions) {
    return List.of(sameTarget(), actionsChange(actions));
  }

  /** Returns the changes of one run of a scheduled action. */
  public List<PropertyChange> replaceAll(
      ScalableTarget target, ScalingHistory history, List<ScheduledAction> actions) {
    return List.of(replaceTarget(target), historyChange(history), actionsChange(actions));
  }

  /** Returns changes that conflict if the target has changed too. */
  public List<PropertyChange> replaceHistory(ScalingHistory history) {
    return List.of(sameTarget(), historyChange(history));
  }

  private PropertyChange sameTarget() {
    return PropertyChange.replace(resource.targetKey(), targetText, targetText);
  }

  private PropertyChange historyChange(ScalingHistory history) {
    var text = history.equals(ScalingHistory.EMPTY) ? null : ScalingCodec.encode(history);
    return PropertyChange.replace(resource.historyKey(), historyText, text);
  }

  private PropertyChange actionsChange(List<ScheduledAction> actions) {
    var text = actions.isEmpty() ? null : ScalingCodec.encode(actions);
    return PropertyChange.replace(resource.actionsKey(), actionsText, text);
  }
}
