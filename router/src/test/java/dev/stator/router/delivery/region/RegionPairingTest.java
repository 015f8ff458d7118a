package dev.stator.router.delivery.region;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.stator.model.cluster.PropertyChange;
import dev.stator.model.error.RequestException;
import dev.stator.model.global.GlobalTable;
import dev.stator.model.global.Replica;
import dev.stator.model.table.KeyAttribute;
import dev.stator.model.table.KeyType;
import dev.stator.proto.global.GlobalTableCodec;
import dev.stator.router.delivery.region.store.RegionRecord;
import dev.stator.router.delivery.region.store.StoredRegions;
import io.prometheus.client.CollectorRegistry;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;

/** The rules for pairing. No router of these regions connects to the addresses. */
class RegionPairingTest {
  private static final String ADDRESS = "eu.invalid:7400";
  private static final List<KeyAttribute> KEYS = List.of(new KeyAttribute("pk", KeyType.S));

  private final TestRegion us = new TestRegion("us");
  private final TestRegion eu = new TestRegion("eu");

  @Test
  void repeatingAPairingChangesNothing() {
    us.trust(eu.at(ADDRESS));
    var paired = us.image();
    us.trust(eu.at(ADDRESS));
    assertSame(paired, us.image());
  }

  @Test
  void aNameBelongsToOneCluster() {
    us.trust(eu.at(ADDRESS));
    var other = new TestRegion("eu").at(ADDRESS);
    assertRefused("a different cluster named eu", () -> us.trust(other));
    assertRefused("Both clusters are named us", () -> us.trust(new TestRegion("us").at(ADDRESS)));

    assertTrue(us.pairing().remove("eu", /* force= */ false));
    us.trust(other);
    assertEquals(other, StoredRegions.of(us.image()).peers().get("eu"));
  }

  @Test
  void aClusterOrCertificateHasOneName() {
    var known = eu.at(ADDRESS);
    us.trust(known);
    var asia = new TestRegion("asia").at(ADDRESS);
    for (var duplicate :
        List.of(
            new RegionRecord("asia", known.clusterId(), asia.certificate(), asia.addresses()),
            new RegionRecord("asia", asia.clusterId(), known.certificate(), asia.addresses()))) {
      assertRefused("are the same cluster", () -> us.trust(duplicate));
    }
  }

  @Test
  void malformedNamesAndAddressesAreRefused() {
    for (String address : List.of("eu", "eu:0", "eu:65536", "0.0.0.0:1", "[::]:1", "http://eu:1")) {
      assertRefused("is not an address", () -> us.trust(eu.at(address)));
    }
    assertRefused("cannot be paired", () -> new TestRegion("EU/1").at(ADDRESS));
  }

  @Test
  void theNameIsFixedOnlyWhileTheClusterIsPaired() {
    us.trust(eu.at(ADDRESS));
    try (us) {
      var renamed = us.addRouter("asia", new CollectorRegistry()).pairing();
      assertRefused("Restart the router with --region us", () -> renamed.createKey(false));

      assertTrue(renamed.remove("eu", /* force= */ false));
      assertEquals("asia", renamed.createKey(false).name());
    }
  }

  @Test
  void aRegionWithReplicasIsRemovedOnlyByForce() {
    us.trust(eu.at(ADDRESS));
    var table =
        new GlobalTable("id", "000000000000", "Music", 0, KEYS, new TreeMap<>(), new TreeMap<>())
            .with(replica("us"))
            .with(replica("eu"));
    us.apply(
        List.of(
            PropertyChange.put(
                GlobalTable.PROPERTY_PREFIX + "id", GlobalTableCodec.encode(table))));

    assertRefused("still has replicas of Music", () -> us.pairing().remove("eu", false));
    assertTrue(us.pairing().remove("eu", /* force= */ true));
    assertFalse(us.pairing().remove("eu", /* force= */ true));
    assertEquals(Set.of(), StoredRegions.of(us.image()).peers().keySet());
  }

  private static Replica replica(String region) {
    return new Replica(
        region,
        1,
        Replica.Status.ACTIVE,
        Replica.Removal.NONE,
        "",
        "",
        Replica.RemovedCopy.NONE,
        0,
        new TreeMap<>());
  }

  private static void assertRefused(String expected, Executable change) {
    String message = assertThrows(RequestException.class, change).text();
    assertTrue(message.contains(expected), message);
  }
}
