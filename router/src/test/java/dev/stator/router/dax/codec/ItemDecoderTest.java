package dev.stator.router.dax.codec;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.stator.model.Bytes;
import dev.stator.model.item.InvalidValue;
import dev.stator.router.dax.cbor.CborReader;
import dev.stator.router.support.memory.RequestMemory;
import java.nio.ByteBuffer;
import java.util.Arrays;
import org.junit.jupiter.api.Test;

class ItemDecoderTest {
  private static final String ARRAY = "9a";
  private static final String STRING_SET = "d90cf9" + ARRAY;

  private final ItemDecoder decoder = new ItemDecoder(null, RequestMemory.unlimited());

  /** Decodes a head, a length of four bytes, and as many bytes of content. */
  private Object decode(String head, int length, int content) {
    byte[] start = Bytes.ofHex(head).toArray();
    var cbor = ByteBuffer.allocate(start.length + 4 + length).put(start).putInt(length);
    Arrays.fill(cbor.array(), cbor.position(), cbor.limit(), (byte) content);
    return decoder.value(new CborReader(Bytes.wrap(cbor.array())));
  }

  @Test
  void aValueBeyondTheLargestSizeIsNotStored() {
    assertEquals(InvalidValue.TOO_LARGE, decode(ARRAY, 600_000, 0x80));
  }

  @Test
  void theErrorForDuplicatesIsShortUnderBothRules() {
    var prefix = "One or more parameter values were invalid: Input collection [";
    var newer = ((InvalidValue) decode(STRING_SET, 100_000, 0x60)).message();
    assertTrue(newer.startsWith(prefix + "\"\", ") && newer.length() < 5_000, newer);

    decoder.useOlderRules();
    var older = ((InvalidValue) decode(STRING_SET, 100_000, 0x60)).message();
    assertEquals(prefix + ", ".repeat(2_048) + "...] contains duplicates.", older);
  }

  @Test
  void aHugeIntegerOrDecimalIsRefusedBeforeItIsPrinted() {
    var expected =
        new InvalidValue("Attempting to store more than 38 significant digits in a Number");
    for (var head : new String[] {"c25a", "c35a", "c48200c25a"}) {
      assertEquals(expected, decode(head, 3 << 20, 1));
    }
  }
}
