package dev.stator.rpc.diagnostics;

import dev.stator.model.cluster.ClusterImage;
import dev.stator.model.settings.TableScope;
import dev.stator.model.version.ClusterVersion;
import dev.stator.proto.wire.DiagnoseRequest;
import dev.stator.proto.wire.ProcessFactsMessage;
import dev.stator.runtime.diagnostics.DiskFacts;
import dev.stator.runtime.diagnostics.DiskProbe;
import dev.stator.runtime.diagnostics.MachineFacts;
import dev.stator.runtime.diagnostics.PortFacts;
import dev.stator.runtime.diagnostics.PortSampler;
import dev.stator.runtime.diagnostics.TlsFacts;
import dev.stator.runtime.health.FindingSources;
import dev.stator.runtime.security.Security;
import dev.stator.runtime.version.BuildInfo;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Collects the facts of the process that it runs in. Concurrent callers share one measurement, so
 * the number of probe sockets does not grow with the number of callers. Thread-safe.
 */
public final class FactsCollector {
  /** Room for the Raft log and snapshots of the largest cluster map. */
  private static final long MEMBER_FREE_BYTES_MIN = 512L << 20;

  private final DiskProbe disk;
  private final DiskProbe quickDisk;
  private final PortSampler quickPorts;
  private final Security security;
  private final Supplier<List<String>> peers;
  private final FindingSources findings;
  private final BundleFiles files;
  private @Nullable CompletableFuture<ProcessFactsMessage> latest;
  private volatile @Nullable TableScope scope;

  private FactsCollector(
      DiskProbe disk,
      Security security,
      Supplier<List<String>> peers,
      Supplier<ClusterImage> map,
      FindingSources findings) {
    this.files = new BundleFiles(map, peers);
    this.findings = findings;
    this.disk = disk;
    this.quickDisk = disk.withoutFsync();
    this.quickPorts = new PortSampler(peers);
    this.security = security;
    this.peers = peers;
  }

  /**
   * @param members the service and Raft addresses of all members
   */
  public static FactsCollector forMember(
      Path data,
      boolean durable,
      Security security,
      Supplier<List<String>> members,
      Supplier<ClusterImage> map,
      FindingSources findings) {
    return new FactsCollector(
        new DiskProbe(data, durable, durable ? MEMBER_FREE_BYTES_MIN : 0, 0),
        security,
        () -> peers(members.get(), map.get(), /* raft= */ false),
        map,
        findings);
  }

  /**
   * @param members the service addresses of the control plane
   */
  public static FactsCollector forStorageNode(
      DiskProbe disk,
      Security security,
      Supplier<List<String>> members,
      Supplier<ClusterImage> map,
      FindingSources findings) {
    return new FactsCollector(
        disk, security, () -> peers(members.get(), map.get(), /* raft= */ true), map, findings);
  }

  /**
   * @param members the service addresses of the control plane
   */
  public static FactsCollector forRouter(
      Path data,
      Security security,
      Supplier<List<String>> members,
      Supplier<ClusterImage> map,
      FindingSources findings) {
    return new FactsCollector(
        new DiskProbe(data, /* durable= */ false, 0, 0),
        security,
        () -> peers(members.get(), map.get(), /* raft= */ false),
        map,
        findings);
  }

  private static List<String> peers(List<String> members, ClusterImage map, boolean raft) {
    var addresses = new ArrayList<>(members);
    for (var node : map.nodes().values()) {
      if (node.replacedBy() == null) {
        addresses.add(node.serviceAddress());
        if (raft) {
          addresses.add(node.raftAddress());
        }
      }
    }
    return addresses;
  }

  /** Reports whose tables a router serves. Returns this collector. */
  public FactsCollector serving(TableScope scope) {
    this.scope = scope;
    return this;
  }

  /** Returns the files that this server adds to a support bundle. */
  public BundleFiles files() {
    return files;
  }

  /** Blocks for at most about four seconds. */
  public ProcessFactsMessage answer(DiagnoseRequest request) {
    if (request.getQuick()) {
      var machine = MachineFacts.measure();
      var ports = quickPorts.start();
      return facts(machine, quickDisk.measure(), ports.join());
    }
    if (request.getClockOnly()) {
      return ProcessFactsMessage.newBuilder().setWallMillis(System.currentTimeMillis()).build();
    }
    return sharedMeasurement().join();
  }

  synchronized CompletableFuture<ProcessFactsMessage> sharedMeasurement() {
    if (latest == null || latest.isDone()) {
      latest = CompletableFuture.supplyAsync(this::measure, Thread::startVirtualThread);
    }
    return latest;
  }

  private ProcessFactsMessage measure() {
    var machine = MachineFacts.measure(); // before the probes open their sockets
    var measuring = CompletableFuture.supplyAsync(disk::measure, Thread::startVirtualThread);
    var ports = PortFacts.NONE;
    try {
      ports = PortFacts.measure(peers.get());
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    return facts(machine, measuring.join(), ports);
  }

  private ProcessFactsMessage facts(MachineFacts machine, DiskFacts measured, PortFacts ports) {
    return new ProcessFacts(
            BuildInfo.current().describe(),
            ClusterVersion.supported(),
            machine,
            measured,
            security.enabled() ? TlsFacts.of(security) : null,
            ports,
            findings.collect(),
            scope)
        .encode();
  }
}
