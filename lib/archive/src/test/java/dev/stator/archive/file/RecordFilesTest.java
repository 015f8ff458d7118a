package dev.stator.archive.file;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.stator.archive.store.DirectoryStore;
import dev.stator.archive.store.MissingObjectException;
import dev.stator.archive.store.ObjectStore;
import dev.stator.archive.store.ObjectStoreException;
import dev.stator.model.Bytes;
import dev.stator.runtime.security.AesGcm;
import dev.stator.testing.Seeds;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class RecordFilesTest {
  @TempDir Path directory;
  private final Random random = new Random(Seeds.get());
  private ObjectStore store;

  @BeforeEach
  void open() {
    store = new DirectoryStore(directory);
  }

  /** Releases up to cluster version 3 wrote the format number in the digits of the locale. */
  @ParameterizedTest
  @ValueSource(chars = {'\u0661', '\u06f1', '\u0967', '\u1041'})
  void aManifestWithTheDigitsOfAnotherScriptIsRead(char one) throws IOException {
    ManifestFiles.write(store, "m.json", "é".repeat(200));
    String text = new String(store.read("m.json", 1 << 20), UTF_8);

    store.put("m.json", text.replaceFirst("1", Character.toString(one)).getBytes(UTF_8));
    assertEquals("é".repeat(200), ManifestFiles.read(store, "m.json", String.class));

    store.put("m.json", text.replaceFirst("1", Character.toString(one + 1)).getBytes(UTF_8));
    assertThrows(
        CorruptObjectException.class, () -> ManifestFiles.read(store, "m.json", String.class));
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void rowsAndChangesOfAnySizeReadBack(boolean encrypted) throws IOException {
    var key = key(encrypted);
    var rows = rows(2000, 200);
    rows.set(700, new Row(rows.get(700).key(), Long.MAX_VALUE, randomBytes(1 << 20)));
    var file = write(rows, key);
    assertEquals(rows, read(file, key));
    assertEquals(
        List.of(rows.getFirst().key(), rows.getLast().key()),
        List.of(file.firstKey(), file.lastKey()));
    assertEquals(List.of(), read(write(List.of(), key), key));

    var changes =
        List.of(
            new Change(Bytes.utf8("a"), 2, 1, null, randomBytes(400_000)),
            new Change(Bytes.utf8("a"), 3, 3, randomBytes(400_000), Bytes.EMPTY),
            new Change(Bytes.utf8("b"), 4, 4, null, null));
    try (var writer = new ChangeFileWriter(store, "c/", key)) {
      for (var change : changes) {
        writer.add(change);
      }
      try (var reader = new ChangeFileReader(store, writer.finish(), key)) {
        for (var change : changes) {
          assertEquals(change, reader.next());
        }
        assertNull(reader.next());
      }
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void damageNeverYieldsAWrongRow(boolean encrypted) throws IOException {
    var key = key(encrypted);
    var rows = rows(500, 600);
    var file = write(rows, key);
    byte[] intact = Files.readAllBytes(path(file));
    for (int i = 0; i < 100; i++) {
      // The first 40 bytes are the file's header and the first block's header.
      int at = i < 40 ? i : random.nextInt(intact.length);
      byte[] flipped = intact.clone();
      flipped[at] ^= (byte) (1 << random.nextInt(8));
      assertRejected(file, key, rows, flipped);
      assertRejected(file, key, rows, Arrays.copyOf(intact, at));
    }
    assertRejected(file, key, rows, Arrays.copyOf(intact, intact.length + 1));
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void blocksOfAnotherFileOrPositionAreRejected(boolean encrypted) throws IOException {
    var key = key(encrypted);
    var rows = rows(500, 600);
    var file = write(rows, key);
    byte[] intact = Files.readAllBytes(path(file));
    byte[] other = Files.readAllBytes(path(write(rows(500, 600), key)));
    assertRejected(file, key, rows, other);

    int header = BlockFormat.FILE_HEADER_BYTES;
    System.arraycopy(intact, 0, other, 0, header);
    assertRejected(file, key, rows, other);

    int second =
        header
            + BlockFormat.BLOCK_HEADER_BYTES
            + ByteBuffer.wrap(intact).getInt(header)
            + (encrypted ? 16 : 4);
    var withoutFirstBlock = new ByteArrayOutputStream();
    withoutFirstBlock.write(intact, 0, header);
    withoutFirstBlock.write(intact, second, intact.length - second);
    assertRejected(file, key, rows, withoutFirstBlock.toByteArray());
  }

  @Test
  void fileMustMatchItsReference() throws IOException {
    var file = write(rows(3, 10), FileKey.NONE);
    for (var wrong :
        List.of(
            new FileRef(
                file.name(), file.bytes(), "0".repeat(64), 3, file.firstKey(), file.lastKey()),
            new FileRef(
                file.name(), file.bytes(), file.sha256(), 4, file.firstKey(), file.lastKey()))) {
      assertThrows(CorruptObjectException.class, () -> read(wrong, FileKey.NONE));
    }
    store.delete(file.name());
    assertThrows(MissingObjectException.class, () -> read(file, FileKey.NONE));
  }

  @Test
  void encryptionHidesKeysAndItems() throws IOException {
    var row = new Row(randomBytes(32), 1, randomBytes(32));
    for (boolean encrypted : List.of(false, true)) {
      var file = write(List.of(row), key(encrypted));
      String stored = HexFormat.of().formatHex(Files.readAllBytes(path(file)));
      assertEquals(!encrypted, stored.contains(row.key().hex()));
      assertEquals(!encrypted, stored.contains(row.item().hex()));
      assertThrows(CorruptObjectException.class, () -> read(file, key(true)));
    }
  }

  @Test
  void rowsMustAscendAndAnUnfinishedFileIsDiscarded() throws IOException {
    try (var writer = new RowFileWriter(store, "r", FileKey.NONE)) {
      writer.add(Bytes.utf8("b"), 1, Bytes.EMPTY);
      for (String key : List.of("a", "b")) {
        assertThrows(
            IllegalArgumentException.class, () -> writer.add(Bytes.utf8(key), 1, Bytes.EMPTY));
      }
    }
    assertEquals(List.of(), store.list(""));
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void manifestDetectsDamageAndRenaming(boolean encrypted) throws IOException {
    var key = key(encrypted);
    var document = write(rows(3, 10), key);
    assertNull(ManifestFiles.find(store, "m", FileRef.class, key));
    assertTrue(ManifestFiles.writeIfAbsent(store, "m", document, key));
    assertFalse(ManifestFiles.writeIfAbsent(store, "m", "other", key));
    assertEquals(document, ManifestFiles.read(store, "m", FileRef.class, key));
    byte[] intact = store.read("m", 10_000);
    assertEquals(!encrypted, new String(intact, UTF_8).contains("firstKey"));
    assertThrows(
        CorruptObjectException.class,
        () -> ManifestFiles.read(store, "m", FileRef.class, key(true)));
    store.put("copy", intact);
    assertThrows(
        CorruptObjectException.class, () -> ManifestFiles.read(store, "copy", FileRef.class, key));
    for (int at = 0; at < intact.length; at++) {
      byte[] flipped = intact.clone();
      flipped[at] ^= 2;
      for (byte[] damaged : List.of(flipped, Arrays.copyOf(intact, at))) {
        Files.write(directory.resolve("archive/m"), damaged);
        assertThrows(
            ObjectStoreException.class, () -> ManifestFiles.read(store, "m", FileRef.class, key));
      }
    }
  }

  private void assertRejected(FileRef file, FileKey key, List<Row> rows, byte[] content)
      throws IOException {
    Files.write(path(file), content);
    try (var reader = new RowFileReader(store, file, key)) {
      var failure =
          assertThrows(
              ObjectStoreException.class,
              () -> {
                for (var row : rows) {
                  assertEquals(row, reader.next());
                }
              });
      assertTrue(failure.getMessage().contains(file.name()), failure.getMessage());
      assertThrows(ObjectStoreException.class, reader::next);
    }
  }

  private static FileKey key(boolean encrypted) {
    return encrypted ? FileKey.of(AesGcm.newKey()) : FileKey.NONE;
  }

  private Path path(FileRef file) {
    return directory.resolve("archive").resolve(file.name());
  }

  private List<Row> rows(int count, int itemBytesMax) {
    var rows = new ArrayList<Row>();
    for (int i = 0; i < count; i++) {
      var item = randomBytes(random.nextInt(itemBytesMax));
      rows.add(new Row(Bytes.utf8("%06d".formatted(i)), random.nextLong(), item));
    }
    return rows;
  }

  private Bytes randomBytes(int length) {
    var bytes = new byte[length + 2];
    random.nextBytes(bytes);
    return Bytes.wrap(bytes, 1, length);
  }

  private FileRef write(List<Row> rows, FileKey key) throws IOException {
    try (var writer = new RowFileWriter(store, "base/chunk", key)) {
      for (var row : rows) {
        writer.add(row);
      }
      return writer.finish();
    }
  }

  private List<Row> read(FileRef file, FileKey key) throws IOException {
    var rows = new ArrayList<Row>();
    try (var reader = new RowFileReader(store, file, key)) {
      for (var row = reader.next(); row != null; row = reader.next()) {
        rows.add(row);
      }
    }
    return rows;
  }
}
