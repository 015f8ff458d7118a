package dev.stator.router.request.operation.scaling;

import dev.stator.model.cluster.ClusterImage;
import dev.stator.model.error.ErrorCode;
import dev.stator.model.error.RequestException;
import dev.stator.model.scaling.ScalableTarget;
import dev.stator.model.scaling.ScheduledAction;
import dev.stator.proto.scaling.ScalingCodec;
import dev.stator.proto.scaling.StoredScaling;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Bounds the targets, which every process holds in its cluster map. A router checks its own map, so
 * concurrent requests can exceed the count slightly. The control plane limits their total size.
 */
final class TargetLimits {
  private static final int TARGETS_MAX = 5_000;
  private static final int TARGET_BYTES_MAX = 32 << 10;
  private static final int ACTIONS_MAX = 200;
  private static final int ACTIONS_BYTES_MAX = 60 << 10;

  private TargetLimits() {}

  static void checkRange(long min, long max) {
    if (min < 1) {
      throw RequestException.validation("Minimum capacity cannot be less than 1");
    }
    if (max < min) {
      throw RequestException.validation("Maximum capacity cannot be less than minimum capacity");
    }
  }

  /** Rejects more or larger scheduled actions that exceed a limit. */
  static void checkActions(List<ScheduledAction> next) {
    long bytes = bytes(ScalingCodec.encode(next));
    if (next.size() > ACTIONS_MAX || bytes > ACTIONS_BYTES_MAX) {
      throw exceeded(
          "%d scheduled actions and %d KB for one scalable target. Delete unused actions."
              .formatted(ACTIONS_MAX, ACTIONS_BYTES_MAX >> 10));
    }
  }

  /** Rejects a new or larger target that exceeds a limit. */
  static void check(ClusterImage image, StoredScaling stored, ScalableTarget next) {
    long bytes = bytes(ScalingCodec.encode(next));
    long growth = bytes - bytes(stored.targetText());
    if (growth <= 0) {
      return;
    }
    if (bytes > TARGET_BYTES_MAX) {
      throw exceeded(
          "%d KB for one scalable target. Remove some of its tags."
              .formatted(TARGET_BYTES_MAX >> 10));
    }
    if (stored.targetText() == null) {
      checkCount(image);
    }
  }

  private static void checkCount(ClusterImage image) {
    long targets =
        StoredScaling.tables(image).stream()
            .flatMap(table -> StoredScaling.all(image, table).stream())
            .filter(each -> each.targetText() != null)
            .count();
    if (targets >= TARGETS_MAX) {
      throw exceeded("%d scalable targets. Deregister unused targets.".formatted(TARGETS_MAX));
    }
  }

  private static long bytes(@Nullable String text) {
    return text == null ? 0 : text.getBytes(StandardCharsets.UTF_8).length;
  }

  private static RequestException exceeded(String limit) {
    return new RequestException(ErrorCode.LIMIT_EXCEEDED, "There is a limit of " + limit);
  }
}
