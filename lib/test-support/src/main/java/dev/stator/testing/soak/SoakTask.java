package dev.stator.testing.soak;

import java.nio.file.Path;
import java.util.List;

/**
 * Tests that run together and have one entry in the history: a class, or one long method of it.
 *
 * @param testIds JUnit's unique IDs of the test methods
 * @param soakOnly whether no other tier runs the tests
 * @param scenario whether {@code ./build scenarios} runs the task
 */
record SoakTask(String name, Jvm jvm, List<String> testIds, boolean soakOnly, boolean scenario) {
  /** Consecutive tasks with equal settings share a JVM, and therefore its shared clusters. */
  record Jvm(Path directory, String classPath, List<String> options) {}
}
