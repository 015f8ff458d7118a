package dev.stator.archive.text.ion;

import com.amazon.ion.IonBufferConfiguration;
import com.amazon.ion.IonReader;
import com.amazon.ion.OversizedValueException;
import com.amazon.ion.system.IonReaderBuilder;
import dev.stator.archive.text.FileInput;
import dev.stator.archive.text.ItemBuilder;
import dev.stator.archive.text.MalformedFileException;
import dev.stator.archive.text.PutSource;
import dev.stator.archive.text.Row;
import dev.stator.archive.text.RowReader;
import dev.stator.archive.text.TextInput;
import dev.stator.model.bulkput.ConditionText;
import dev.stator.model.item.ItemWriter;
import java.io.IOException;
import java.io.InputStream;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/** Reads items from text or binary Ion. */
public final class IonSource extends RowReader implements PutSource {
  private static final byte[] BINARY_MARKER = {(byte) 0xE0, 1, 0, (byte) 0xEA};
  private static final int BINARY_VALUE_BYTES_MAX = 2 << 20;
  private static final int SYMBOL_CHECK_INTERVAL_BYTES = 1 << 20;
  private static final int SYMBOL_BYTES_MAX = 16 << 20;
  private static final int BYTES_PER_SYMBOL = 48;

  /** A line with only a comment or a version marker takes as long to read as this much text. */
  private static final int EMPTY_VALUE_COST_BYTES = 256;

  /** ion-java's own gzip support would bypass the limits of {@link FileInput}. */
  private static final IonReaderBuilder READERS =
      IonReaderBuilder.standard()
          .withGzipDecompressionEnabled(false)
          .withBufferConfiguration(
              IonBufferConfiguration.Builder.standard()
                  .withMaximumBufferSize(BINARY_VALUE_BYTES_MAX)
                  .onOversizedValue(IonSource::rejectOversized)
                  .onOversizedSymbolTable(IonSource::rejectOversized)
                  .build())
          .immutable();

  private final FileInput input;
  private final IonTextSplitter splitter;
  private final IonItemReader items;

  /** Null unless the file holds the records of a bulk put. */
  private final @Nullable IonPutReader puts;

  private boolean started;
  private @Nullable IonReader binary;
  private long binaryValues;
  private long valueStart;
  private long symbolsCheckedAt;

  /**
   * @param wrapperOptional whether a struct without the field Item is itself an item
   */
  public IonSource(TextInput text, boolean wrapperOptional) {
    this(text, wrapperOptional, null);
  }

  private IonSource(TextInput text, boolean wrapperOptional, @Nullable IonPutReader puts) {
    super(text.input());
    this.puts = puts;
    this.input = text.input();
    this.splitter = new IonTextSplitter(text);
    this.items = new IonItemReader(new ItemBuilder(), wrapperOptional);
  }

  /** Reads the records of a bulk put. */
  public static PutSource ofPuts(TextInput text) {
    return new IonSource(text, false, new IonPutReader());
  }

  @Override
  public @Nullable ConditionText condition() {
    return puts == null ? null : puts.condition();
  }

  private Row row(IonReader ion, long line) throws MalformedFileException {
    return puts == null ? items.row(ion, line) : puts.row(ion, line);
  }

  /**
   * An import skips a value that it cannot parse. A bulk put stops, unless it is only too large.
   */
  private Row unparsable(String reason) {
    return new Row.Bad(line(), reason, puts != null && !reason.equals(ItemWriter.TOO_LARGE));
  }

  public static boolean isBinary(FileInput input) throws IOException {
    return Arrays.equals(input.peek(BINARY_MARKER.length), BINARY_MARKER);
  }

  private static void rejectOversized() {
    throw new OversizedValueException();
  }

  @Override
  protected long line() {
    return binary != null ? binaryValues : splitter.line();
  }

  @Override
  protected @Nullable Row read() throws IOException {
    try {
      if (!started) {
        started = true;
        binary = isBinary(input) ? READERS.build(new BoundedValues()) : null;
      }
      return binary != null ? readBinary(binary) : readText();
    } catch (RuntimeException e) {
      throw malformed(e, describe(e));
    }
  }

  private @Nullable Row readText() throws IOException {
    for (var value = splitter.next(); value != null; value = splitter.next()) {
      String problem = value.problem();
      if (problem != null) {
        return unparsable(problem);
      }
      try (var ion = READERS.build(value.text())) {
        if (ion.next() != null) {
          var row = row(ion, line());
          if (row instanceof Row.Item && ion.next() != null) {
            return unparsable("Invalid Ion: unexpected text after the item");
          }
          return row;
        }
      } catch (RuntimeException e) {
        // ion-java reports some malformed input with exceptions other than IonException.
        return unparsable(describe(e));
      }
      input.allow(-EMPTY_VALUE_COST_BYTES);
    }
    return null;
  }

  private @Nullable Row readBinary(IonReader ion) throws IOException {
    binaryValues++;
    valueStart = input.bytesRead();
    if (ion.next() == null) {
      ion.close(); // Fails if the last value is truncated.
      return null;
    }
    if (input.bytesRead() - symbolsCheckedAt > SYMBOL_CHECK_INTERVAL_BYTES) {
      symbolsCheckedAt = input.bytesRead();
      checkSymbols(ion);
    }
    return row(ion, binaryValues);
  }

  /** A file can append to its symbol table without limit, and the reader keeps all of it. */
  private static void checkSymbols(IonReader ion) throws MalformedFileException {
    long bytes = 0;
    for (var names = ion.getSymbolTable().iterateDeclaredSymbolNames(); names.hasNext(); ) {
      String name = names.next();
      bytes += BYTES_PER_SYMBOL + (name == null ? 0 : name.length());
    }
    if (bytes > SYMBOL_BYTES_MAX) {
      throw new MalformedFileException(
          "The Ion symbol table is too large. Use Ion text, or smaller files");
    }
  }

  private static String describe(RuntimeException error) {
    if (error instanceof OversizedValueException
        || error.getCause() instanceof OversizedValueException) {
      return ItemWriter.TOO_LARGE;
    }
    String message = error.getMessage();
    return message == null
        ? "Invalid Ion"
        : "Invalid Ion: " + message.replaceFirst(" ?at line \\d+ offset \\d+", "");
  }

  /**
   * Limits the bytes of one binary value together with the symbol tables before it. It also fails
   * after repeated reads at the end, because ion-java retries forever when it skips a truncated
   * value.
   */
  private final class BoundedValues extends InputStream {
    private static final int READS_AT_END_MAX = 100;

    private int readsAtEnd;

    @Override
    public int read() throws IOException {
      byte[] one = new byte[1];
      return read(one, 0, 1) < 0 ? -1 : one[0] & 0xff;
    }

    @Override
    public int read(byte[] buffer, int offset, int length) throws IOException {
      if (input.bytesRead() - valueStart > 2L * BINARY_VALUE_BYTES_MAX) {
        throw new MalformedFileException(ItemWriter.TOO_LARGE);
      }
      int count = input.readNBytes(buffer, offset, length);
      if (count > 0 || length == 0) {
        return count;
      }
      if (++readsAtEnd > READS_AT_END_MAX) {
        throw new MalformedFileException("Invalid Ion: the last value is truncated");
      }
      return -1;
    }
  }
}
