package dev.stator.deploy.init;

import dev.stator.deploy.init.definition.TableSpec;
import dev.stator.model.Bytes;
import dev.stator.model.item.ItemReader;
import dev.stator.model.item.Items;
import dev.stator.model.item.ValueType;
import dev.stator.model.write.Expiry;
import dev.stator.runtime.text.Figures;
import java.nio.file.Path;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Counts the valid items of a file that an application may not read as their author expects. */
final class ItemNotes {
  private static final Bytes TYPE = Bytes.utf8("type");
  private static final Bytes BUFFER = Bytes.utf8("Buffer");

  private final @Nullable String timeToLiveAttribute;
  private final long nowMillis = System.currentTimeMillis();
  private long expired;
  private long withBuffers;

  ItemNotes(TableSpec table) {
    this.timeToLiveAttribute = table.timeToLiveAttribute();
  }

  void count(Bytes item) {
    if (timeToLiveAttribute != null
        && Expiry.isDue(Expiry.seconds(item, timeToLiveAttribute), nowMillis)) {
      expired++;
    }
    if (hasBuffer(item)) {
      withBuffers++;
    }
  }

  /** serverless-dynamodb-local stores a Node.js Buffer's JSON as binary; its successor does not. */
  private static boolean hasBuffer(Bytes item) {
    var reader = new ItemReader(item);
    for (int left = reader.enterItem(); left > 0; left--) {
      reader.readName();
      var type = Items.entry(reader.readValue(), TYPE);
      if (type != null && Items.type(type) == ValueType.S && Items.scalar(type).equals(BUFFER)) {
        return true;
      }
    }
    return false;
  }

  void report(Path file, Consumer<String> notes) {
    if (expired > 0) {
      notes.accept(
          "%s: note: The time to live of %s has expired. Without --strict, expired items are deleted soon after the start."
              .formatted(file, Figures.count(expired, "item")));
    }
    if (withBuffers > 0) {
      notes.accept(
          "%s: note: In %s, a Node.js Buffer is stored as a map. For a binary value, use DynamoDB JSON."
              .formatted(file, Figures.count(withBuffers, "item")));
    }
  }
}
