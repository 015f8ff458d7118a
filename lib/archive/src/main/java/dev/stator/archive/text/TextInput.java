package dev.stator.archive.text;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_16BE;
import static java.nio.charset.StandardCharsets.UTF_16LE;
import static java.nio.charset.StandardCharsets.UTF_32BE;
import static java.nio.charset.StandardCharsets.UTF_32LE;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.Reader;
import java.nio.charset.Charset;
import java.nio.charset.CodingErrorAction;
import java.util.Map;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The text of a file, without its byte order mark. Undecodable bytes become an unpaired surrogate,
 * which {@link ItemBuilder} rejects, so they affect only their own row.
 */
public final class TextInput extends Reader {
  public static final char BYTE_ORDER_MARK = 0xFEFF;

  private static final String UNDECODABLE = String.valueOf((char) 0xDC00);

  /** Longer than the text of almost any item. */
  static final int SAMPLE_CHARS = 1 << 20;

  private static final Map<String, String> OTHER_FORMATS =
      Map.of(
          "PK\3\4", "a ZIP archive or an Excel workbook. Extract it, or save the sheet as CSV",
          "\320\317\21\340", "an Excel 97 workbook. Save the sheet as CSV",
          "BZh91AY", "compressed with bzip2. Use gzip or zstd",
          "\3757zXZ", "compressed with xz. Use gzip or zstd",
          "PAR1\25", "in Parquet format. Convert it to JSON Lines or CSV");

  /** The end of a key's column in an exported header. UTF-16 text hardly ever has these bytes. */
  private static final Pattern EXPORTED_KEY = Pattern.compile(" \\([SNB]\\)[\",\t\n]");

  private final FileInput input;
  private final @Nullable Charset declared;
  private @Nullable BufferedReader decoded;
  private boolean declaredIgnored;

  /**
   * A byte order mark overrides {@code declared}. Without either, UTF-8 and UTF-16 are detected.
   */
  public TextInput(FileInput input, @Nullable Charset declared) {
    this.input = input;
    this.declared = declared;
  }

  public FileInput input() {
    return input;
  }

  /** Whether a byte order mark has overridden the declared encoding. */
  public boolean ignoresDeclaredEncoding() {
    return declaredIgnored;
  }

  /** Returns the start of the remaining text without consuming it. */
  String sample() throws IOException {
    var reader = decoded();
    reader.mark(SAMPLE_CHARS + 1);
    var sample = new StringBuilder();
    char[] chunk = new char[8192];
    while (sample.length() < SAMPLE_CHARS) {
      int count = reader.read(chunk, 0, Math.min(chunk.length, SAMPLE_CHARS - sample.length()));
      if (count < 0) {
        break;
      }
      sample.append(chunk, 0, count);
    }
    reader.reset();
    return sample.toString();
  }

  @Override
  public int read(char[] buffer, int offset, int length) throws IOException {
    return decoded().read(buffer, offset, length);
  }

  private BufferedReader decoded() throws IOException {
    if (decoded == null) {
      var charset = charset(new String(input.peek(FileInput.PEEK_BYTES_MAX), ISO_8859_1));
      declaredIgnored = declared != null && !charset.name().startsWith(declared.name());
      var decoder =
          charset
              .newDecoder()
              .onMalformedInput(CodingErrorAction.REPLACE)
              .onUnmappableCharacter(CodingErrorAction.REPLACE)
              .replaceWith(UNDECODABLE);
      decoded = new BufferedReader(new InputStreamReader(input, decoder));
      do {
        decoded.mark(1);
      } while (decoded.read() == BYTE_ORDER_MARK);
      decoded.reset();
    }
    return decoded;
  }

  private Charset charset(String start) throws MalformedFileException {
    for (var format : OTHER_FORMATS.entrySet()) {
      if (start.startsWith(format.getKey())) {
        throw new MalformedFileException("The file is " + format.getValue());
      }
    }
    if (start.startsWith("ustar", 257) && start.charAt(99) == 0) {
      throw new MalformedFileException("The file is a tar archive. Extract it first");
    }
    if (start.startsWith("\357\273\277")) {
      return UTF_8;
    }
    if (start.startsWith("\377\376")) {
      return start.startsWith("\0\0", 2) ? UTF_32LE : UTF_16LE;
    }
    if (start.startsWith("\376\377")) {
      return UTF_16BE;
    }
    if (start.startsWith("\0\0\376\377")) {
      return UTF_32BE;
    }
    return declared != null ? declared : withoutMark(start);
  }

  /** In UTF-16, each ASCII character has a zero byte. A header or the first names have some. */
  private static Charset withoutMark(String start) throws MalformedFileException {
    if (EXPORTED_KEY.matcher(start).find()) {
      return UTF_8; // Exported names and values can contain zero bytes.
    }
    if (start.startsWith("\0\0") || start.startsWith("\0\0\0", 1)) {
      throw new MalformedFileException(
          "The file is not text, or is UTF-32 without a byte order mark. Save it as UTF-8");
    }
    int lineFeed = start.indexOf('\n');
    int zero = start.indexOf(0);
    if (zero < 0 || (lineFeed >= 0 && zero > lineFeed + 1)) {
      return UTF_8;
    }
    int oddMinusEven = 0;
    for (int i = zero; i >= 0; i = start.indexOf(0, i + 1)) {
      oddMinusEven += i % 2 == 1 ? 1 : -1;
    }
    if (Math.abs(oddMinusEven) < start.length() / 32) {
      return UTF_8;
    }
    return oddMinusEven > 0 ? UTF_16LE : UTF_16BE;
  }

  @Override
  public void close() throws IOException {
    input.close();
  }
}
