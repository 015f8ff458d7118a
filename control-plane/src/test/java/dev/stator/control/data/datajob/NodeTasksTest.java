package dev.stator.control.data.datajob;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Test;

class NodeTasksTest {
  @Test
  void aJobRunsFourTasksForEachNodeAsFarAsTheHeapAllows() {
    assertEquals(4, NodeTasks.parallelism(0, 192L << 20));
    assertEquals(12, NodeTasks.parallelism(3, 192L << 20));
    assertEquals(256, NodeTasks.parallelism(1_000, 192L << 20));
    assertEquals(1_024, NodeTasks.parallelism(1_000, 1L << 30));
    assertEquals(4_000, NodeTasks.parallelism(1_000, 4L << 30));
  }
}
