package dev.stator.proto.global;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.stator.model.global.GlobalTable;
import dev.stator.model.global.Replica;
import dev.stator.model.global.Setting;
import dev.stator.model.table.KeyAttribute;
import dev.stator.model.table.KeyType;
import dev.stator.proto.json.JsonMappers;
import dev.stator.proto.json.JsonTree;
import java.util.Arrays;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Converts a {@link GlobalTable} to and from the JSON that regions store and exchange. */
public final class GlobalTableCodec {
  private GlobalTableCodec() {}

  public static String encode(GlobalTable table) {
    var root =
        JsonMappers.standard()
            .createObjectNode()
            .put("id", table.id())
            .put("account", table.account())
            .put("name", table.name())
            .put("created", table.createdMillis());
    var keys = root.putArray("keys");
    for (var key : table.keys()) {
      keys.addObject().put("name", key.name()).put("type", key.type().name());
    }
    var replicas = root.putArray("replicas");
    for (var replica : table.replicas().values()) {
      var entry =
          replicas
              .addObject()
              .put("region", replica.region())
              .put("incarnation", replica.incarnation())
              .put("status", replica.status().name())
              .put("removal", replica.removal().name())
              .put("adopted", replica.adoptedTableUuid())
              .put("failure", encodeFailure(replica))
              .put("applied", replica.appliedClock());
      write(entry.putObject("overrides"), replica.overrides());
    }
    write(root.putObject("settings"), table.settings());
    return root.toString();
  }

  /** One field stores the failure or the state of a removed copy. */
  private static String encodeFailure(Replica replica) {
    return replica.removedCopy() == Replica.RemovedCopy.NONE
        ? replica.failure()
        : replica.removedCopy().storedText();
  }

  private static Replica.RemovedCopy decodeRemovedCopy(String failure) {
    return Arrays.stream(Replica.RemovedCopy.values())
        .filter(copy -> copy.storedText().equals(failure))
        .findFirst()
        .orElse(Replica.RemovedCopy.NONE);
  }

  private static void write(ObjectNode out, Map<String, Setting> settings) {
    settings.forEach((key, setting) ->
        out.putObject(key)
            .put("value", setting.value())
            .put("clock", setting.clock())
            .put("region", setting.region()));
  }

  public static GlobalTable decode(String text) {
    var root = JsonTree.read(text);
    var replicas = new TreeMap<String, Replica>();
    for (var entry : root.objects("replicas")) {
      String failure = entry.text("failure", "");
      var removedCopy = decodeRemovedCopy(failure);
      var replica =
          new Replica(
              entry.text("region", ""),
              entry.number("incarnation"),
              Replica.Status.valueOf(entry.text("status", "")),
              Replica.Removal.valueOf(entry.text("removal", "")),
              entry.text("adopted", ""),
              removedCopy == Replica.RemovedCopy.NONE ? failure : "",
              removedCopy,
              entry.number("applied"),
              settings(entry.object("overrides")));
      replicas.put(replica.region(), replica);
    }
    return new GlobalTable(
        root.text("id", ""),
        root.text("account", ""),
        root.text("name", ""),
        root.number("created"),
        root.objects("keys").stream()
            .map(key ->
                new KeyAttribute(key.text("name", ""), KeyType.valueOf(key.text("type", ""))))
            .toList(),
        replicas,
        settings(root.object("settings")));
  }

  private static NavigableMap<String, Setting> settings(@Nullable JsonTree tree) {
    var settings = new TreeMap<String, Setting>();
    if (tree != null) {
      for (var key : tree.names()) {
        var entry = Objects.requireNonNull(tree.object(key), key);
        settings.put(
            key,
            new Setting(entry.text("value", ""), entry.number("clock"), entry.text("region", "")));
      }
    }
    return settings;
  }
}
