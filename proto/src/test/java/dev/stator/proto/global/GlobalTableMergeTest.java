package dev.stator.proto.global;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.stator.model.global.GlobalTable;
import dev.stator.model.global.Replica;
import dev.stator.model.global.Setting;
import dev.stator.model.table.KeyAttribute;
import dev.stator.model.table.KeyType;
import dev.stator.testing.Seeds;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** Tests that the copies of a global table's record converge, also through their codec. */
class GlobalTableMergeTest {
  private static final List<String> REGIONS = List.of("a", "b", "c");
  private static final List<String> KEYS =
      List.of("class", "index/i", "index/i/read", "index/i-2", "index/i-2/read");
  private static final GlobalTable START =
      new GlobalTable(
              "id",
              "000000000000",
              "orders",
              1,
              List.of(new KeyAttribute("p", KeyType.S)),
              new TreeMap<>(),
              new TreeMap<>())
          .with(Replica.of("a", 1, Replica.Status.ACTIVE, ""))
          .with(Replica.of("b", 1, Replica.Status.CREATING, ""));

  private final Random random = new Random(Seeds.get());

  /**
   * Release 0.4.0 keeps the greater of two stored texts, and regions confirm only equal records.
   */
  @Test
  void failuresAndRemovedCopiesMergeAsInEarlierReleases() {
    var texts =
        List.of(
            "",
            "A failure",
            "Removed while it was being created.",
            "Removed with a complete copy.",
            "The failure");
    for (int i = 0; i < texts.size(); i++) {
      for (int j = 0; j < texts.size(); j++) {
        assertEquals(
            leavingWith(texts.get(Math.max(i, j))),
            leavingWith(texts.get(i)).merge(leavingWith(texts.get(j))));
      }
    }
    assertEquals(
        List.of(false, true, true, false, true),
        texts.stream().map(text -> leavingWith(text).replicas().get("b").isIncomplete()).toList());
  }

  private static GlobalTable leavingWith(String failure) {
    return GlobalTableCodec.decode(
        """
        {"id":"id","account":"1","name":"orders","created":1,"keys":[{"name":"p","type":"S"}],"settings":{},
         "replicas":[{"region":"b","incarnation":1,"status":"DELETING","removal":"BY_PEER","failure":"%s","applied":0,"overrides":{}}]}
        """
            .formatted(failure));
  }

  @Test
  void mergesCommuteAndConvergeInAnyOrder() {
    for (int history = 0; history < 200; history++) {
      var versions = randomHistory();
      var one = pick(versions);
      var two = pick(versions);
      var three = pick(versions);
      assertEquals(one, one.merge(one));
      assertEquals(one.merge(two), two.merge(one));
      assertEquals(one.merge(two).merge(three), one.merge(two.merge(three)));
      assertEquals(one, GlobalTableCodec.decode(GlobalTableCodec.encode(one)));

      var expected = versions.stream().reduce(GlobalTable::merge);
      Collections.shuffle(versions, random);
      assertEquals(expected, versions.stream().reduce(GlobalTable::merge));
    }
  }

  @Test
  void aSharedValueReplacesOnlyOlderOverrides() {
    var overridden = START.withOverride("b", "class", new Setting("override", 5, "a"));

    assertEquals(
        Map.of("class", "override"),
        overridden.withSetting("class", new Setting("shared", 4, "a")).settingsOf("b"));
    assertEquals(
        Map.of("class", "shared"),
        overridden.withSetting("class", new Setting("shared", 6, "a")).settingsOf("b"));
  }

  @Test
  void aDeletedIndexTakesOnlyItsOwnSettingsWithIt() {
    var global =
        START
            .withSetting("index/i/read", new Setting("1", 1, "a"))
            .withSetting("index/i-2/read", new Setting("2", 1, "a"))
            .withSetting("index/i", new Setting("", 2, "a"));

    assertEquals(Map.of("index/i", "", "index/i-2/read", "2"), global.settingsOf("a"));
  }

  @Test
  void anOldCopyNeitherRestoresARemovedReplicaNorRemovesItsSuccessor() {
    var removed = START.with("b", replica -> replica.advancedTo(Replica.Status.REMOVED));
    var added = removed.with(Replica.of("b", 2, Replica.Status.CREATING, ""));

    assertEquals(Map.of("a", 1L), removed.merge(START).replicaSet());
    assertEquals(Map.of("a", 1L, "b", 2L), added.merge(removed).replicaSet());
  }

  /** Returns every version that three regions with skewed clocks have held. */
  private List<GlobalTable> randomHistory() {
    var copies = new ArrayList<>(List.of(START, START, START));
    var versions = new ArrayList<GlobalTable>();
    for (int step = 0; step < 30; step++) {
      int region = random.nextInt(copies.size());
      var before = copies.get(region);
      copies.set(
          region,
          random.nextInt(5) == 0
              ? before.merge(pick(copies))
              : change(before, REGIONS.get(region)));
      versions.add(copies.get(region));
    }
    return versions;
  }

  private GlobalTable change(GlobalTable global, String region) {
    var setting =
        new Setting("v" + random.nextInt(3), global.nextClock(random.nextInt(10)), region);
    var replica = pick(List.copyOf(global.replicas().values()));
    return switch (random.nextInt(9)) {
      case 0, 1 -> global.withSetting(pick(KEYS), setting);
      case 2 -> global.withOverride(replica.region(), pick(KEYS), setting);
      case 3 -> global.with(replica.advancedTo(pick(List.of(Replica.Status.values()))));
      case 4 -> global.with(replica.leaving(pick(List.of(Replica.Removal.values()))));
      case 5 -> global.with(replica.failed(setting.value()));
      case 6 -> global.with(replica.applied(global.clockOf(replica)));
      case 7 -> global.with(replica.confirmedComplete());
      default ->
          global.with(
              Replica.of(
                  pick(REGIONS), replica.incarnation() + 1, Replica.Status.CREATING, region));
    };
  }

  private <T> T pick(List<T> values) {
    return values.get(random.nextInt(values.size()));
  }
}
