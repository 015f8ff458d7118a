package dev.stator.model.item;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.stator.model.Bytes;
import dev.stator.model.capacity.Limits;
import dev.stator.testing.Seeds;
import java.util.Random;
import org.junit.jupiter.api.Test;

/** Checks the known positions at which DynamoDB ends a page. */
class PageWeightTest {
  private static final String LONG_NAME = "e".repeat(255);

  private static int weight(String partitionKey, String sortKey, String more, int length) {
    var writer =
        new ItemWriter()
            .beginItem()
            .name("a")
            .string(partitionKey)
            .name("b")
            .string(sortKey)
            .name(LONG_NAME)
            .string("e".repeat(length));
    if (!more.isEmpty()) {
      writer.name("c").string(more);
    }
    var item = writer.endItem().take();
    return PageWeight.of(item, Items.size(item), Bytes.utf8("b"));
  }

  /** DynamoDB answers 25 of these in one page, and wants no further page. */
  @Test
  void twentyFiveItemsThatJustFit() {
    assertEquals(Limits.PAGE_BYTES_MAX - 1, 25 * weight("0123456789", "01", "", 41_645));
    assertEquals(Limits.PAGE_BYTES_MAX - 1, 25 * weight("0123456789", "000001", "abcde", 41_582));
  }

  /** With one more byte in one of them it wants a further page. */
  @Test
  void twentyFiveItemsThatJustDoNot() {
    int rest = 24 * weight("0123456789", "01", "", 41_645);
    assertEquals(Limits.PAGE_BYTES_MAX, rest + weight("0123456789", "01", "", 41_646));
  }

  @Test
  void everyTypeWeighsAtLeastItsSize() {
    var random = new Random(Seeds.get());
    for (int i = 0; i < 2_000; i++) {
      var item = Trees.encode(new RandomTrees(random).item(4), random);
      int size = Items.size(item);
      assertTrue(PageWeight.of(item, size, null) >= size);
      assertTrue(PageWeight.of(item, size, null) <= PageWeight.upperBound(item));
    }
  }

  @Test
  void theUpperBoundCoversTheHeaviestItems() {
    for (int values : new int[] {0, 1_100, 200_000}) {
      var writer = new ItemWriter().beginItem().name("b").string("k".repeat(1024));
      writer.name("l").beginList();
      for (int i = 0; i < values; i++) {
        writer.bool(true);
      }
      var item = writer.endList().endItem().take();
      int weight = PageWeight.of(item, Items.size(item), Bytes.utf8("b"));
      assertTrue(weight <= PageWeight.upperBound(item), values + " values weigh " + weight);
    }
  }

  @Test
  void smallValues() {
    var item =
        new ItemWriter()
            .beginItem()
            .name("yes")
            .bool(true)
            .name("nil")
            .nothing()
            .name("n")
            .number("12")
            .name("l")
            .beginList()
            .string("ab")
            .endList()
            .endItem()
            .take();
    // names 4, true 1, nothing 0, number 2 + 1, list 3 + 1 + 2 + 1; and 2 + 18 for the item
    assertEquals(20 + 4 + 1 + 3 + 7, PageWeight.of(item, 0, null));
  }

  @Test
  void randomItemsWeighTheSameAsWithAnItemReader() {
    var random = new Random(Seeds.get());
    var sortKey = Bytes.utf8("sort");
    for (int i = 0; i < 2_000; i++) {
      var writer =
          new ItemWriter().beginItem().name(LONG_NAME).string("x".repeat(random.nextInt(20_000)));
      var text = "k".repeat(random.nextInt(1, 300));
      switch (i % 4) {
        case 0 -> writer.name("sort").string(text);
        case 1 -> writer.name("sort").binary(Bytes.utf8(text));
        case 2 -> writer.name("sort").number(Long.toString(random.nextLong()));
        default -> {}
      }
      var tree = new ItemReader(Trees.encode(new RandomTrees(random).item(4), random));
      for (int rest = tree.enterItem(); rest > 0; rest--) {
        tree.readName();
        writer.name("a" + rest).value(tree.readValue());
      }
      var item = writer.endItem().take();
      assertEquals(reference(item, sortKey), PageWeight.of(item, 0, sortKey));
    }
  }

  private static int reference(Bytes item, Bytes sortKey) {
    var reader = new ItemReader(item);
    int stored = 0;
    int sortKeySize = 0;
    for (int rest = reader.enterItem(); rest > 0; rest--) {
      reader.readName();
      if (reader.contentEquals(sortKey)) {
        sortKeySize = Items.valueSize(reader.readValue());
      } else {
        stored += 1 + storedSize(reader);
      }
    }
    int segments = 1 + (1 + stored) / 3072;
    return 2 + stored + segments * (18 + sortKeySize);
  }

  /** Skips a value and returns its stored size. */
  private static int storedSize(ItemReader reader) {
    return switch (reader.type()) {
      case S -> {
        reader.readScalar();
        int length = reader.contentLength();
        yield length + Varint.size(length);
      }
      case B, N -> Items.valueSize(reader.readValue()) + 1;
      case BOOL -> {
        reader.skip();
        yield 1;
      }
      case NULL -> {
        reader.skip();
        yield 0;
      }
      case SS, NS, BS -> {
        var set = reader.readValue();
        yield Items.valueSize(set) + Items.elementCount(set) + 1;
      }
      case L -> {
        int count = reader.enter();
        int stored = 3 + count;
        for (int i = 0; i < count; i++) {
          stored += storedSize(reader);
        }
        yield stored;
      }
      case M -> {
        int count = reader.enter();
        int stored = 3 + 2 * count;
        for (int i = 0; i < count; i++) {
          reader.readName();
          stored += storedSize(reader);
        }
        yield stored;
      }
    };
  }
}
