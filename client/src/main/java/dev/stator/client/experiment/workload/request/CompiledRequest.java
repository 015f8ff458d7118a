package dev.stator.client.experiment.workload.request;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.stator.client.experiment.bench.driver.Op;
import dev.stator.client.experiment.bench.driver.WorkerOperation;
import dev.stator.client.experiment.workload.value.DrawContext;
import dev.stator.client.experiment.workload.value.Value;
import dev.stator.proto.json.JsonMappers;
import java.io.IOException;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The JSON of a request as bytes with gaps. An operation draws one position for each slot, and
 * keeps only those: every attempt writes the same bytes from them. Immutable.
 */
public final class CompiledRequest implements WorkerOperation.Template {
  /** The text between these two gaps is encoded in base64. */
  static final int BASE64_START = -1;

  static final int BASE64_END = -2;

  private static final int REDRAWS_MAX = 5_000;

  private final Op op;
  private final List<String> tables;
  private final byte[][] literals;
  private final int[] gaps;
  private final Slots.Slot[] slots;
  private final DistinctKeys keys;
  private final int bytesMax;

  CompiledRequest(
      Op op,
      List<String> tables,
      List<byte[]> literals,
      int[] gaps,
      List<Slots.Slot> slots,
      List<DistinctKeys.Key> keys) {
    this.op = op;
    this.tables = tables;
    this.literals = literals.toArray(byte[][]::new);
    this.gaps = gaps;
    this.slots = slots.toArray(Slots.Slot[]::new);
    this.keys = new DistinctKeys(keys, slots);
    int bytes = literals.stream().mapToInt(literal -> literal.length).sum();
    for (int gap : gaps) {
      bytes += gap < 0 ? 2 : slots.get(gap).value().format().bytesMax();
    }
    this.bytesMax = IntStream.of(gaps).anyMatch(gap -> gap < 0) ? bytes + bytes / 3 : bytes;
  }

  public Op op() {
    return op;
  }

  /** Returns the names of its tables, sorted. */
  public List<String> tables() {
    return tables;
  }

  @Override
  public int slotCount() {
    return slots.length;
  }

  /** Returns the slot that determines a value's {@code <name>}, or -1 if the request has none. */
  public int slotOf(Value value) {
    var drawn = value.isColumn() ? value.per() : value;
    return IntStream.range(0, slots.length)
        .filter(slot -> slots[slot].value() == drawn && slots[slot].variant() == 1)
        .findFirst()
        .orElse(-1);
  }

  /** Returns the sequence of each slot that takes a new number. */
  public List<Value> sequences() {
    return Stream.of(slots).map(Slots.Slot::value).filter(Value::isSequence).toList();
  }

  /** Draws the values of an operation. Call {@link #release} when it has ended. */
  public void draw(
      long[] positions, DrawContext context, RandomGenerator random, long elapsedNanos) {
    for (int slot = 0; slot < slots.length; slot++) {
      drawSlot(slot, positions, context, random, elapsedNanos);
    }
    var _ = separateKeys(positions, context, random, elapsedNanos);
  }

  /** Draws one slot of a single item. The slots before it must have their positions. */
  public void drawSlot(
      int slot, long[] positions, DrawContext context, RandomGenerator random, long elapsedNanos) {
    int source = slots[slot].source();
    positions[slot] =
        slots[slot].value().draw(context, random, elapsedNanos, source < 0 ? 0 : positions[source]);
  }

  /** Draws again for items that repeat a key. Returns a key that stays a duplicate, or -1. */
  private int separateKeys(
      long[] positions, DrawContext context, RandomGenerator random, long elapsedNanos) {
    for (int key = 1; key < keys.count(); key++) {
      int redraws = 0;
      for (int other; (other = keys.duplicateOf(key, positions)) >= 0; ) {
        if (++redraws > REDRAWS_MAX) {
          return key;
        }
        var own = keys.key(key).slots();
        for (int i = 0; i < own.size(); i++) {
          if (!own.get(i).equals(keys.key(other).slots().get(i))) {
            redraw(own.get(i), positions, context, random, elapsedNanos);
          }
        }
      }
    }
    return -1;
  }

  private void redraw(
      int slot, long[] positions, DrawContext context, RandomGenerator random, long elapsedNanos) {
    int first = slot;
    while (slots[first].source() >= 0) {
      first = slots[first].source();
    }
    if (slots[first].value().isSequence()) {
      context.release(slots[first].value(), positions[first]);
    }
    for (int each = first; each < slots.length; each++) {
      if (each == first || slots[each].source() >= first) {
        drawSlot(each, positions, context, random, elapsedNanos);
      }
    }
  }

  /** Lets other values choose the sequence numbers of an operation that has ended. */
  public void release(long[] positions, DrawContext context) {
    for (int slot = 0; slot < slots.length; slot++) {
      if (slots[slot].value().isSequence()) {
        context.release(slots[slot].value(), positions[slot]);
      }
    }
  }

  /** Returns a request with drawn values, or throws an error if its keys cannot be distinct. */
  public ObjectNode sample(DrawContext context) {
    long[] positions = new long[slots.length];
    var random = context.random(0);
    draw(positions, context, random, 0);
    int duplicate = separateKeys(positions, context, random, 0);
    if (duplicate >= 0) {
      throw keys.key(duplicate)
          .place()
          .error(
              "Two items of the request have the same key. Draw from more keys, load more data, or write <name#2> for a second value.");
    }
    release(positions, context);
    return json(positions);
  }

  public ObjectNode json(long[] positions) {
    byte[] bytes = new byte[bytesMax];
    try {
      return (ObjectNode) JsonMappers.items().readTree(bytes, 0, write(positions, bytes));
    } catch (IOException e) {
      throw new IllegalStateException("A compiled request is not JSON", e);
    }
  }

  @Override
  public int bytesMax() {
    return bytesMax;
  }

  @Override
  public int write(long[] positions, byte[] out) {
    int at = 0;
    int base64From = 0;
    for (int i = 0; ; i++) {
      System.arraycopy(literals[i], 0, out, at, literals[i].length);
      at += literals[i].length;
      if (i == gaps.length) {
        return at;
      }
      int gap = gaps[i];
      if (gap >= 0) {
        at = slots[gap].value().format().write(positions[gap], out, at);
      } else if (gap == BASE64_START) {
        base64From = at;
      } else {
        byte[] encoded = Base64.getEncoder().encode(Arrays.copyOfRange(out, base64From, at));
        System.arraycopy(encoded, 0, out, base64From, encoded.length);
        at = base64From + encoded.length;
      }
    }
  }
}
