package dev.stator.deploy.sizing;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.stator.client.support.sizing.Machine;
import dev.stator.deploy.settings.Environment;
import java.lang.management.ManagementFactory;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class YoungGenerationTest {
  private static final long MIB = 1 << 20;

  private YoungGeneration.Sample heap = new YoungGeneration.Sample(0, 0, 0, false);
  private int fullCollections;
  private final YoungGeneration young = new YoungGeneration(() -> heap, () -> fullCollections++);

  @Test
  void staysSmallUnderLightLoadAndSingleBursts() {
    for (int i = 0; i < 5; i++) {
      assertFalse(interval(4, 3));
      assertFalse(interval(50, 10));
    }
    assertEquals(0, fullCollections);
  }

  @Test
  void growsWhenCollectionsAreFrequent() {
    assertFalse(interval(5, 0));
    assertTrue(interval(5, 0));
    assertEquals(1, fullCollections);
  }

  @Test
  void growsWhenFewCollectionsTakeMuchTimeForLongerThanAStart() {
    assertFalse(tenSeconds(50));
    assertFalse(tenSeconds(4));
    assertFalse(tenSeconds(5));
    assertTrue(tenSeconds(5));
    assertEquals(1, fullCollections);
  }

  @Test
  void growsWhenRequestsArePromoted() {
    assertFalse(interval(1, 4));
    assertTrue(interval(1, 4));
    assertEquals(1, fullCollections);
  }

  @Test
  void growsBeforeTheOldGenerationIsLarge() {
    assertFalse(interval(1, 127));
    assertTrue(interval(1, 1));
    assertEquals(1, fullCollections);
  }

  @Test
  void requestsNoCollectionIfAnotherHasGrownIt() {
    heap = new YoungGeneration.Sample(100, 0, 500 * MIB, true);
    assertTrue(young.check());
    assertEquals(0, fullCollections);
  }

  /** The resizing rule is the JDK's, and can change with its version. */
  @Test
  void theLaunchersOptionsLetOneFullCollectionGrowItForGood() throws Exception {
    var words =
        LauncherOptions.of(
            List.of("router", "--memory=small"),
            new Environment(Map.of(), Path.of("")),
            new Machine(8_192, false, 2, 65_536));
    var command = new ArrayList<>(words);
    command.set(0, Path.of(System.getProperty("java.home"), "bin", "java").toString());
    var classes = Probe.class.getProtectionDomain().getCodeSource().getLocation().toURI();
    command.addAll(
        List.of("-Xlog:disable", "-cp", Path.of(classes).toString(), Probe.class.getName()));
    var process = new ProcessBuilder(command).start();
    String edenMib = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    assertEquals(0, process.waitFor());
    assertEquals("19 51 51 51 51 51 ", edenMib);
  }

  private boolean interval(long collections, long promotedMib) {
    return interval(collections, 0, promotedMib);
  }

  private boolean tenSeconds(long millisPerInterval) {
    for (int i = 1; i < 20; i++) {
      assertFalse(interval(1, millisPerInterval, 0));
    }
    return interval(1, millisPerInterval, 0);
  }

  private boolean interval(long collections, long millis, long promotedMib) {
    heap =
        new YoungGeneration.Sample(
            heap.collections() + collections,
            heap.collectionMillis() + millis,
            heap.oldBytes() + promotedMib * MIB,
            false);
    return young.check();
  }

  /** Prints the size of eden before each of several full collections. */
  static final class Probe {
    private Probe() {}

    public static void main(String[] arguments) {
      for (int i = 0; i < 6; i++) {
        for (var pool : ManagementFactory.getMemoryPoolMXBeans()) {
          if (pool.getName().equals("Eden Space")) {
            System.out.print(pool.getUsage().getCommitted() / MIB + " ");
          }
        }
        ManagementFactory.getMemoryMXBean().gc();
      }
    }
  }
}
