package dev.stator.router.delivery.global.link;

import dev.stator.model.cluster.ClusterImage;
import dev.stator.model.cluster.ClusterProperties;
import dev.stator.model.cluster.PropertyChange;
import dev.stator.model.cluster.TableRecord;
import dev.stator.model.global.link.ReplicationState;
import dev.stator.proto.global.LinkCodec;
import dev.stator.proto.recovery.CopyBack;
import dev.stator.router.support.property.PropertyStore;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/** Reads and changes the stored {@link ReplicationState} of local replicas. Thread-safe. */
final class StateStore {
  private record Decoded(String text, ReplicationState state) {}

  private final PropertyStore properties;
  private final Map<ReplicaKey, Decoded> decoded = new ConcurrentHashMap<>();

  StateStore(PropertyStore properties) {
    this.properties = properties;
  }

  ClusterImage image() {
    return properties.image();
  }

  static boolean hasStates(ClusterImage image) {
    return !ClusterProperties.withPrefix(image, ReplicationState.PROPERTY_PREFIX).isEmpty();
  }

  /** Returns the replicas that have a state, and forgets all others. */
  List<ReplicaKey> keys(ClusterImage image) {
    decoded.keySet().removeIf(key -> !image.properties().containsKey(key.property()));
    return ClusterProperties.withPrefix(image, ReplicationState.PROPERTY_PREFIX).keySet().stream()
        .map(ReplicaKey::ofProperty)
        .toList();
  }

  @Nullable ReplicationState read(ReplicaKey key) {
    return read(image(), key);
  }

  @Nullable ReplicationState read(ClusterImage image, ReplicaKey key) {
    String text = image.properties().get(key.property());
    if (text == null) {
      return null;
    }
    var known = decoded.get(key);
    if (known == null || !known.text().equals(text)) {
      known = new Decoded(text, LinkCodec.fromText(text));
      decoded.put(key, known);
    }
    return known.state();
  }

  /** Stores {@code next}, or removes the state, unless it differs from {@code expected}. Blocks. */
  boolean replace(
      ReplicaKey key, @Nullable ReplicationState expected, @Nullable ReplicationState next) {
    return properties.update(image -> {
      if (!Objects.equals(read(image, key), expected)) {
        return new PropertyStore.Edit<>(List.of(), false);
      }
      var change =
          PropertyChange.replace(
              key.property(),
              image.properties().get(key.property()),
              next == null ? null : LinkCodec.toText(next));
      return new PropertyStore.Edit<>(List.of(change), true);
    });
  }

  /**
   * Stores the progress of a table's {@link CopyBack}s, and removes the complete ones. Blocks.
   *
   * @param appliedFence has reached the partitions. Nothing changes if the stored fence is another
   */
  void advanceCopyBacks(
      ReplicaKey key, TableRecord table, long appliedFence, Map<String, ReplicationState> peers) {
    var _ =
        properties.update(image -> {
          var state = read(image, key);
          var changes = new ArrayList<PropertyChange>();
          for (var copy : CopyBack.ofTable(image.propertySet(), table)) {
            var next =
                state == null || state.fence() != appliedFence ? copy : copy.advance(state, peers);
            if (!copy.equals(next)) {
              String stored = image.properties().get(copy.property());
              changes.add(
                  PropertyChange.replace(
                      copy.property(), stored, next == null ? null : next.put().value()));
            }
          }
          return new PropertyStore.Edit<>(changes, true);
        });
  }
}
