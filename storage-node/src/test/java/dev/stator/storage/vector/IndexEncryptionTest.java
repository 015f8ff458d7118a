package dev.stator.storage.vector;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.stator.proto.item.StorageCall;
import dev.stator.proto.item.StorageReply;
import dev.stator.proto.log.LogCommand;
import dev.stator.storage.encryption.EncryptingCodec;
import dev.stator.storage.fixture.Commands;
import dev.stator.storage.fixture.TestKeys;
import dev.stator.storage.fixture.TestReplica;
import dev.stator.storage.store.KeyUse;
import dev.stator.testing.Await;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;

/** The files of an index are encrypted, and follow changes of the table's key. */
@NullMarked
class IndexEncryptionTest extends SmallIndexFixture {
  @Test
  void filesAreEncryptedAndFollowRotationAndRevocation() throws IOException {
    var keys = new TestKeys(VectorNode.TABLE_ID);
    int firstKey = Objects.requireNonNull(keys.tableKey(VectorNode.TABLE_ID)).id();
    try (var node = node(new EncryptingCodec(keys), 64 << 20)) {
      var replica = filled(node);
      var index = VectorNode.index(replica);
      Objects.requireNonNull(index.files()).commit();
      for (var file : files(index.path())) {
        String content = new String(content(file), StandardCharsets.ISO_8859_1);
        assertFalse(content.contains(SECRET) || content.contains("Lucene"), file.toString());
      }

      int secondKey = keys.rotate(VectorNode.TABLE_ID);
      Await.until(
          "the files have the new key",
          () -> {
            index.maintain();
            return files(index.path()).stream().allMatch(file -> keyId(file) == secondKey);
          });
      write(node, replica, 0, ITEMS); // so that the store no longer needs the first key
      keys.withhold(firstKey);
      assertComplete(node, replica);
      Objects.requireNonNull(index.files()).commit();

      keys.withhold(secondKey);
      Await.until(
          "the files are closed",
          () -> {
            index.maintain();
            return index.files() == null;
          });
      var search = node.request(replica, vectors.next(), 1, null);
      assertInstanceOf(
          StorageReply.Unavailable.class,
          node.call(replica, new StorageCall.SearchVectors(TestReplica.ID, search)));
      keys.restore(secondKey);
      assertComplete(node, replica);
      assertEquals(2 * ITEMS, node.resources.written.sum());
      assertEquals(0, node.resources.rebuilds.sum());
    }
  }

  private static Set<Integer> neededKeys(TestReplica replica, int currentKey) {
    return VectorNode.feature(replica).keyUses(use -> use.keyId() != currentKey).stream()
        .map(KeyUse::keyId)
        .collect(Collectors.toSet());
  }

  @Test
  void aClosedIndexFollowsRotationsAndARevokedOneIsDeletedWithItsTable() throws IOException {
    var keys = new TestKeys(VectorNode.TABLE_ID);
    try (var node = node(new EncryptingCodec(keys), 64 << 20)) {
      var replica = filled(node);
      var index = VectorNode.index(replica);
      Await.until(
          "the files are closed",
          () -> {
            index.evict();
            return index.files() == null;
          });
      int secondKey = keys.rotate(VectorNode.TABLE_ID);
      Await.until(
          "only the new key is needed",
          () -> {
            index.maintain();
            return neededKeys(replica, secondKey).equals(Set.of(secondKey));
          });
      assertTrue(files(index.path()).stream().allMatch(file -> keyId(file) == secondKey));

      int thirdKey = secondKey + 1;
      keys.withhold(thirdKey);
      keys.rotate(VectorNode.TABLE_ID);
      assertEquals(Set.of(secondKey), neededKeys(replica, thirdKey));
      replica.apply(Commands.command(new LogCommand.DropTable(VectorNode.TABLE_ID)));
      Await.until("the files are deleted", () -> !Files.exists(index.path()));
      assertEquals(Set.of(), neededKeys(replica, thirdKey));
    }
  }

  /** Reads the key ID of the envelope in a file's header. */
  private static int keyId(Path file) {
    return ByteBuffer.wrap(Arrays.copyOf(content(file), 7)).getInt(3);
  }

  /** Returns nothing for a file that a merge has just deleted. */
  private static byte[] content(Path file) {
    try {
      return Files.readAllBytes(file);
    } catch (NoSuchFileException merged) {
      return new byte[0];
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
