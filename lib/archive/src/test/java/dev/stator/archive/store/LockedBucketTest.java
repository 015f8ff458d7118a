package dev.stator.archive.store;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.stator.testing.Checkout;
import dev.stator.testing.SeaweedFs;
import dev.stator.testing.Soak;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The archive in a versioned bucket with Object Lock in compliance mode. */
@Soak
class LockedBucketTest extends ObjectStoreContract {
  @TempDir static Path temporary;
  private static SeaweedFs server;

  @BeforeAll
  static void startServer() throws IOException {
    server = SeaweedFs.start(temporary, "exports");
    server.createLockedBucket("backups");
  }

  @AfterAll
  static void stopServer() {
    if (server != null) {
      server.close();
    }
  }

  @Override
  ObjectStoreConfig newConfig() {
    return new ObjectStoreConfig(
        "s3://backups/" + UUID.randomUUID(),
        server.endpoint(),
        "us-east-1",
        server.credentialsFile().toString(),
        "",
        true,
        List.of("*"));
  }

  @Test
  void objectsAreFoundAfterDeletedOnesAndBesideLongerNames() throws IOException {
    for (int i = 0; i < 5; i++) {
      archive.put("d/" + i, CONTENT);
    }
    archive.deleteAll("d/");
    assertTrue(archive.putIfAbsent("d/4", CONTENT));
    assertEquals(List.of("d/4"), names(archive.list("d/", "", 1)));
    archive.put("d/4.json", CONTENT);
    assertTrue(archive.exists("d/4"));
    assertFalse(archive.exists("d/3"));
  }

  @Test
  void aListingIsCompleteOrTheDefectIsDetected() throws IOException {
    for (int i = 0; i < ObjectStore.PAGE_SIZE + 5; i++) {
      archive.delete("d/" + i); // leaves a delete marker
    }
    archive.put("d/last", CONTENT);
    assertEquals(!archive.list("d/").isEmpty(), stores.hasCompleteListings());
    assertTrue(archive.exists("d/last"));
  }

  @Test
  void theManualsLifecycleRuleIsAccepted() throws IOException {
    String page = Files.readString(Checkout.ROOT.resolve("docs/operate/backup/object-store.md"));
    int start = page.indexOf("{\"Rules\"");
    server.s3api(
        "put-bucket-lifecycle-configuration",
        "--bucket=backups",
        "--lifecycle-configuration=" + page.substring(start, page.indexOf("```", start)));
    assertTrue(
        server
            .s3api("get-bucket-lifecycle-configuration", "--bucket=backups")
            .contains("NoncurrentDays"));
  }
}
