package dev.stator.archive.text.csv;

import dev.stator.archive.text.ItemSink;
import dev.stator.archive.text.json.JsonItemWriter;
import dev.stator.model.Bytes;
import dev.stator.model.item.BoundedNumbers;
import dev.stator.model.item.DecimalNumber;
import dev.stator.model.item.ItemReader;
import dev.stator.model.item.Items;
import dev.stator.model.item.ValueType;
import dev.stator.model.table.KeyAttribute;
import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Base64;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/**
 * Writes CSV with one {@link CsvColumn} for each attribute and type. The header must cover all
 * items, so they are kept in a temporary file until {@link #finish}.
 */
public final class CsvSink implements ItemSink {
  /** The header must fit into the sample from which an import detects it. */
  private static final int HEADER_CHARS_MAX = 400_000;

  private static final int SPREADSHEET_DIGITS_MAX = 15;

  private final OutputStream out;
  private final char delimiter;
  private final boolean forSpreadsheet;
  private final UnaryOperator<String> display;
  private final List<CsvColumn> keys;
  private final Set<CsvColumn> used = new HashSet<>();
  private final FileChannel spoolFile;
  private final DataOutputStream spool;
  private long headerChars;
  private long items;

  /**
   * @param forSpreadsheet whether to write numbers that a spreadsheet would round as text
   * @param display is applied to each cell, to escape it for a terminal
   */
  public CsvSink(
      OutputStream out,
      char delimiter,
      boolean forSpreadsheet,
      List<KeyAttribute> keys,
      Path spoolDirectory,
      UnaryOperator<String> display)
      throws IOException {
    this.out = out;
    this.delimiter = delimiter;
    this.forSpreadsheet = forSpreadsheet;
    this.display = display;
    this.keys =
        keys.stream()
            .map(key -> new CsvColumn(key.name(), ValueType.valueOf(key.type().name())))
            .toList();
    spoolFile =
        FileChannel.open(
            Files.createTempFile(spoolDirectory, ".stator-export-", ".tmp"),
            StandardOpenOption.READ,
            StandardOpenOption.WRITE,
            StandardOpenOption.DELETE_ON_CLOSE);
    spool = new DataOutputStream(new BufferedOutputStream(Channels.newOutputStream(spoolFile)));
  }

  @Override
  public void write(Bytes item) throws IOException {
    var reader = new ItemReader(item);
    for (int i = reader.enterItem(); i > 0; i--) {
      var column = nextColumn(reader);
      reader.skip();
      if (used.add(column) && !keys.contains(column)) {
        headerChars += column.headerCell().length();
      }
    }
    if (used.size() > CsvRecords.COLUMNS_MAX || headerChars > HEADER_CHARS_MAX) {
      throw new IOException(
          "The table has too many different attributes for CSV. Use DynamoDB JSON");
    }
    spool.writeInt(item.length());
    spool.write(item.array(), item.arrayOffset(), item.length());
    items++;
  }

  private static CsvColumn nextColumn(ItemReader reader) {
    reader.readName();
    return new CsvColumn(reader.text(), reader.type());
  }

  @Override
  public void finish() throws IOException {
    spool.flush();
    var columns = columns();
    var positions = new HashMap<CsvColumn, Integer>();
    columns.forEach(column -> positions.put(column, positions.size()));
    var csv = CsvOutput.writer(delimiter, /* quoteOuterSpaces= */ false).build(out);
    var in =
        new DataInputStream(
            new BufferedInputStream(Channels.newInputStream(spoolFile.position(0))));
    try {
      csv.writeRecord(columns.stream().map(CsvColumn::headerCell).map(display).toList());
      for (long i = 0; i < items; i++) {
        csv.writeRecord(cells(Bytes.wrap(in.readNBytes(in.readInt())), positions));
      }
    } catch (UncheckedIOException e) {
      throw new IOException(e.getCause() == null ? null : e.getCause().getMessage(), e);
    }
    csv.flush();
  }

  /** A projection can omit the keys. If no item has an attribute, the header names the keys. */
  private List<CsvColumn> columns() {
    if (used.isEmpty()) {
      return keys;
    }
    var others =
        used.stream()
            .filter(column -> !keys.contains(column))
            .sorted(Comparator.comparing(CsvColumn::name).thenComparing(CsvColumn::type));
    return Stream.concat(keys.stream().filter(used::contains), others).toList();
  }

  private String[] cells(Bytes item, Map<CsvColumn, Integer> positions) {
    String[] cells = new String[positions.size()];
    var reader = new ItemReader(item);
    for (int i = reader.enterItem(); i > 0; i--) {
      int position = Objects.requireNonNull(positions.get(nextColumn(reader)));
      cells[position] = display.apply(cell(reader));
    }
    return cells;
  }

  private String cell(ItemReader reader) {
    var type = reader.type();
    var value = reader.readValue();
    return switch (type) {
      case S -> CsvColumn.escape(Items.scalar(value).utf8());
      case N -> number(new DecimalNumber(Items.scalar(value)));
      case B -> CsvColumn.escape(Base64.getEncoder().encodeToString(Items.scalar(value).toArray()));
      case NULL -> "null";
      case BOOL, L, M, SS, NS, BS -> JsonItemWriter.contentText(value);
    };
  }

  /** Trailing zeros count, because a spreadsheet would save such a number with an exponent. */
  private String number(DecimalNumber number) {
    String text = number.toString();
    return forSpreadsheet && BoundedNumbers.decimal(text).precision() > SPREADSHEET_DIGITS_MAX
        ? "'" + text
        : text;
  }

  @Override
  public void close() throws IOException {
    try (out) {
      spoolFile.close();
    }
  }
}
