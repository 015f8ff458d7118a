package dev.stator.router.request.json;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.stator.model.Bytes;
import dev.stator.model.item.ItemWriter;
import dev.stator.model.item.ValueType;
import dev.stator.testing.Seeds;
import java.io.ByteArrayOutputStream;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import java.util.StringJoiner;
import org.junit.jupiter.api.Test;

/** Builds each item together with its expected text, without the writer's word operations. */
class ItemJsonWriterTest {
  private static final List<ValueType> TYPES = List.of(ValueType.values());
  private static final int[] AWKWARD = "\0\37 !\"#[\\]\n\177¢\u071c日😀".codePoints().toArray();

  private final Random random = new Random(Seeds.get());
  private final ItemWriter writer = new ItemWriter();

  private final PlainItemWriter plainWriter = new PlainItemWriter();
  private boolean wasPlain;

  @Test
  void theFastPathTakesItemsWithoutSetsBinariesOrEscapes() {
    writer.beginItem().name("name").string("é text of several words").name("l").beginList();
    writer.number("-0.5").bool(true).bool(false).nothing().string("").beginMap().endMap();
    writer.beginList().endList().endList().name("m").beginMap().name("b").bool(false).endMap();
    check(
        """
        {"name":{"S":"é text of several words"},"l":{"L":[{"N":"-0.5"},{"BOOL":true},\
        {"BOOL":false},{"NULL":true},{"S":""},{"M":{}},{"L":[]}]},"m":{"M":{"b":{"BOOL":false}}}}\
        """);
    assertTrue(wasPlain);
  }

  @Test
  void theValuesThatGrowMostFitTheSpaceOfTheFastPath() {
    for (int zeros : new int[] {-1, 47, 125}) {
      String number = "1" + "0".repeat(Math.max(0, zeros));
      writer.beginItem().name("a").beginList();
      var json = new StringJoiner(",", "{\"a\":{\"L\":[", "]}}");
      for (int i = 0; i < 400; i++) {
        var _ = zeros < 0 ? writer.bool(false) : writer.number(number);
        json.add(zeros < 0 ? "{\"BOOL\":false}" : "{\"N\":\"" + number + "\"}");
      }
      writer.endList();
      check(json.toString());
      assertEquals(zeros < 125, wasPlain);
    }
  }

  @Test
  void everyCharacterAtEveryPositionOfAWord() {
    for (int c = 0; c < 256; c++) {
      for (int before = 0; before < 18; before++) {
        String text = "x".repeat(before) + (char) c + "y".repeat(random.nextInt(10));
        writer.beginItem().name(text).string(text);
        check("{" + quote(text) + ":{\"S\":" + quote(text) + "}}");
      }
    }
  }

  @Test
  void randomItems() {
    for (int i = 0; i < 3_000; i++) {
      writer.beginItem();
      check(entries(0));
    }
  }

  @Test
  void theDeepestNesting() {
    writer.beginItem().name("a");
    for (int i = 0; i < 15; i++) {
      writer.beginList().beginMap().name("a");
    }
    String inner = value(ValueType.NS, 0);
    for (int i = 0; i < 15; i++) {
      writer.endMap().endList();
    }
    check("{\"a\":" + "{\"L\":[{\"M\":{\"a\":".repeat(15) + inner + "}}]}".repeat(15) + "}");
  }

  @Test
  void theLargestValues() {
    for (var text : List.of("x".repeat(400_000), "\1".repeat(400_000), text(350_000))) {
      writer.beginItem().name("a").string(text);
      check("{\"a\":{\"S\":" + quote(text) + "}}");
    }
    writer.beginItem().name("a");
    check("{\"a\":{\"B\":" + binary(400_000) + "}}");
    writer.beginItem().name("a").beginList();
    var numbers = new StringJoiner(",", "{\"a\":{\"L\":[", "]}}");
    for (int i = 0; i < 20_000; i++) {
      numbers.add(value(ValueType.N, 0));
    }
    writer.endList();
    check(numbers.toString());
  }

  @Test
  void aTruncatedItemIsRefused() {
    var item = writer.beginItem().name("a").string("text").endItem().take();
    assertThrows(
        IllegalStateException.class, () -> new JsonOutput().item(item.slice(0, item.length() - 1)));
  }

  /** Renders the item from between random bytes, into a growing buffer and in pieces. */
  private void check(String expected) {
    byte[] encoded = writer.endItem().take().toArray();
    var padded = new byte[3 + encoded.length + random.nextInt(12)];
    random.nextBytes(padded);
    System.arraycopy(encoded, 0, padded, 3, encoded.length);
    var item = Bytes.wrap(padded, 3, encoded.length);
    assertEquals(expected, new JsonOutput(random.nextInt(300)).item(item).toString());

    var sink = new ByteArrayOutputStream();
    int capacity = random.nextInt(200, 600);
    var pieces = new JsonBuffer(capacity, sink);
    ItemJsonWriter.item(item, pieces);
    pieces.flush();
    assertEquals(expected, sink.toString(StandardCharsets.UTF_8));
    assertEquals(capacity, pieces.array().length);

    var plain = new JsonBuffer(PlainItemWriter.spaceFor(item), null);
    wasPlain = plain.plainItem(item, plainWriter);
    assertEquals(
        wasPlain ? expected : "",
        new String(plain.array(), 0, plain.length(), StandardCharsets.UTF_8));
  }

  private String entries(int depth) {
    var json = new StringJoiner(",", "{", "}");
    for (int i = random.nextInt(7); i > 0; i--) {
      String name = i + text(length());
      writer.name(name);
      json.add(quote(name) + ":" + value(depth));
    }
    return json.toString();
  }

  private String value(int depth) {
    return value(
        TYPES.get(random.nextInt(depth > 4 ? TYPES.indexOf(ValueType.L) : TYPES.size())), depth);
  }

  private String value(ValueType type, int depth) {
    String content =
        switch (type) {
          case S -> string(text(length()));
          case N -> number(random.nextInt(-1, 2));
          case B -> binary(length());
          case BOOL -> {
            boolean flag = random.nextBoolean();
            writer.bool(flag);
            yield Boolean.toString(flag);
          }
          case NULL -> {
            writer.nothing();
            yield "true";
          }
          case M -> {
            writer.beginMap();
            String json = entries(depth + 1);
            writer.endMap();
            yield json;
          }
          case L -> {
            writer.beginList();
            var json = new StringJoiner(",", "[", "]");
            for (int i = random.nextInt(4); i > 0; i--) {
              json.add(value(depth + 1));
            }
            writer.endList();
            yield json.toString();
          }
          case SS, NS, BS -> set(type);
        };
    return "{\"" + type + "\":" + content + "}";
  }

  private String set(ValueType type) {
    writer.beginSet(type);
    String sorted =
        switch (type) {
          case SS -> string("") + "," + string(text(1 + length()));
          case NS -> number(-1) + "," + number(0) + "," + number(1);
          default -> binary(0) + "," + binary(1 + length());
        };
    writer.endSet();
    return "[" + sorted + "]";
  }

  private String string(String text) {
    writer.string(text);
    return quote(text);
  }

  private String number(int sign) {
    boolean small = random.nextBoolean();
    var digits = new BigInteger(random.nextInt(small ? 24 : 127), random).add(BigInteger.ONE);
    var number =
        new BigDecimal(
            digits.multiply(BigInteger.valueOf(sign)),
            small ? random.nextInt(-4, 8) : random.nextInt(-88, 131));
    writer.number(number.toString());
    return quote(number.stripTrailingZeros().toPlainString());
  }

  private String binary(int length) {
    var bytes = new byte[length];
    random.nextBytes(bytes);
    writer.binary(Bytes.wrap(bytes));
    return quote(Base64.getEncoder().encodeToString(bytes));
  }

  private int length() {
    return random.nextInt(random.nextInt(8) == 0 ? 200 : 20);
  }

  private String text(int length) {
    var text = new StringBuilder();
    for (int i = 0; i < length; i++) {
      text.appendCodePoint(
          random.nextInt(12) == 0 ? AWKWARD[random.nextInt(AWKWARD.length)] : 'a' + i % 26);
    }
    return text.toString();
  }

  private static String quote(String text) {
    var json = new StringBuilder("\"");
    for (int i = 0; i < text.length(); i++) {
      char c = text.charAt(i);
      int escape = "\"\\\n\r\t\b\f".indexOf(c);
      if (escape >= 0) {
        json.append('\\').append("\"\\nrtbf".charAt(escape));
      } else if (c < ' ') {
        json.append("\\u").append(HexFormat.of().toHexDigits(c));
      } else {
        json.append(c);
      }
    }
    return json.append('"').toString();
  }
}
