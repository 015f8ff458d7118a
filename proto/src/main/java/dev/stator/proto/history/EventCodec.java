package dev.stator.proto.history;

import dev.stator.model.history.ClusterEvent;
import dev.stator.proto.wire.ClusterEventMessage;
import dev.stator.proto.wire.EventsReply;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Converts the events of the cluster's timeline to and from messages. */
public final class EventCodec {
  private EventCodec() {}

  public static EventsReply encode(List<ClusterEvent> events) {
    return EventsReply.newBuilder()
        .addAllEvents(events.stream().map(EventCodec::encode).toList())
        .build();
  }

  static ClusterEventMessage encode(ClusterEvent event) {
    var message =
        ClusterEventMessage.newBuilder()
            .setMillis(event.millis())
            .setLogIndex(event.logIndex())
            .setCategory(event.category().name())
            .setLevel(event.level().name())
            .setText(event.text())
            .setFindingId(event.findingId())
            .addAllNodes(event.nodes())
            .setPartitionId(event.partitionId());
    var table = event.table();
    if (table != null) {
      message.setTable(
          ClusterEventMessage.Table.newBuilder()
              .setId(table.id())
              .setAccount(table.account())
              .setRegion(table.region())
              .setName(table.name()));
    }
    return message.build();
  }

  public static List<ClusterEvent> decode(EventsReply reply) {
    return reply.getEventsList().stream().map(EventCodec::decode).filter(Objects::nonNull).toList();
  }

  /** Returns null for a category or level that a later release has added. */
  static @Nullable ClusterEvent decode(ClusterEventMessage message) {
    var category = named(ClusterEvent.Category.values(), message.getCategory());
    var level = named(ClusterEvent.Level.values(), message.getLevel());
    if (category == null || level == null) {
      return null;
    }
    var table = message.getTable();
    return new ClusterEvent(
        message.getMillis(),
        message.getLogIndex(),
        category,
        level,
        message.getText(),
        message.getNodesList(),
        message.getPartitionId(),
        message.hasTable()
            ? new ClusterEvent.Table(
                table.getId(), table.getAccount(), table.getRegion(), table.getName())
            : null,
        message.getFindingId());
  }

  private static <E extends Enum<E>> @Nullable E named(E[] constants, String name) {
    return Arrays.stream(constants)
        .filter(each -> each.name().equals(name))
        .findFirst()
        .orElse(null);
  }
}
