package dev.stator.archive.store;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.concurrent.Callable;
import java.util.concurrent.Executors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What every kind of object store must do. */
abstract class ObjectStoreContract {
  static final byte[] CONTENT = "content".getBytes(UTF_8);

  ObjectStores stores;
  ObjectStore archive;

  /** Returns the settings of an empty archive, whose store also has the bucket "exports". */
  abstract ObjectStoreConfig newConfig() throws IOException;

  @BeforeEach
  void open() throws IOException {
    stores = new ObjectStores(newConfig());
    archive = stores.archive();
  }

  @AfterEach
  void close() {
    stores.close();
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 1000, S3Upload.PART_BYTES, S3Upload.PART_BYTES + 1})
  void objectAppearsWholeAtItsCommit(int size) throws Exception {
    var content = new byte[size];
    new Random(size).nextBytes(content);
    StoredObject stored;
    try (var upload = archive.create("a/object")) {
      upload.stream().write(content, 0, size / 3);
      upload.stream().write(content, size / 3, size - size / 3);
      upload.stream().close();
      assertEquals(List.of(), archive.list(""));
      stored = upload.commit();
    }
    assertArrayEquals(content, archive.read("a/object", size));
    assertEquals(size, archive.stat("a/object").bytes());
    byte[] md5 = MessageDigest.getInstance("MD5").digest(content);
    assertEquals(Base64.getEncoder().encodeToString(md5), stored.md5());
    assertTrue(stored.etag().matches("[0-9a-f]{32}(-2)?"), stored.etag());
  }

  @Test
  void uploadWithoutCommitLeavesTheOldObject() throws IOException {
    archive.put("object", CONTENT);
    try (var upload = archive.create("object")) {
      upload.stream().write(new byte[S3Upload.PART_BYTES + 1]);
    }
    assertArrayEquals(CONTENT, archive.read("object", 100));
    assertEquals(List.of("object"), names(archive.list("")));
    archive.put("object", new byte[] {1});
    assertArrayEquals(new byte[] {1}, archive.read("object", 100));
  }

  @Test
  void exactlyOneConcurrentPutIfAbsentWins() throws Exception {
    var writers = new ArrayList<Callable<Boolean>>();
    for (int i = 0; i < 4; i++) {
      var content = new byte[] {(byte) i};
      writers.add(() -> archive.putIfAbsent("a/b/once", content));
    }
    var won = new ArrayList<Boolean>();
    try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
      for (var result : threads.invokeAll(writers)) {
        won.add(result.get());
      }
    }
    assertEquals(1, Collections.frequency(won, true));
    assertArrayEquals(new byte[] {(byte) won.indexOf(true)}, archive.read("a/b/once", 1));
  }

  @Test
  void missingObjectIsNamed() throws IOException {
    archive.put("a/present", CONTENT);
    for (String name : List.of("a/absent", "a/pres", "a/present/below")) {
      var missing = assertThrows(MissingObjectException.class, () -> archive.get(name));
      assertTrue(missing.getMessage().contains(name), missing.getMessage());
      assertNull(archive.stat(name));
      archive.delete(name);
    }
    assertNull(archive.stat("a"));
    assertCode(ObjectStoreException.TOO_LARGE, () -> archive.read("a/present", 3));
  }

  @Test
  void listingIsOrderedAndContinuesAfterAnyName() throws IOException {
    var all = List.of("a/1", "a/2/x", "a/2/y", "a/3 +%41&=?#", "ab", "b/1");
    for (String name : all.reversed()) {
      archive.put(name, name.getBytes(UTF_8));
    }
    assertEquals(all, names(archive.list("")));
    assertEquals(all.subList(0, 5), names(archive.list("a")));
    assertEquals(all.subList(0, 4), names(archive.list("a/")));
    assertEquals(List.of(), archive.list("c/d/"));
    for (int i = 0; i < all.size(); i++) {
      assertEquals(all.get(i), new String(archive.read(all.get(i), 100), UTF_8));
      assertEquals(
          all.subList(i + 1, Math.min(all.size(), i + 3)), names(archive.list("", all.get(i), 2)));
    }
    assertEquals(List.of("a", "b"), archive.listDirectories(""));
    assertEquals(List.of("2"), archive.listDirectories("a/"));
    archive.deleteAll("a/");
    assertEquals(List.of("ab", "b/1"), names(archive.list("")));
  }

  @Test
  void aBatchDeletesExactlyItsObjects() throws IOException {
    for (String name : List.of("a/1", "a/10", "a/2/x", "a/3 +%41&<", "b")) {
      archive.put(name, CONTENT);
    }
    archive.deleteBatch(List.of());
    archive.deleteBatch(List.of("a/1", "a/2/x", "a/3 +%41&<", "absent"));
    assertEquals(List.of("a/10", "b"), names(archive.list("")));
  }

  @Test
  void namesThatCouldLeaveTheStoreAreRejected() {
    for (String name :
        List.of(
            "../x",
            "a/../../x",
            "a/./b",
            "/x",
            "a//b",
            "a\\b",
            "a\0b",
            "a\nb",
            "\ud800",
            ".stator-uploads/x",
            "x".repeat(256))) {
      assertCode(ObjectStoreException.INVALID_NAME, () -> archive.put(name, CONTENT));
      assertCode(ObjectStoreException.INVALID_NAME, () -> archive.get(name));
      assertCode(ObjectStoreException.INVALID_NAME, () -> archive.list(name));
      assertCode(ObjectStoreException.INVALID_NAME, () -> archive.delete(name));
      assertCode(ObjectStoreException.INVALID_NAME, () -> archive.deleteBatch(List.of("a", name)));
    }
    for (String bucket :
        List.of("", ".", "..", "../archive", "a/b", "/a", "a b", "arn:aws:s3:::a")) {
      assertCode(ObjectStoreException.INVALID_NAME, () -> stores.bucket(bucket));
    }
  }

  @Test
  void bucketIsSeparateFromTheArchive() throws IOException {
    archive.put("private", CONTENT);
    var bucket = stores.bucket("exports");
    bucket.put("public", CONTENT, new PutOptions("", ""));
    assertEquals(List.of("public"), names(bucket.list("")));
    assertEquals(List.of("private"), names(archive.list("")));
    var absent = stores.bucket("absent");
    assertCode(ObjectStoreException.NO_SUCH_BUCKET, () -> absent.list(""));
    assertCode(ObjectStoreException.NO_SUCH_BUCKET, () -> absent.get("object"));
  }

  @Test
  void markerDetectsAnotherStore() throws IOException {
    String id = stores.storeId();
    try (var same = new ObjectStores(stores.config());
        var other = new ObjectStores(newConfig())) {
      same.requireStoreId(id);
      assertEquals(id, same.storeId());
      assertThrows(IOException.class, () -> other.requireStoreId(id));
      assertNotEquals(id, other.storeId());
      assertCode(ObjectStoreException.NOT_SHARED, () -> other.requireStoreId(id));
    }
  }

  static List<String> names(List<ListedObject> objects) {
    return objects.stream().map(ListedObject::name).toList();
  }

  static String assertCode(String code, Executable action) {
    var failure = assertThrows(ObjectStoreException.class, action);
    assertEquals(code, failure.code(), failure.getMessage());
    return failure.getMessage();
  }
}
