package dev.stator.archive.text.format;

import static dev.stator.archive.text.Compression.GZIP;
import static dev.stator.archive.text.Compression.NONE;
import static dev.stator.archive.text.Compression.ZSTD;
import static dev.stator.archive.text.format.Samples.assertRows;
import static dev.stator.archive.text.format.Samples.compress;
import static dev.stator.archive.text.format.Samples.concat;
import static dev.stator.archive.text.format.Samples.json;
import static dev.stator.archive.text.format.Samples.stream;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Timeout.ThreadMode.SEPARATE_THREAD;

import dev.stator.archive.text.Compression;
import dev.stator.archive.text.ItemSource;
import dev.stator.archive.text.Row;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.SequenceInputStream;
import java.util.Arrays;
import java.util.Collections;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Damaged, oversized and highly compressed files. */
class InputLimitsTest {
  private static final String ITEM = "{'id':{'S':'a'}}";
  private static final String LINE = json("{'Item':" + ITEM + "}\n");

  /** The version marker, and a symbol table in which 10 is "Item" and 11 is "id". */
  private static final String BINARY_ION = "e00100ea" + "ed8183da87b8" + "844974656d" + "826964";

  private static final String BINARY_ITEM = "d58ad38b8161";

  @Test
  void readsManyEmptyGzipMembers() throws IOException {
    byte[] member = compress(GZIP, LINE.getBytes(UTF_8));
    var members = new byte[20_000][];
    Arrays.fill(members, compress(GZIP, new byte[0]));
    members[0] = member;
    members[members.length - 1] = member;
    assertRows(readJson(concat(members), GZIP), ITEM, ITEM);
  }

  @ParameterizedTest
  @EnumSource(names = {"GZIP", "ZSTD"})
  void readsJoinedMembersAndReportsADamagedOne(Compression compression) throws IOException {
    byte[] member = compress(compression, LINE.getBytes(UTF_8));

    assertRows(
        readJson(concat(member, compress(compression, new byte[0]), member), compression),
        ITEM,
        ITEM);
    assertRows(readJson(new byte[0], compression));
    assertRows(readJson(member, NONE), "1 (last): The compression of the file is " + compression);
    for (int length = 1; length < member.length; length++) {
      assertEndsWith(
          readJson(concat(member, Arrays.copyOf(member, length)), compression), "truncated");
    }
    assertEndsWith(readJson(concat(member, LINE.getBytes(UTF_8)), compression), "damaged");
    member[member.length - 1] ^= 1;
    assertEndsWith(readJson(member, compression), "damaged");
  }

  @ParameterizedTest
  @EnumSource
  void aFailureOfTheStreamIsNotABadRow(Compression compression) throws IOException {
    var failure = new IOException("Connection reset");
    byte[] text = compress(compression, "id\n".repeat(1000).getBytes(UTF_8));
    byte[] binary = compress(compression, HexFormat.of().parseHex(BINARY_ION + BINARY_ITEM));

    for (var source :
        List.of(
            AwsFormats.readDynamoDbJson(failingAfter(text, failure), compression),
            AwsFormats.readIon(failingAfter(text, failure), compression),
            AwsFormats.readIon(failingAfter(binary, failure), compression),
            readCsv(failingAfter(text, failure), compression))) {
      assertSame(failure, assertThrows(IOException.class, () -> Samples.rows(source)));
    }
  }

  @Test
  void oversizedValuesAreRejected() throws IOException {
    String huge = "7".repeat(5 << 20);

    assertRows(
        readJson((json("{'Item':{'a':{'S':'" + huge + "'}}}\n") + LINE).getBytes(UTF_8), NONE),
        "1: Item size",
        ITEM);
    assertRows(
        readJson(("[".repeat(100_000) + "\n" + LINE).getBytes(UTF_8), NONE),
        "1: Document nesting depth",
        ITEM);
    assertRows(
        AwsFormats.readIon(
            stream(
                "{Item:{a:\""
                    + huge
                    + "\"}}\n{Item:{a:"
                    + huge
                    + ".}}\n{Item:"
                    + "[".repeat(100_000)
                    + "\n{Item:{id:\"a\"}}"),
            NONE),
        "1: Item size",
        "2: Attempting to store more than 38",
        "3: Nesting Levels",
        ITEM);
    assertRows(
        readCsv(stream("id\n" + ",".repeat(100_000) + "\na\n" + huge + "\nb"), NONE),
        "2: The row has more than 16384 columns",
        ITEM,
        "4 (last): A cell is larger");
  }

  @Test
  @Timeout(value = 20, threadMode = SEPARATE_THREAD)
  void binaryIonIsBounded() throws IOException {
    assertRows(
        binaryIon(BINARY_ITEM + "8161" + BINARY_ITEM), ITEM, "2: Expected an Ion struct", ITEM);
    assertRows(binaryIon(BINARY_ITEM + "d58ad3"), ITEM, "2 (last): Invalid Ion");
    assertEndsWith(binaryIon("de30000080" + "8a8e20000080" + "00".repeat(100)), "truncated");
    assertEndsWith(
        binaryIon("de30000080" + "8ade20000080" + "8b8e10000080" + "61".repeat(5 << 20)),
        "Item size");
    // A symbol table that imports 2^31 - 100 symbols.
    assertRows(
        binaryIon("ee938183de8f86bddc84817885210188247fffff9c" + "8161"),
        "1: Expected an Ion struct");

    byte[] symbols =
        HexFormat.of()
            .parseHex("ee07f48183de07ef" + "867103" + "87be07e8" + "80".repeat(1000) + BINARY_ITEM);
    var growing =
        concat(
            HexFormat.of().parseHex(BINARY_ION),
            concat(Collections.nCopies(1200, symbols).toArray(byte[][]::new)));
    assertEndsWith(AwsFormats.readIon(stream(growing), NONE), "symbol table is too large");
  }

  @Test
  void nestedCompressionAndLargeWindowsAreRejected() throws IOException {
    byte[] inner = compress(GZIP, "{Item:{id:\"a\"}}".getBytes(UTF_8));
    byte[] windowOf1GiB = HexFormat.of().parseHex("28b52ffd00a0" + "0b000061");

    assertEndsWith(AwsFormats.readIon(stream(compress(GZIP, inner)), GZIP), "compressed twice");
    assertEndsWith(readJson(windowOf1GiB, ZSTD), "needs a window of more than 32 MiB");
  }

  @Test
  void bombsAreRejected() throws IOException {
    assertEndsWith(
        AwsFormats.readDynamoDbJson(repeated(GZIP, " ".repeat(1 << 20), 10_000), GZIP),
        "decompression bomb");
    assertEndsWith(readCsv(repeated(ZSTD, "id\n".repeat(1 << 20), 1), ZSTD), "decompression bomb");
  }

  @Test
  void validItemsLoadWhateverTheirCompressionRatio() throws IOException {
    String line = json("{'Item':{'id':{'S':'" + "a".repeat(400_000) + "'}}}\n");
    String twoItems = line + line.replace("id", "ID");
    int items = 0;
    try (var source = AwsFormats.readDynamoDbJson(repeated(ZSTD, twoItems, 100), ZSTD)) {
      while (source.next() instanceof Row.Item) {
        items++;
      }
    }

    assertEquals(200, items);
  }

  private static InputStream repeated(Compression compression, String text, int count)
      throws IOException {
    byte[] member = compress(compression, text.getBytes(UTF_8));
    var file = new ByteArrayOutputStream();
    Collections.nCopies(count, member).forEach(file::writeBytes);
    return stream(file.toByteArray());
  }

  private static InputStream failingAfter(byte[] bytes, IOException failure) {
    return new SequenceInputStream(
        stream(bytes),
        new InputStream() {
          @Override
          public int read() throws IOException {
            throw failure;
          }

          @Override
          public int read(byte[] buffer, int offset, int length) throws IOException {
            throw failure;
          }
        });
  }

  private static ItemSource binaryIon(String valuesHex) {
    return AwsFormats.readIon(stream(HexFormat.of().parseHex(BINARY_ION + valuesHex)), NONE);
  }

  private static ItemSource readJson(byte[] file, Compression compression) {
    return AwsFormats.readDynamoDbJson(stream(file), compression);
  }

  private static ItemSource readCsv(InputStream file, Compression compression) {
    return AwsFormats.readCsv(file, compression, ',', List.of(), Samples.KEYS);
  }

  private static void assertEndsWith(ItemSource source, String reason) throws IOException {
    try (source) {
      Row last = null;
      for (var row = source.next(); row != null; row = source.next()) {
        last = row;
      }
      assertTrue(
          last instanceof Row.Bad bad && bad.endsFile() && bad.reason().contains(reason),
          String.valueOf(last));
    }
  }
}
