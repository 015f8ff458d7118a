package dev.stator.deploy.damage;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.stator.testing.FileDamage;
import dev.stator.testing.Seeds;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;

/**
 * Tracks which kinds of damage each kind of file still needs. Kinds are added as they are found.
 */
final class DamageMatrix {
  private final Random random = new Random(Seeds.get());
  private final int damagesPerKind;
  private final Map<String, List<FileDamage>> pending = new TreeMap<>();

  DamageMatrix(int damagesPerKind) {
    this.damagesPerKind = damagesPerKind;
  }

  /** Damages at most one file of each unit. Returns whether these files have more cases. */
  boolean damageNext(List<StoredFile> files) throws IOException {
    files.forEach(file -> pending.computeIfAbsent(file.kind(), _ -> chooseDamages()));
    var candidates = new ArrayList<>(files);
    Collections.shuffle(candidates, random);
    var damagedUnits = new HashSet<String>();
    for (var file : candidates) {
      var damages = pending.get(file.kind());
      if (!damages.isEmpty() && damagedUnits.add(file.unit())) {
        var damage = damages.removeLast();
        System.out.println("damage: " + damage + " " + file.kind() + " at " + file.path());
        damage.apply(file.path(), random);
      }
    }
    return files.stream().anyMatch(file -> !pending.get(file.kind()).isEmpty());
  }

  /** Fails unless these kinds, which not every directory has, were found and damaged. */
  void assertCovered(String... kinds) {
    for (String kind : kinds) {
      assertEquals(List.of(), pending.get(kind), kind);
    }
  }

  private List<FileDamage> chooseDamages() {
    var all = new ArrayList<>(List.of(FileDamage.values()));
    all.removeIf(damage -> !damage.name().matches(System.getProperty("stator.test.damage", ".*")));
    Collections.shuffle(all, random);
    return all.subList(0, Math.min(damagesPerKind, all.size()));
  }
}
