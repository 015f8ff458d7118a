package dev.stator.deploy.sizing;

import dev.stator.client.support.sizing.Machine;
import dev.stator.client.support.sizing.MemoryPlan;
import dev.stator.client.support.sizing.MemorySetting;
import dev.stator.client.support.sizing.MemorySetting.Preset;
import dev.stator.client.support.sizing.MemorySetting.Size;
import dev.stator.client.support.sizing.ServerKind;
import dev.stator.deploy.settings.Setting;
import dev.stator.deploy.settings.Values;
import dev.stator.model.cluster.ReplicasPerNode;
import dev.stator.storage.store.resources.StoreLimits;
import dev.stator.storage.store.resources.StoreSizes;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/** The sizes of a running server, derived from its memory setting, its machine and its JVM. */
public final class ProcessSizing {
  public static final Setting<MemorySetting> MEMORY =
      Setting.of(
              "memory",
              "SIZE",
              MemorySetting::parse,
              "Resident memory of the whole process, such as 2g. With auto it follows the machine or"
                  + " container; small is a fixed, modest size.")
          .withDefault(Preset.AUTO);

  public static final Setting<Double> CPU =
      Setting.of(
          "cpu",
          "CORES",
          Values::cores,
          "Cores that this process is guaranteed on a shared machine, such as 2 or 500m. Default: all.");

  public static final Setting<Integer> REPLICAS_MAX =
      Setting.of(
          "replicas-max",
          "N",
          ProcessSizing::parseReplicasMax,
          "Replicas that this node accepts, up to 1024. Default: at least 128, derived from the machine.");

  public static final Setting<Boolean> SINGLE_NODE =
      Setting.ofSwitch(
          "single-node",
          "Run one storage node with one partition, which starts sooner and needs less memory. The data directory keeps this layout.");

  private static final long MIB = 1 << 20;
  private static final long NODE_CACHE_MIB_MIN = 12;
  private static final int LOCAL_NODES = 3;

  private final ServerKind kind;
  private final MemorySetting setting;
  private final Machine machine;
  private final RunningJvm jvm;
  private final MemoryPlan plan;
  private final ReplicaLimit derivedLimit;
  private final ReplicaLimit replicaLimit;
  private final int nodes;
  private final double cores;

  ProcessSizing(ServerKind kind, MemorySetting setting, Machine machine, RunningJvm jvm) {
    this(kind, setting, machine, jvm, Long.MAX_VALUE, Optional.empty());
  }

  ProcessSizing(
      ServerKind kind,
      MemorySetting setting,
      Machine machine,
      RunningJvm jvm,
      long threadsMax,
      Optional<Integer> replicasMax) {
    this.kind = kind;
    this.setting = setting;
    this.machine = machine;
    this.jvm = jvm;
    this.plan = kind.plan(setting, machine);
    this.derivedLimit =
        kind.hasClusterNode()
            ? ReplicaLimit.derive(nodeMib(kind, plan), jvm, machine, threadsMax)
            : new ReplicaLimit(ReplicasPerNode.DEFAULT, "default");
    this.replicaLimit =
        replicasMax.map(count -> new ReplicaLimit(count, REPLICAS_MAX.name())).orElse(derivedLimit);
    this.nodes = kind == ServerKind.LOCAL ? LOCAL_NODES : 1;
    this.cores = machine.cores();
  }

  private ProcessSizing(ProcessSizing other, int nodes, double cores) {
    this.kind = other.kind;
    this.setting = other.setting;
    this.machine = other.machine;
    this.jvm = other.jvm;
    this.plan = other.plan;
    this.derivedLimit = other.derivedLimit;
    this.replicaLimit = other.replicaLimit;
    this.nodes = nodes;
    this.cores = cores;
  }

  private static long nodeMib(ServerKind kind, MemoryPlan plan) {
    return kind == ServerKind.SERVER ? plan.totalMib() * 2 / 3 : plan.totalMib();
  }

  /** Returns the sizes for a number of storage nodes that share this process. */
  public ProcessSizing withNodes(int count) {
    return new ProcessSizing(this, count, cores);
  }

  /** Adds a value of {@link #CPU} to the description. No size depends on it. */
  public ProcessSizing withCpu(double reserved) {
    return new ProcessSizing(this, nodes, Math.min(reserved, machine.cores()));
  }

  private static int parseReplicasMax(String text) {
    int count = Values.count(text);
    if (count > ReplicasPerNode.MAX) {
      throw Values.expected("a number from 1 to " + ReplicasPerNode.MAX, text);
    }
    return count;
  }

  /**
   * Returns the sizes of this process.
   *
   * @throws IllegalArgumentException if the setting is below the minimum for this kind of server
   */
  public static ProcessSizing detect(ServerKind kind, MemorySetting setting) {
    return detect(kind, setting, Optional.empty());
  }

  /** Like {@link #detect(ServerKind, MemorySetting)}, with the value of {@link #REPLICAS_MAX}. */
  public static ProcessSizing detect(
      ServerKind kind, MemorySetting setting, Optional<Integer> replicasMax) {
    long threadsMax = kind.hasClusterNode() ? ThreadLimit.read(Path.of("/")) : Long.MAX_VALUE;
    return new ProcessSizing(
        kind, setting, Machine.detect(), RunningJvm.detect(), threadsMax, replicasMax);
  }

  /** Warns if the process can outgrow its machine or its memory setting. */
  public void validate(Consumer<String> warnings) {
    if (plan.totalMib() > machine.memoryMib()) {
      warnings.accept(
          "This process can use %d MiB, but its %s has only %d MiB. It may be killed under load."
              .formatted(plan.totalMib(), machineName(), machine.memoryMib()));
    }
    if (replicaLimit.replicas() > derivedLimit.replicas()) {
      warnings.accept(
          "replicas-max is %d, but %s is only enough for %d replicas. Further replicas may fail to open or to elect leaders."
              .formatted(replicaLimit.replicas(), derivedLimit.source(), derivedLimit.replicas()));
    }
    if (excessHeapMib() > 0) {
      warnings.accept(
          ("The heap is %d MiB instead of the %d MiB planned for memory = %s, so the process may exceed"
                  + " that size. Remove -Xmx from STATOR_JAVA_OPTS, and do not set memory through a pipe.")
              .formatted(jvm.heapMib(), plan.heapMib(), setting));
    }
  }

  /** Returns the limits of each storage node in this process. */
  public StoreLimits storeLimits() {
    long plannedMib = Math.max(plan.blockCacheMib() / 2, plan.blockCacheMib() - excessHeapMib());
    long cacheMib = Math.max(NODE_CACHE_MIB_MIN, plannedMib / nodes);
    // A node can hold more replicas than a lowered limit allows.
    int replicas = Math.max(ReplicasPerNode.DEFAULT, replicaLimit.replicas());
    // A quarter of the descriptors is left for sockets and Raft logs.
    long openFiles = machine.openFilesMax() / 4 * 3 / nodes / replicas;
    int background = backgroundCores();
    var stores =
        StoreSizes.of(
            cacheMib * MIB, background, Math.clamp(openFiles, 64, 4_096), replicaLimit.replicas());
    return kind == ServerKind.LOCAL
        ? new StoreLimits(stores, 256 * MIB, 0.01, 256 * MIB, StoreLimits.MERGE_BYTES_MAX)
        : StoreLimits.of(stores, 32 * MIB * Math.clamp(background, 2, 16));
  }

  /** Returns the chosen values as lines for the log and for {@code --check-config}. */
  public List<String> describe() {
    var lines = new ArrayList<String>();
    lines.add(
        "%s: memory %d MiB, cores %d, open files %d"
            .formatted(
                machineName(), machine.memoryMib(), machine.cores(), machine.openFilesMax()));
    lines.add(
        "process: memory %d MiB, heap %d MiB, collector %s, direct memory %d MiB"
            .formatted(plan.totalMib(), jvm.heapMib(), jvm.collector(), jvm.directMib()));
    if (cores < machine.cores()) {
      lines.add("cpu: %s of %d cores are guaranteed".formatted(cores, machine.cores()));
    }
    if (kind.hasClusterNode()) {
      lines.add(replicaLimit.describe());
    }
    if (plan.blockCacheMib() > 0) {
      var limits = storeLimits();
      lines.add(
          "%s: %s, snapshot rate %d MiB/s"
              .formatted(
                  nodes > 1 ? "each storage node" : "storage",
                  limits.stores().describe(),
                  limits.snapshotBytesPerSecond() / MIB));
    }
    return lines;
  }

  /**
   * A process with less memory than a storage node takes by default probably shares its machine, so
   * its background work gets the same fraction of the cores.
   */
  private int backgroundCores() {
    long defaultMib = ServerKind.STORAGE_NODE.plan(Preset.AUTO, machine).totalMib();
    return Math.clamp(
        Math.ceilDiv(machine.cores() * nodeMib(kind, plan), defaultMib), 1, machine.cores());
  }

  /** Returns by how much a heap override exceeds the plan for an explicit size. */
  private long excessHeapMib() {
    long excessMib = jvm.heapMib() - plan.heapMib();
    return setting instanceof Size && excessMib > RunningJvm.HEAP_ALIGNMENT_MIB ? excessMib : 0;
  }

  private String machineName() {
    return machine.container() ? "container" : "machine";
  }
}
