package dev.stator.storage.vector.index;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.stator.storage.encryption.EncryptingCodec;
import dev.stator.storage.fixture.TestKeys;
import dev.stator.testing.Seeds;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import org.apache.lucene.store.IOContext;
import org.apache.lucene.store.IndexInput;
import org.apache.lucene.store.NIOFSDirectory;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The cache has one page, so most reads of a vector file bypass it. */
class EncryptedDirectoryTest {
  private static final int TABLE_ID = 7;

  private final Random random = new Random(Seeds.get());

  @TempDir Path root;

  private EncryptedDirectory directory(int dimensions) throws IOException {
    var codec = new EncryptingCodec(new TestKeys(TABLE_ID));
    var keys = new FileKeys(codec, TABLE_ID, 1, new BlockCache(0));
    return new EncryptedDirectory(new NIOFSDirectory(root), root, keys, dimensions);
  }

  private byte[] write(EncryptedDirectory directory, String name, int length) throws IOException {
    var content = new byte[length];
    random.nextBytes(content);
    try (var output = directory.createOutput(name, IOContext.DEFAULT)) {
      output.writeBytes(content, length);
    }
    return content;
  }

  private static void assertReads(byte[] content, IndexInput input, int from, int to)
      throws IOException {
    var read = new byte[to - from];
    input.seek(from);
    input.readBytes(read, 0, read.length);
    assertArrayEquals(Arrays.copyOfRange(content, from, to), read);
  }

  @ParameterizedTest
  @CsvSource({"tim, 8", "vec, 3", "vec, 768", "vec, 1025", "vec, 1536"})
  void filesOfAnyLengthAreReadAsWritten(String extension, int dimensions) throws IOException {
    int boundary = (int) BlockLayout.of("." + extension, dimensions).plainStart(2);
    try (var directory = directory(dimensions)) {
      for (int length : List.of(0, 1, 128, 129, boundary - 1, boundary, boundary + 1, 20_000)) {
        String name = length + "." + extension;
        byte[] content = write(directory, name, length);
        assertEquals(length, directory.fileLength(name));
        try (var input = directory.openInput(name, IOContext.DEFAULT)) {
          assertReads(content, input, 0, length);
          assertThrows(IOException.class, input::readByte);

          int from = random.nextInt(length + 1);
          var expected = new float[(length - from) / Float.BYTES];
          var bytes = ByteBuffer.wrap(content, from, length - from);
          bytes.order(ByteOrder.LITTLE_ENDIAN).asFloatBuffer().get(expected);
          var floats = new float[expected.length];
          input.slice("rest", from, length - from).readFloats(floats, 0, floats.length);
          assertArrayEquals(expected, floats);
        }
      }
    }
  }

  @Test
  void aCloneDoesNotOverwriteTheBufferOfItsOriginal() throws IOException {
    try (var directory = directory(128)) {
      byte[] content = write(directory, "a.vec", 20_000);
      try (var input = directory.openInput("a.vec", IOContext.DEFAULT)) {
        for (int at = 0; at < 18_000; at += 1_000) {
          assertReads(content, input, at, at + 8);
          var clone = input.clone();
          assertReads(content, clone, at + 1_000, at + 1_008);
          assertReads(content, input, at, at + 8);
          clone = input.clone();
          assertReads(content, input, at + 1_000, at + 1_008);
          assertReads(content, clone, at, at + 8);
        }
      }
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"a.vec", "a.vex"})
  void aChangedOrMovedBlockIsNeverReturned(String name) throws IOException {
    var layout = BlockLayout.of(name, 128);
    try (var directory = directory(128)) {
      byte[] content = write(directory, name, 80_000);
      byte[] stored = Files.readAllBytes(root.resolve(name));
      stored[(int) layout.storedStart(9)] ^= 1;
      int start = (int) layout.storedStart(17);
      int next = (int) layout.storedStart(18);
      System.arraycopy(stored, start, stored, next, next - start);
      Files.write(root.resolve(name), stored);

      try (var input = directory.openInput(name, IOContext.DEFAULT)) {
        assertReads(content, input, 0, 8);
        for (int block : List.of(9, 9, 18, 18)) {
          assertReads(content, input, 79_000, 79_008);
          input.seek(layout.plainStart(block));
          assertThrows(IOException.class, input::readByte);
          assertThrows(IOException.class, input::readByte);
        }
      }
    }
  }

  @ParameterizedTest
  @CsvSource({"3, 1", "100, 1", "128, 1", "768, 1", "1536, 2", "4096, 4"})
  void aVectorTakesAsFewBlocksAsPossible(int dimensions, int blocks) {
    var layout = BlockLayout.of("a.vec", dimensions);
    long vectorBytes = (long) dimensions * Float.BYTES;
    for (int ordinal = 0; ordinal < 100; ordinal++) {
      long start = BlockLayout.FIRST_VECTOR_OFFSET + ordinal * vectorBytes;
      assertEquals(blocks, layout.blockAt(start + vectorBytes - 1) - layout.blockAt(start) + 1);
    }
  }
}
