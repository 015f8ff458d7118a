package dev.stator.router.dax.cbor;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.exc.StreamConstraintsException;
import com.fasterxml.jackson.core.sym.ByteQuadsCanonicalizer;
import com.fasterxml.jackson.dataformat.cbor.CBORParser;
import dev.stator.model.Bytes;
import dev.stator.model.error.ErrorCode;
import dev.stator.model.error.RequestException;
import dev.stator.model.item.NumberCodec;
import java.io.IOException;
import java.math.BigInteger;
import org.jspecify.annotations.Nullable;

/**
 * A cursor over a sequence of CBOR values. Each method throws a {@link RequestException} if the
 * next value is malformed or has another type. Used by one thread.
 */
public final class CborReader {
  private static final ByteQuadsCanonicalizer NAMES = ByteQuadsCanonicalizer.createRoot();

  /** No valid item, key or expression is this large, and decoding takes several times the size. */
  private static final int BYTE_STRING_BYTES_MAX = 4 << 20;

  /** The type of the next value. */
  public enum Kind {
    NUMBER,
    BYTES,
    TEXT,
    ARRAY,
    MAP,
    BOOLEAN,
    NULL
  }

  private interface Step<T> {
    T run() throws IOException;
  }

  private final CBORParser parser;
  private @Nullable JsonToken next;
  private boolean peeked;

  /** Creates a reader of bytes that consist of complete values. */
  public CborReader(Bytes values) {
    var scanner = new CborScanner();
    int end = values.arrayOffset() + values.length();
    for (int position = values.arrayOffset(); position < end; ) {
      position = scanner.scan(values.array(), position, end);
      requireComplete(scanner);
    }
    this.parser = new Parser(values);
  }

  /** Returns the length of the first value of bytes whose remainder need not be CBOR. */
  public static int lengthOfFirst(Bytes bytes) {
    var scanner = new CborScanner();
    int start = bytes.arrayOffset();
    int end = scanner.scan(bytes.array(), start, start + bytes.length());
    requireComplete(scanner);
    return end - start;
  }

  private static void requireComplete(CborScanner scanner) {
    if (!scanner.isComplete()) {
      throw malformed("a CBOR value is truncated");
    }
  }

  public static RequestException malformed(String problem) {
    return new RequestException(ErrorCode.SERIALIZATION, "Malformed DAX request: " + problem + ".");
  }

  public Kind kind() {
    return switch (peek()) {
      case VALUE_NUMBER_INT, VALUE_NUMBER_FLOAT -> Kind.NUMBER;
      case VALUE_EMBEDDED_OBJECT -> Kind.BYTES;
      case VALUE_STRING -> Kind.TEXT;
      case START_ARRAY -> Kind.ARRAY;
      case START_OBJECT -> Kind.MAP;
      case VALUE_TRUE, VALUE_FALSE -> Kind.BOOLEAN;
      case VALUE_NULL -> Kind.NULL;
      case null, default -> throw malformed("a value is missing");
    };
  }

  /** Returns the tag of the next value, or -1. */
  public int tag() {
    var _ = peek();
    return parser.getCurrentTag();
  }

  /** Consumes the next value if it is null, and returns whether it was. */
  public boolean skipNull() {
    peeked = peek() != JsonToken.VALUE_NULL;
    return !peeked;
  }

  /** Consumes the next value, whatever it is. */
  public void skip() {
    var _ = kind();
    var _ = checked(parser::skipChildren);
    peeked = false;
  }

  public long integer() {
    consume(JsonToken.VALUE_NUMBER_INT, "an integer");
    return checked(parser::getLongValue);
  }

  /** Reads a boolean, which clients also send as 0 or 1. */
  public boolean flag() {
    if (kind() != Kind.BOOLEAN) {
      return integer() != 0;
    }
    peeked = false;
    return next == JsonToken.VALUE_TRUE;
  }

  /** Reads a number as decimal text. A double gets the shortest text that identifies it. */
  public String number() {
    if (kind() != Kind.NUMBER) {
      throw malformed("expected a number");
    }
    peeked = false;
    return checked(parser::getNumberValue).toString();
  }

  public String text() {
    consume(JsonToken.VALUE_STRING, "a string");
    return checked(parser::getText);
  }

  public Bytes bytes() {
    consume(JsonToken.VALUE_EMBEDDED_OBJECT, "a byte string");
    var bytes = Bytes.wrap(checked(parser::getBinaryValue));
    if (bytes.length() > BYTE_STRING_BYTES_MAX) {
      throw RequestException.validation(
          "An item, key or expression has exceeded the maximum allowed size");
    }
    return bytes;
  }

  public @Nullable Bytes bytesOrNull() {
    return skipNull() ? null : bytes();
  }

  /** Enters an array. Read its elements while {@link #hasNext}. */
  public void beginArray() {
    consume(JsonToken.START_ARRAY, "an array");
  }

  /** Enters a map. Read a {@link #key} and a value while {@link #hasNext}. */
  public void beginMap() {
    consume(JsonToken.START_OBJECT, "a map");
  }

  /** Returns whether the current array, map or input has more. If not, leaves the array or map. */
  public boolean hasNext() {
    var token = peek();
    peeked = token != null && !token.isStructEnd();
    return peeked;
  }

  /** Leaves the current array or map, or finishes the input, which must have no more values. */
  public void end() {
    if (hasNext()) {
      throw malformed("there are too many values");
    }
  }

  /** Reads the key of a map entry. An integer key is returned as decimal text. */
  public String key() {
    consume(JsonToken.FIELD_NAME, "a map key");
    return checked(parser::currentName);
  }

  private void consume(JsonToken expected, String description) {
    if (peek() != expected) {
      throw malformed("expected " + description);
    }
    peeked = false;
  }

  private @Nullable JsonToken peek() {
    if (!peeked) {
      try {
        next = parser.nextToken();
      } catch (IOException e) {
        throw invalidCbor();
      }
      peeked = true;
    }
    return next;
  }

  private static <T> T checked(Step<T> step) {
    try {
      return step.run();
    } catch (IOException e) {
      throw invalidCbor();
    }
  }

  private static RequestException invalidCbor() {
    return malformed("a CBOR value is invalid or out of range");
  }

  /**
   * Corrects Jackson's parser, which reads a positive big integer as two's complement. Jackson
   * refuses one of more than 1,000 bytes, which gets DynamoDB's error here.
   */
  private static final class Parser extends CBORParser {
    Parser(Bytes input) {
      super(
          JacksonContexts.create(),
          JsonParser.Feature.collectDefaults(),
          CBORParser.Feature.DECODE_USING_STANDARD_NEGATIVE_BIGINT_ENCODING.getMask(),
          /* codec= */ null,
          NAMES.makeChildOrPlaceholder(0),
          /* in= */ null,
          input.array(),
          input.arrayOffset(),
          input.arrayOffset() + input.length(),
          /* bufferRecyclable= */ false);
    }

    @Override
    protected JsonToken _handleTaggedBinary(TagList tags) throws IOException {
      boolean positive = tags.contains(CborTags.POSITIVE_BIG_INTEGER);
      boolean negative = tags.contains(CborTags.NEGATIVE_BIG_INTEGER);
      JsonToken token;
      try {
        token = super._handleTaggedBinary(tags);
      } catch (StreamConstraintsException e) {
        throw NumberCodec.tooManyDigits();
      }
      if (positive || negative) {
        var magnitude = new BigInteger(1, _binaryValue);
        _numberBigInt = positive ? magnitude : magnitude.not();
      }
      return token;
    }
  }
}
