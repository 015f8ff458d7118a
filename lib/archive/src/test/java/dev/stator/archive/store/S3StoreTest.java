package dev.stator.archive.store;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.stator.testing.SeaweedFs;
import dev.stator.testing.Slow;
import dev.stator.testing.Soak;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Slow
class S3StoreTest extends ObjectStoreContract {
  @TempDir static Path temporary;
  private static SeaweedFs server;

  @BeforeAll
  static void startServer() throws IOException {
    server = SeaweedFs.start(temporary, "backups", "exports");
  }

  @AfterAll
  static void stopServer() {
    if (server != null) {
      server.close();
    }
  }

  @Override
  ObjectStoreConfig newConfig() {
    return config(server.credentialsFile());
  }

  private static ObjectStoreConfig config(Path credentials) {
    return new ObjectStoreConfig(
        "s3://backups/" + UUID.randomUUID(),
        server.endpoint(),
        "us-east-1",
        credentials.toString(),
        "",
        true,
        List.of("*"));
  }

  @Test
  void usersCannotNameTheArchivesBucketOrAnAlias() {
    for (String bucket : List.of("backups", "BACKUPS", "backups-abc-s3alias")) {
      assertCode(ObjectStoreException.ACCESS_DENIED, () -> stores.bucket(bucket));
    }
  }

  @Test
  void credentialsFileCanBeCorrectedWithoutARestart() throws IOException {
    var file = temporary.resolve("rotated");
    try (var rotated = new ObjectStores(config(file))) {
      var store = rotated.archive();
      assertCode(ObjectStoreException.NOT_CONFIGURED, () -> store.put("a", CONTENT));
      String variables =
          "export AWS_ACCESS_KEY_ID="
              + SeaweedFs.ACCESS_KEY
              + "\r\nAWS_SECRET_ACCESS_KEY=\"%s\"\r\n";
      Files.writeString(file, variables.formatted("wrong-secret"));
      String message =
          assertCode(ObjectStoreException.ACCESS_DENIED, () -> store.put("a", CONTENT));
      assertFalse(message.contains("wrong-secret"), message);
      Files.writeString(file, variables.formatted(SeaweedFs.SECRET_KEY));
      store.put("a", CONTENT);
    }
  }

  @Test
  void aBucketWithoutVersioningHasCompleteListings() throws IOException {
    assertTrue(stores.hasCompleteListings());
  }

  @Test
  void serverSideEncryptionIsTransparent() throws IOException {
    archive.put("encrypted", CONTENT, new PutOptions("AES256", ""));
    assertArrayEquals(CONTENT, archive.read("encrypted", 100));
  }

  @Test
  @Soak
  void outageIsTransientAndLosesNothing() throws IOException {
    for (int i = 0; i <= ObjectStore.PAGE_SIZE; i++) {
      archive.put("many/" + i, CONTENT);
    }
    server.stop();
    var failure = assertThrows(IOException.class, () -> archive.get("many/0"));
    server.restart();
    assertFalse(failure instanceof ObjectStoreException, failure.toString());
    assertArrayEquals(CONTENT, archive.read("many/0", 100));
    assertEquals(ObjectStore.PAGE_SIZE + 1, Set.copyOf(archive.list("many/")).size());
  }
}
