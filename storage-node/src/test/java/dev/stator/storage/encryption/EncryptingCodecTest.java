package dev.stator.storage.encryption;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.stator.model.Bytes;
import dev.stator.model.encryption.KeyUnavailableException;
import dev.stator.storage.fixture.Commands;
import dev.stator.storage.fixture.TestKeys;
import dev.stator.storage.row.CoreFamilies;
import dev.stator.storage.row.RowFormat;
import dev.stator.storage.row.StoreException;
import dev.stator.storage.row.StoredLong;
import dev.stator.storage.row.ValueCodec;
import dev.stator.testing.GoldenBytes;
import dev.stator.testing.Seeds;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class EncryptingCodecTest {
  private static final int TABLE = Commands.TABLE.tableId();
  private static final int CLUSTER_KEY = 1;
  private static final int TABLE_KEY = 2;
  private static final byte[] KEY = Commands.row(Commands.TABLE, "a").toArray();

  private final Random random = new Random(Seeds.get());
  private final TestKeys keys = new TestKeys(TABLE);
  private final EncryptingCodec codec = new EncryptingCodec(keys);

  private byte[] randomRow(int itemBytes) {
    var item = new byte[itemBytes];
    random.nextBytes(item);
    return RowFormat.encode(7, itemBytes, Bytes.wrap(item));
  }

  private byte[] encode(byte[] row) {
    return codec.encode(CoreFamilies.ITEM, TABLE, KEY, row);
  }

  @Test
  void anotherProcessDecodesValuesOfEverySize() {
    var other = new EncryptingCodec(keys);
    for (int bytes : new int[] {0, 1, 255, 256, 70_000, 409_600}) {
      for (byte[] row :
          List.of(randomRow(bytes), RowFormat.encode(7, bytes, Bytes.wrap(new byte[bytes])))) {
        byte[] stored = encode(row);
        assertArrayEquals(row, other.decode(KEY, stored));
        assertEquals(
            row.length,
            other.plainLength(Arrays.copyOf(stored, ValueCodec.PREFIX_BYTES), stored.length));
      }
    }
  }

  @Test
  void valuesAreCompressedOnlyWhereThatPays() {
    byte[] repetitive = RowFormat.encode(7, 4_000, Bytes.wrap(new byte[4_000]));
    byte[] incompressible = randomRow(4_000);
    assertTrue(encode(repetitive).length < 200);
    assertEquals(incompressible.length + Envelope.OVERHEAD_BYTES, encode(incompressible).length);
  }

  @Test
  void everyChangedByteIsDetected() {
    byte[] stored = encode(randomRow(40));
    for (int at = 1; at < stored.length; at++) {
      byte[] changed = stored.clone();
      changed[at] ^= 1;
      var failure = assertThrows(RuntimeException.class, () -> codec.decode(KEY, changed));
      boolean keyId = at >= 2 && at < 6;
      assertEquals(
          keyId ? KeyUnavailableException.class : StoreException.class,
          failure.getClass(),
          "byte " + at);
    }
    // Without its first byte the value counts as plain, and then has no valid format.
    stored[0] ^= 1;
    assertThrows(StoreException.class, () -> RowFormat.decode(codec.decode(KEY, stored)));
  }

  @Test
  void valuesAndEntriesAreBoundToTheirPlace() {
    byte[] stored = encode(randomRow(40));
    byte[] otherKey = Commands.row(Commands.TABLE, "b").toArray();
    assertThrows(StoreException.class, () -> codec.decode(otherKey, stored));

    byte[] entry = randomRow(40);
    byte[] logged = codec.encodeEntry(3, entry);
    var inLargerBuffer =
        ByteBuffer.allocate(logged.length + 9).position(5).put(logged).flip().position(5);
    assertEquals(ByteBuffer.wrap(entry), codec.decodeEntry(3, inLargerBuffer));
    assertThrows(StoreException.class, () -> codec.decodeEntry(4, ByteBuffer.wrap(logged)));
  }

  @Test
  void plainValuesPassUnchanged() {
    for (byte[] plain : List.of(randomRow(100), StoredLong.encode(0xe1L << 56))) {
      assertArrayEquals(plain, codec.decode(KEY, plain));
      assertEquals(ValueCodec.NO_KEY, codec.keyId(ByteBuffer.wrap(plain)));
    }
  }

  @Test
  void aMissingKeyIsNotDamageAndLeavesTheHeaderReadable() {
    byte[] row = randomRow(300);
    byte[] stored = encode(row);
    assertEquals(TABLE_KEY, codec.keyId(ByteBuffer.wrap(stored)));
    keys.withhold(TABLE_KEY);

    var missing = assertThrows(KeyUnavailableException.class, () -> codec.decode(KEY, stored));
    assertEquals(TABLE_KEY, missing.keyId());
    assertFalse(codec.hasKeyOf(TABLE));
    assertArrayEquals(codec.decodeHeader(row), codec.decodeHeader(stored));
    assertEquals(300, RowFormat.size(codec.decodeHeader(stored)));
    assertEquals(CLUSTER_KEY, codec.keyId(ByteBuffer.wrap(encode(row))));

    keys.restore(TABLE_KEY);
    assertArrayEquals(row, codec.decode(KEY, stored));
  }

  @Test
  void noncesDoNotRepeatAcrossThreadsSaltsAndProcesses() {
    var processes = List.of(new Subkeys(100), new Subkeys(100));
    var nonces =
        IntStream.range(0, 20_000)
            .parallel()
            .mapToObj(i -> processes.get(i % 2).nextNonce(1))
            .toList();
    assertEquals(nonces.size(), new HashSet<>(nonces).size());
    var bySalt =
        nonces.stream().collect(Collectors.groupingBy(Subkeys.Nonce::salt, Collectors.counting()));
    assertEquals(100, Collections.max(bySalt.values()));
  }

  /** Envelopes are randomized, so the recorded ones can only be decoded. */
  @Test
  void recordedEnvelopesStayReadable() throws IOException {
    var golden = GoldenBytes.open("encryption");
    var rows = Map.of("row", 8, "compressed row", 1_000);
    for (var sample : new TreeMap<>(rows).entrySet()) {
      byte[] row = RowFormat.encode(7, sample.getValue(), Bytes.wrap(new byte[sample.getValue()]));
      golden.checkReadable(
          sample.getKey(), Bytes.wrap(row), stored -> Bytes.wrap(codec.decode(KEY, stored)));
    }
    golden.checkReadable(
        "log entry",
        ByteBuffer.wrap(new byte[] {1, 2, 3}),
        stored -> codec.decodeEntry(3, ByteBuffer.wrap(stored)));
    golden.verify();
  }
}
