package dev.stator.testing.soak;

import java.nio.file.Path;
import java.util.List;

/**
 * Tests that run together and have one entry in the history: a class, or one long method of it.
 *
 * @param testIds JUnit's unique IDs of the test methods
 * @param soakOnly whether no other tier runs the tests
 * @param scenario whether {@code ./build scenarios} runs the task
 * @param isolated whether no other task may run at the same time
 */
record SoakTask(
    String name,
    Jvm jvm,
    List<String> testIds,
    boolean soakOnly,
    boolean scenario,
    boolean isolated) {
  /**
   * A worker's consecutive tasks with equal settings share a JVM, and therefore its shared
   * clusters.
   *
   * @param production whether the JVM and its servers run without the quick-start options
   */
  record Jvm(Path directory, String classPath, List<String> options, boolean production) {}
}
