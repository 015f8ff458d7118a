package dev.stator.archive.text.format;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.amazon.ion.system.IonBinaryWriterBuilder;
import com.amazon.ion.system.IonReaderBuilder;
import de.siegmar.fastcsv.reader.CsvReader;
import dev.stator.archive.text.Compression;
import dev.stator.archive.text.ItemSink;
import dev.stator.archive.text.ItemSource;
import dev.stator.archive.text.MalformedFileException;
import dev.stator.archive.text.Row;
import dev.stator.archive.text.csv.CsvSink;
import dev.stator.archive.text.ion.IonSink;
import dev.stator.archive.text.json.DynamoDbJsonSink;
import dev.stator.archive.text.json.JsonItemWriter;
import dev.stator.archive.text.json.PlainJsonSink;
import dev.stator.model.Bytes;
import dev.stator.model.capacity.Limits;
import dev.stator.model.item.ItemWriter;
import dev.stator.model.item.ValueEquality;
import dev.stator.testing.Seeds;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.Timeout.ThreadMode;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** What a sink writes is read back as the same items. */
class RoundTripTest {
  private final long seed = Seeds.get();

  private boolean forSpreadsheet;

  @TempDir Path spool;

  private List<Bytes> items(long variant, int count, boolean plainTypesOnly) {
    return Stream.generate(new RandomItems(seed + variant, plainTypesOnly)::next)
        .limit(count)
        .toList();
  }

  @ParameterizedTest
  @EnumSource
  void exportsImport(Compression compression) throws IOException {
    var items = items(compression.name().hashCode(), 300, false);
    var json = new ByteArrayOutputStream();
    var ion = new ByteArrayOutputStream();
    write(AwsFormats.writeDynamoDbJson(json, compression), items);
    write(AwsFormats.writeIon(ion, compression), items);

    assertItems(
        items, AwsFormats.readDynamoDbJson(Samples.stream(json.toByteArray()), compression));
    assertItems(items, AwsFormats.readIon(Samples.stream(ion.toByteArray()), compression));
  }

  @Test
  void binaryIonGivesTheSameItemsAsText() throws IOException {
    var items = items(0, 300, false);

    assertItems(items, AwsFormats.readIon(Samples.stream(binaryIon(items)), Compression.NONE));
  }

  /** The timeout turns an endless loop in a parser into a failure. */
  @Test
  @Timeout(value = 20, threadMode = ThreadMode.SEPARATE_THREAD)
  void damagedFilesGiveRowsOrAMessage() throws IOException {
    var random = new Random(seed);
    var items = items(0, 4, false);
    var files =
        List.of(
            binaryIon(items),
            file(FileFormat.ION, items),
            file(FileFormat.DYNAMODB_JSON, items),
            file(FileFormat.CSV, items));
    int badRows = 0;
    for (int i = 0; i < 3000; i++) {
      byte[] file = files.get(i % 2 == 0 ? 0 : random.nextInt(1, files.size()));
      byte[] damaged =
          Arrays.copyOf(file, random.nextBoolean() ? file.length : random.nextInt(1, file.length));
      damaged[random.nextInt(damaged.length)] = (byte) random.nextInt();
      try {
        var rows = Samples.rows(new FileReading().open(damaged));
        badRows += rows.stream().anyMatch(Row.Bad.class::isInstance) ? 1 : 0;
      } catch (MalformedFileException e) {
        assertFalse(e.reason().isBlank());
      }
    }
    assertTrue(badRows > 1000, "Files with bad rows: " + badRows);
  }

  private byte[] binaryIon(List<Bytes> items) throws IOException {
    var binary = new ByteArrayOutputStream();
    try (var text = IonReaderBuilder.standard().build(file(FileFormat.ION, items));
        var writer = IonBinaryWriterBuilder.standard().build(binary)) {
      writer.writeValues(text);
    }
    return binary.toByteArray();
  }

  /** Detection depends on the first rows, so this uses many small files. */
  @ParameterizedTest
  @EnumSource
  void everyFormatIsDetected(FileFormat format) throws IOException {
    for (int i = 0; i < 40; i++) {
      var items = items(1000L * i, i % 8, format == FileFormat.JSON || format == FileFormat.JSONL);
      assertItems(items, new FileReading().open(file(format, items)));
    }
  }

  @ParameterizedTest
  @EnumSource
  void theLargestAndDeepestItemsSurvive(FileFormat format) throws IOException {
    var writer = new ItemWriter();
    var large =
        writer
            .beginItem()
            .name("id")
            .string("a")
            .name("v")
            .string("\1".repeat(Limits.ITEM_BYTES_MAX - 4))
            .endItem()
            .take();
    writer.beginItem().name("id").string("b").name("v");
    for (int level = 1; level < Limits.NESTING_LEVELS_MAX; level++) {
      writer.beginMap().name("m");
    }
    writer.nothing();
    for (int level = 1; level < Limits.NESTING_LEVELS_MAX; level++) {
      writer.endMap();
    }
    var items = List.of(large, writer.endItem().take());

    assertItems(items, new FileReading().open(file(format, items)));
  }

  @Test
  void noExportedCellIsAFormula() throws IOException {
    String csv = new String(file(FileFormat.CSV, items(0, 200, false)), UTF_8);

    assertTrue(csv.contains("'=") && csv.contains("'007"));
    try (var records = CsvReader.builder().ofCsvRecord(csv)) {
      for (var row : records) {
        for (String cell : row.getFields()) {
          assertFalse(
              cell.matches("(?s)[\\s\\h]*[=+@-].*|[\\t\\r].*") && !cell.matches("-[\\d.]+"), cell);
        }
      }
    }
  }

  @Test
  void textThatASpreadsheetWouldConvertIsEscaped() throws IOException {
    for (String text : List.of("MARCH1", "Sep-02", "1 Jan 2020", "9:30 PM", "€5", "5 €", "#N/A")) {
      String csv = new String(file(FileFormat.CSV, List.of(itemWithId(text))), UTF_8);

      assertEquals("id (S)\n'" + text + "\n", csv);
    }
    for (String text : List.of("May", "Room 5", "a1")) {
      assertEquals(
          "id (S)\n" + text + "\n",
          new String(file(FileFormat.CSV, List.of(itemWithId(text))), UTF_8));
    }
  }

  @Test
  void longNumbersAreTextOnlyForASpreadsheet() throws IOException {
    var writer = new ItemWriter().beginItem().name("id").string("a");
    writer.name("long").number("1742838793.390099").name("short").number("-0.123456789012345");
    var items = List.of(writer.endItem().take());

    assertTrue(new String(file(FileFormat.CSV, items), UTF_8).contains("a,1742838793.390099,"));
    forSpreadsheet = true;
    byte[] csv = file(FileFormat.CSV, items);
    assertTrue(new String(csv, UTF_8).endsWith("a,'1742838793.390099,-0.123456789012345\n"));
    assertItems(items, new FileReading().open(csv));
  }

  @Test
  void anItemThatEqualsTheCsvHeaderSurvives() throws IOException {
    var writer = new ItemWriter().beginItem().name("id").string("id (S)");
    var items = List.of(writer.name("v").string("v (S) ").endItem().take());

    assertItems(items, new FileReading().open(file(FileFormat.CSV, items)));
  }

  @ParameterizedTest
  @EnumSource
  void zeroBytesInNamesAndValuesAreNotTakenForUtf16(FileFormat format) throws IOException {
    var writer = new ItemWriter().beginItem().name("id").string("a");
    var items = List.of(writer.name("a\0b\0").string("c\0").endItem().take());

    assertItems(items, new FileReading().open(file(format, items)));
  }

  @Test
  void csvHasNoColumnForAKeyThatAProjectionOmits() throws IOException {
    var empty = new ItemWriter().beginItem().endItem().take();
    var item = new ItemWriter().beginItem().name("v").string("x").endItem().take();

    assertEquals("v (S)\nx\n\n", new String(file(FileFormat.CSV, List.of(item, empty)), UTF_8));
    assertEquals("id (S)\n\n", new String(file(FileFormat.CSV, List.of(empty)), UTF_8));
  }

  private static Bytes itemWithId(String id) {
    return new ItemWriter().beginItem().name("id").string(id).endItem().take();
  }

  private byte[] file(FileFormat format, List<Bytes> items) throws IOException {
    var out = new ByteArrayOutputStream();
    write(
        switch (format) {
          case DYNAMODB_JSON -> new DynamoDbJsonSink(out);
          case JSON, JSONL -> new PlainJsonSink(out, format == FileFormat.JSON);
          case ION -> new IonSink(out);
          case CSV, TSV ->
              new CsvSink(
                  out,
                  format == FileFormat.CSV ? ',' : '\t',
                  forSpreadsheet,
                  Samples.KEYS,
                  spool,
                  UnaryOperator.identity());
        },
        items);
    return out.toByteArray();
  }

  private static void write(ItemSink sink, List<Bytes> items) throws IOException {
    try (sink) {
      for (var item : items) {
        sink.write(item);
      }
      sink.finish();
    }
  }

  private static void assertItems(List<Bytes> expected, ItemSource source) throws IOException {
    var rows = Samples.rows(source);
    for (int i = 0; i < Math.min(expected.size(), rows.size()); i++) {
      var item = expected.get(i);
      var row = rows.get(i);
      assertTrue(
          row instanceof Row.Item actual && ValueEquality.sameItem(item, actual.item()),
          () ->
              JsonItemWriter.itemText(item)
                  + " became "
                  + (row instanceof Row.Item actual
                      ? JsonItemWriter.itemText(actual.item())
                      : row));
    }
    assertEquals(expected.size(), rows.size());
  }
}
