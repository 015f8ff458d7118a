package dev.stator.router.security.auth;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.stator.model.error.RequestException;
import dev.stator.model.fault.NamespaceAccounts;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

class NamespaceEvictionTest {
  private static final String OWN = "000000000000";

  /** The accounts that have their tables. */
  private final Set<String> filled = new HashSet<>(Set.of(OWN));

  private int tablesEach = 20;
  private boolean clearFails;
  private long nanos;
  private final Namespaces namespaces =
      new Namespaces(OWN, Tables::new, () -> filled.size() * tablesEach, () -> nanos);

  private final class Tables implements Namespace.Contents {
    private final String account;

    Tables(String account) {
      this.account = account;
    }

    @Override
    public void restore() {
      filled.add(account);
    }

    @Override
    public void clear() {
      filled.remove(account);
      if (clearFails) {
        throw RequestException.validation("A table is in use.");
      }
    }
  }

  @Test
  void runsWithNewKeysNeverFillTheServer() {
    use(NamespaceAccounts.DEFAULT_KEY);
    for (int run = 0; run < 500; run++) {
      for (int thread = 0; thread < 4; thread++) {
        use("junit" + run + "t" + thread);
      }
      use("regular");
      pass(Duration.ofMinutes(1));
      assertTrue(filled.size() * tablesEach <= 5_000);
      assertTrue(has("regular") && filled.contains(OWN));
    }
    assertFalse(has("junit0t0"));
    use("junit0t0");
    assertTrue(has("junit0t0"));
  }

  @Test
  void namespacesWithoutTablesAreEvictedToo() {
    tablesEach = 0;
    for (int i = 0; i < 5_000; i++) {
      use("key" + i);
    }
    pass(Duration.ofHours(1));
    use("new");
    assertEquals(5_000, filled.size());
  }

  @Test
  void onlyTheLongestIdleNamespacesOfAHalfFullServerAreEvicted() {
    for (String key : List.of("a", "b", "c", "d")) {
      use(key);
      pass(Duration.ofHours(1));
    }
    use("a");
    assertEquals(5, filled.size());

    tablesEach = 5_000;
    use("e");
    assertEquals(List.of("a", "d", "e"), having("a", "b", "c", "d", "e"));
    pass(Duration.ofMinutes(14));
    use("f");
    assertEquals(List.of("a", "e", "f"), having("a", "d", "e", "f"));
  }

  @Test
  void aRequestThatArrivesBeforeTheEvictionKeepsItsTables() throws InterruptedException {
    var namespace = use("a");
    long idleSince = nanos;
    pass(Duration.ofHours(1));
    use("a");
    assertFalse(namespace.evict(idleSince));
    assertTrue(has("a"));

    assertTrue(namespace.evict(nanos));
    use("a");
    assertTrue(has("a"));
  }

  @Test
  void aFailedEvictionFailsNoRequest() {
    tablesEach = 5_000;
    clearFails = true;
    use("a");
    pass(Duration.ofHours(1));
    use("b");
    use("a");
    assertEquals(List.of("a", "b"), having("a", "b"));
  }

  private Namespace use(String key) {
    return namespaces.caller(key, "r", "r").namespace();
  }

  private void pass(Duration time) {
    nanos += time.toNanos();
  }

  private boolean has(String key) {
    return filled.contains(NamespaceAccounts.of(key));
  }

  private List<String> having(String... keys) {
    return List.of(keys).stream().filter(this::has).toList();
  }
}
