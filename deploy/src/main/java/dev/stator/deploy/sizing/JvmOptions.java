package dev.stator.deploy.sizing;

import dev.stator.client.support.sizing.MemoryPlan;
import dev.stator.client.support.sizing.ServerKind;
import dev.stator.model.settings.Quantity;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/** Chooses the heap, the collector and the direct memory limit of a server's JVM. */
final class JvmOptions {
  private static final Pattern HEAP = Pattern.compile("(?:-Xmx|-XX:MaxHeapSize=)(\\w+)");
  private static final Pattern INITIAL_HEAP =
      Pattern.compile("(?:-Xms|-XX:InitialHeapSize=)(\\w+)");
  private static final Pattern COLLECTOR =
      Pattern.compile("-XX:\\+Use(Serial|Parallel|G1|Z|Shenandoah|Epsilon)GC");

  private static final List<String> G1 = List.of("-XX:+UseG1GC", "-XX:MaxGCPauseMillis=50");

  /**
   * Replaces a defective G1, even if JAVA_TOOL_OPTIONS selects that. ZGC would pause less, but it
   * lacks the compressed pointers that the AOT cache and the memory estimates assume.
   */
  private static final List<String> PARALLEL =
      List.of("-XX:-UseG1GC", "-XX:+UseParallelGC", "-XX:MetaspaceSize=128m");

  private static final long INITIAL_YOUNG_MIB = 24;

  private JvmOptions() {}

  /**
   * Returns options that the user's can follow on the command line without a conflict.
   *
   * @param singleNode whether the server is {@code stator local --single-node}
   * @param overrides the value of STATOR_JAVA_OPTS
   */
  static List<String> of(
      ServerKind kind,
      boolean singleNode,
      MemoryPlan plan,
      int cores,
      String jdkVersion,
      String overrides) {
    long heapMib =
        lastSizeMib(HEAP, overrides)
            .orElse(Math.max(plan.heapMib(), lastSizeMib(INITIAL_HEAP, overrides).orElse(0L)));
    var options = new ArrayList<String>();
    options.add("-Xmx" + heapMib + "m");
    options.add("-XX:MaxDirectMemorySize=" + Math.max(plan.directMib(), directMibMin(kind)) + "m");
    // Netty's arenas limit contention between event loops, but each keeps its own buffers.
    options.add(
        "-Dio.netty.allocator.numDirectArenas="
            + Math.max(2, Math.min(cores / 2, plan.directMib() / 128)));
    long initialMib = kind == ServerKind.CONTROL_PLANE ? 32 : 128;
    if (COLLECTOR.matcher(overrides).find()) {
      // The user's collector sizes its own generations.
    } else if (needsConcurrentCollector(heapMib, cores) || overrides.contains("-XX:-UseSerialGC")) {
      options.addAll(JvmModes.hasG1Defect(jdkVersion) ? PARALLEL : G1);
    } else {
      options.add("-XX:+UseSerialGC");
      if (kind.hasClusterNode() || kind == ServerKind.ROUTER) {
        // Requests must end before a young collection: with 20 MB, it took a tenth of the CPU.
        long youngMib = Math.min(heapMib / 4, Math.clamp(heapMib / 8, 64, 128));
        long initialYoungMib = Math.min(youngMib, INITIAL_YOUNG_MIB);
        options.add("-XX:NewSize=" + initialYoungMib + "m");
        // Each collection copies the stacks of all active connections. Thousands of them enlarge
        // the old generation, and the next full collection then grows the young one further.
        long youngMibMax = kind == ServerKind.STORAGE_NODE ? youngMib : heapMib / 4;
        options.add("-XX:MaxNewSize=" + youngMibMax + "m");
        // The old generation starts at the young one's full size: see YoungGeneration.
        options.add("-XX:NewRatio=1");
        initialMib = initialYoungMib + youngMib;
        // Class loading would otherwise cause full collections, and so grow the young generation.
        options.add("-XX:MetaspaceSize=128m");
      } else if (singleNode) {
        // The young generation is a third of the heap, and all of it becomes resident.
        initialMib = 3 * INITIAL_YOUNG_MIB;
        options.add("-XX:MetaspaceSize=128m");
      }
    }
    // The heap starts small, so that a process only occupies memory that it has needed.
    options.add("-Xms" + Math.min(initialMib, heapMib) + "m");
    return options;
  }

  /**
   * The serial collector needs the least CPU and native memory, but a full collection of a large
   * heap can outlast a leader's lease. G1 needs spare cores, so small machines change to it later.
   */
  private static boolean needsConcurrentCollector(long heapMib, int cores) {
    return heapMib > (cores >= 4 ? 1_024 : 4_096);
  }

  /**
   * Each replica needs a log buffer of 1 MiB to open. A lower limit could lock users out of their
   * data.
   */
  private static long directMibMin(ServerKind kind) {
    return switch (kind) {
      case STORAGE_NODE -> 224;
      case SERVER -> 288;
      case LOCAL -> 512;
      case ROUTER, CONTROL_PLANE -> 0;
    };
  }

  private static Optional<Long> lastSizeMib(Pattern option, String overrides) {
    Optional<Long> bytes = Optional.empty();
    for (var match = option.matcher(overrides); match.find(); ) {
      bytes = Quantity.bytes(match.group(1));
    }
    return bytes.isEmpty() ? bytes : Optional.of(bytes.get() >> 20);
  }
}
