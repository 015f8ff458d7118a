package dev.stator.model.item;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.stator.model.Bytes;
import dev.stator.model.error.RequestException;
import dev.stator.testing.Seeds;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Tests the size limit of the writer, and its errors for large sets. */
class WriterLimitsTest {
  @Test
  void anItemOfExactlyTheLimitIsWritten() {
    var random = new Random(Seeds.get());
    var trees = new RandomTrees(random);
    for (int i = 0; i < 200; i++) {
      var item = Trees.encode(trees.item(1 + random.nextInt(8)), random);
      var reader = new ItemReader(item);
      var writer = new ItemWriter().limitSize(Items.size(item)).beginItem();
      copyEntries(reader, reader.enterItem(), writer);
      assertEquals(item, writer.endItem().take());
    }
  }

  @Test
  void everyKindOfValueCountsWithItsSize() {
    List<Consumer<ItemWriter>> values =
        List.of(
            out -> out.string("abc"),
            out -> out.string(""),
            out -> out.binary(Bytes.utf8("abc")),
            out -> out.number("-1234567"),
            out -> out.number("0"),
            out -> out.bool(true),
            ItemWriter::nothing,
            out -> out.beginList().endList(),
            out -> out.beginMap().name("abc").string("").endMap(),
            out -> out.beginSet(ValueType.SS).string("ab").string("").endSet());
    for (var value : values) {
      Consumer<ItemWriter> list =
          out -> {
            value.accept(out.beginList());
            out.nothing().endList();
          };
      var writer = new ItemWriter();
      list.accept(writer);
      int size = Items.valueSize(writer.take());

      writer.limitSize(size - 1);
      var refused = assertThrows(RequestException.class, () -> list.accept(writer));
      assertEquals(ItemWriter.TOO_LARGE, refused.text());
      assertTrue(writer.isTooLarge());

      list.accept(writer.reset().limitSize(size));
      assertFalse(writer.isTooLarge());
    }
  }

  @Test
  void aSetBeyondTheLimitReportsItsDuplicates() {
    var writer = new ItemWriter().limitSize(2).beginSet(ValueType.SS);
    writer.string("").string("").string("");
    var refused = assertThrows(RequestException.class, () -> writer.string(""));
    assertTrue(refused.text().endsWith("contains duplicates."), refused::text);
    assertFalse(writer.isTooLarge());
  }

  @Test
  void setsOfAnySizeAreSortedAndTheirDuplicatesAreListed() {
    var random = new Random(Seeds.get());
    for (int count = 1; count < 300; count++) {
      var elements = new ArrayList<>(IntStream.range(0, count).mapToObj(i -> "e" + i).toList());
      Collections.shuffle(elements, random);
      assertEquals(set(List.copyOf(new TreeSet<>(elements))), set(elements));

      for (int copies = 1 + random.nextInt(2); copies > 0; copies--) {
        elements.add(random.nextInt(count + 1), elements.get(random.nextInt(count)));
      }
      var seen = new TreeSet<String>();
      var rest = elements.stream().dropWhile(seen::add).toList();
      var listed = new ArrayList<>(seen);
      listed.addAll(rest);
      assertEquals(
          "One or more parameter values were invalid: Input collection "
              + listed.stream().collect(Collectors.joining("\", \"", "[\"", "\"]"))
              + " contains duplicates.",
          assertThrows(RequestException.class, () -> set(elements)).text());
    }
  }

  @Test
  void bigNumbersHaveALimitedLength() {
    assertEquals(100, BoundedNumbers.decimal("1".repeat(100)).precision());
    assertThrows(NumberFormatException.class, () -> BoundedNumbers.decimal("1".repeat(2_001)));
    assertThrows(NumberFormatException.class, () -> BoundedNumbers.integer("1".repeat(2_001)));
  }

  private static Bytes set(List<String> elements) {
    var writer = new ItemWriter().beginSet(ValueType.SS);
    elements.forEach(writer::string);
    return writer.endSet().take();
  }

  private static void copyEntries(ItemReader in, int count, ItemWriter out) {
    for (int i = 0; i < count; i++) {
      in.readName();
      copy(in, out.name(in.content()));
    }
  }

  private static void copy(ItemReader in, ItemWriter out) {
    var type = in.type();
    switch (type) {
      case M -> {
        copyEntries(in, in.enter(), out.beginMap());
        out.endMap();
      }
      case L -> {
        out.beginList();
        for (int rest = in.enter(); rest > 0; rest--) {
          copy(in, out);
        }
        out.endList();
      }
      case SS, NS, BS -> {
        out.beginSet(type);
        for (int rest = in.enter(); rest > 0; rest--) {
          in.readElement();
          copyScalar(in, type, out);
        }
        out.endSet();
      }
      case S, N, B -> {
        in.readScalar();
        copyScalar(in, type, out);
      }
      case BOOL -> out.bool(in.readBool());
      case NULL -> {
        in.skip();
        out.nothing();
      }
    }
  }

  private static void copyScalar(ItemReader in, ValueType type, ItemWriter out) {
    switch (type) {
      case S, SS -> out.string(in.text());
      case N, NS -> out.number(in.number().toString());
      default -> out.binary(in.content());
    }
  }
}
