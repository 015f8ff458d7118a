package dev.stator.archive.store;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrowsExactly;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;

class DirectoryStoreTest extends ObjectStoreContract {
  @TempDir Path temporary;

  @Override
  ObjectStoreConfig newConfig() {
    return ObjectStoreConfig.directory(temporary.resolve(UUID.randomUUID().toString()));
  }

  private Path path(String name) {
    return Path.of(stores.config().location(), name);
  }

  @Test
  void symbolicLinksAreNeverFollowed() throws IOException {
    archive.put("secret", CONTENT);
    Files.createDirectories(path("buckets/b"));
    Files.createSymbolicLink(path("buckets/b/file"), path("archive/secret"));
    Files.createSymbolicLink(path("buckets/b/directory"), path("archive"));
    Files.createSymbolicLink(path("buckets/linked"), path("archive"));
    var bucket = stores.bucket("b");
    var linked = stores.bucket("linked");
    List<Executable> attempts =
        List.of(
            () -> bucket.get("file"),
            () -> bucket.put("file", new byte[1]),
            () -> bucket.get("directory/secret"),
            () -> bucket.put("directory/secret", new byte[1]),
            () -> bucket.delete("directory/secret"),
            () -> bucket.list(""),
            () -> bucket.list("directory/"),
            () -> linked.get("secret"),
            () -> linked.put("other", new byte[1]),
            () -> linked.list(""));
    attempts.forEach(attempt -> assertCode(ObjectStoreException.ACCESS_DENIED, attempt));
    assertEquals(List.of("secret"), names(archive.list("")));
    assertArrayEquals(CONTENT, archive.read("secret", 100));
  }

  @Test
  void bucketNamedArchiveIsAnOrdinaryBucket() throws IOException {
    archive.put("secret", CONTENT);
    Files.createDirectories(path("buckets/archive"));
    Files.write(path("buckets/archive/copied.csv"), CONTENT);
    assertEquals(List.of("copied.csv"), names(stores.bucket("archive").list("")));
  }

  @Test
  void listingUsesByteOrderAcrossDirectories() throws IOException {
    var all = List.of("a-b", "a.b/c", "a/b", "a0");
    for (String name : all) {
      archive.put(name, CONTENT);
    }
    assertEquals(all, names(archive.list("")));
    assertEquals(all.subList(2, 4), names(archive.list("", "a.b/c", 5)));
  }

  @Test
  void listingHasSeveralPages() throws IOException {
    Files.createDirectories(path("archive/many"));
    for (int i = 0; i <= ObjectStore.PAGE_SIZE; i++) {
      Files.createFile(path("archive/many/" + i));
    }
    assertEquals(ObjectStore.PAGE_SIZE + 1, Set.copyOf(archive.list("many/")).size());
  }

  @Test
  void visitingAllPagesReadsTheDirectoryOnce() throws IOException {
    Files.createDirectories(path("archive/many"));
    for (int i = 0; i <= ObjectStore.PAGE_SIZE; i++) {
      Files.createFile(path("archive/many/" + i));
    }
    var visited = new ArrayList<String>();

    archive.forEach(
        "many/",
        object -> {
          if (visited.isEmpty()) {
            Files.createFile(path("archive/many/later"));
          }
          visited.add(object.name());
        });

    assertEquals("many/999", visited.getLast());
  }

  @Test
  void unmountedDirectoryIsUnavailableAndStaysUntouched() throws IOException {
    String id = stores.storeId();
    var bucket = stores.bucket("b");
    archive.put("a/object", CONTENT);
    bucket.put("object", CONTENT);
    try (var open = archive.create("a/open");
        var restartedNode = new ObjectStores(stores.config())) {
      var unmounted = Files.move(path(""), temporary.resolve("unmounted"));

      List<Executable> attempts =
          List.of(
              stores::storeId,
              () -> stores.requireStoreId(id),
              () -> restartedNode.requireStoreId(id),
              () -> archive.get("a/object"),
              () -> archive.exists("a/object"),
              () -> archive.list("a/"),
              () -> archive.listDirectories(""),
              () -> archive.delete("a/object"),
              () -> archive.put("a/new", CONTENT),
              open::commit,
              () -> bucket.get("object"),
              () -> bucket.put("new", CONTENT));
      for (var attempt : attempts) {
        String message = assertThrowsExactly(IOException.class, attempt).getMessage();
        assertTrue(message.contains(path("archive/store-id").toString()), message);
      }

      assertFalse(Files.exists(path("")));
      Files.move(unmounted, path(""));
      restartedNode.requireStoreId(id);
    }
    assertEquals(id, stores.storeId());
    assertArrayEquals(CONTENT, archive.read("a/object", 100));
  }

  @Test
  void directoryThatNeverAppearsIsNotShared() {
    var now = new AtomicReference<>(Instant.EPOCH);
    try (var node = new ObjectStores(newConfig(), now::get)) {
      assertThrowsExactly(IOException.class, () -> node.requireStoreId("id"));
      now.set(Instant.EPOCH.plus(MountCheck.FIRST_MOUNT_TIMEOUT));
      assertCode(ObjectStoreException.NOT_SHARED, () -> node.requireStoreId("id"));
    }
  }

  @Test
  void largeDirectoryIsListedInBatches() throws IOException {
    var all = List.of("a", "b-1-1", "b-1/1", "b-2", "b/1", "b/2", "b/3", "b0", "c/1");
    for (String name : all) {
      archive.put(name, CONTENT);
    }
    var tree = new DirectoryTree(path(""), new MountCheck(path(""), InstantSource.system()));
    var listing = new DirectoryListing(tree, "archive/", "", 2);

    for (int i = 0; i <= all.size(); i++) {
      var visited = new ArrayList<ListedObject>();
      listing.walk("", i == 0 ? "" : all.get(i - 1), visited::add);
      assertEquals(all.subList(i, all.size()), names(visited));
    }
    assertEquals(List.of("a", "b"), List.copyOf(listing.entries("", "", "").keySet()));
  }

  /** Reading the attributes of a symbolic link fails the listing. */
  @Test
  void aListingReadsOnlyTheAttributesOfItsPage() throws IOException {
    for (String name : List.of("d/2", "d/3")) {
      archive.put(name, CONTENT);
    }
    for (String name : List.of("d/1", "d/4")) {
      Files.createSymbolicLink(path("archive/" + name), path("archive/d/2"));
    }

    assertEquals(List.of("d/2"), names(archive.list("d/", "d/10", 1)));
    assertCode(ObjectStoreException.ACCESS_DENIED, () -> archive.list("d/", "d/10", 3));
  }

  @Test
  void objectCannotAlsoBeADirectory() throws IOException {
    archive.put("a/b", CONTENT);
    assertCode(ObjectStoreException.INVALID_NAME, () -> archive.put("a", CONTENT));
    assertCode(ObjectStoreException.INVALID_NAME, () -> archive.put("a/b/c", CONTENT));
    archive.delete("a/b");
    archive.put("a", CONTENT);
  }

  @Test
  void abandonedUploadsAreDeleted() throws IOException {
    archive.put("first", CONTENT);
    var old = Files.write(path("archive/.stator-uploads/old"), CONTENT);
    var recent = Files.write(path("archive/.stator-uploads/recent"), CONTENT);
    Files.setLastModifiedTime(old, FileTime.from(Instant.now().minus(Duration.ofDays(2))));
    archive.put("second", CONTENT);
    try (var files = Files.list(path("archive/.stator-uploads"))) {
      assertEquals(List.of(recent), files.toList());
    }
  }

  @Test
  void aProcessWhoseClockIsAheadKeepsOtherUploads() throws IOException {
    var uploads = Files.createDirectories(path("archive/.stator-uploads"));
    var storeTime = FileTime.from(Instant.now().minus(Duration.ofDays(365)));
    var other =
        Files.setLastModifiedTime(Files.write(uploads.resolve("other"), CONTENT), storeTime);
    var own = Files.setLastModifiedTime(Files.write(uploads.resolve("own"), CONTENT), storeTime);
    DirectoryUpload.deleteAbandoned(uploads, own);
    assertTrue(Files.exists(other));
  }

  @Test
  void onlyListedBucketsAreAllowed() throws IOException {
    var config =
        new ObjectStoreConfig(
            temporary.toString(), "", "r", "environment", "", true, List.of("a.b", "team-*"));
    try (var limited = new ObjectStores(config)) {
      limited.bucket("a.b");
      limited.bucket("team-1");
      assertCode(ObjectStoreException.ACCESS_DENIED, () -> limited.bucket("a-b"));
      assertCode(ObjectStoreException.ACCESS_DENIED, () -> limited.bucket("my-team-1"));
    }
  }

  @Test
  void withoutAStoreTheErrorNamesTheSetting() {
    try (var none = new ObjectStores(ObjectStoreConfig.NONE)) {
      assertTrue(
          assertCode(ObjectStoreException.NOT_CONFIGURED, none::archive)
              .contains("--object-store"));
      assertCode(ObjectStoreException.NOT_CONFIGURED, () -> none.bucket("b"));
    }
  }
}
