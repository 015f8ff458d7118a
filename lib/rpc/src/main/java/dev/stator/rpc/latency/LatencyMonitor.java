package dev.stator.rpc.latency;

import dev.stator.proto.node.LatencyReport;
import dev.stator.runtime.lifecycle.BackgroundLoop;
import dev.stator.runtime.observe.RaftTimings;
import io.prometheus.client.Collector;
import io.prometheus.client.CollectorRegistry;
import io.prometheus.client.GaugeMetricFamily;
import java.lang.management.GarbageCollectorMXBean;
import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Produces a process's {@link LatencyReport} once a second, and exports it as metrics.
 *
 * <p>Request latency cannot tell a faulty machine from a busy one, and shows no recovery once the
 * process leads nothing. So every process also runs the same small probes of what a leader needs:
 * its disk, the CPU and its links. Each has its own thread, and none queues behind requests. A
 * process without peers runs no probes.
 */
public final class LatencyMonitor extends Collector implements AutoCloseable {
  private static final Duration SAMPLE_INTERVAL = Duration.ofSeconds(1);
  private static final Duration WAKE_INTERVAL = Duration.ofMillis(100);
  private static final int LINKS_MAX = 6;

  private final String process;
  private final RaftTimings raft;
  private final CollectorRegistry registry;
  private final OperationLatency fsyncs;
  private final OperationLatency commits;
  private final FileProbe disk;
  private final BackgroundLoop diskLoop;
  private final BackgroundLoop loop;
  private final boolean durable;
  private volatile LatencyReport report = LatencyReport.NONE;

  private LatencyMonitor(
      String process,
      RaftTimings raft,
      Path directory,
      boolean durable,
      CollectorRegistry registry) {
    this.process = process;
    this.raft = raft;
    this.durable = durable;
    this.registry = registry;
    this.fsyncs =
        new OperationLatency(
            process,
            "stator_raft_fsync_seconds",
            "Time to write and fsync Raft log entries.",
            "stator_raft_fsync_pending_seconds",
            raft::pendingFsyncNanos);
    this.commits =
        new OperationLatency(
            process,
            "stator_raft_commit_seconds",
            "Time from a leader's append of an entry to the end of its apply.",
            "stator_raft_commit_pending_seconds",
            raft::pendingCommitNanos);
    this.disk = new FileProbe(directory);
    this.diskLoop = new BackgroundLoop("file-probe", disk);
    this.loop = new BackgroundLoop("latency-monitor", new Sampler());
  }

  /**
   * Starts the measurements and registers the metrics.
   *
   * @param process the node or member ID
   * @param durable whether to probe the disk of {@code directory}
   */
  public static LatencyMonitor start(
      String process,
      RaftTimings raft,
      Path directory,
      boolean durable,
      CollectorRegistry registry) {
    var monitor = new LatencyMonitor(process, raft, directory, durable, registry);
    raft.listen(
        new RaftTimings.Listener() {
          @Override
          public void fsynced(long nanos) {
            monitor.fsyncs.record(nanos);
          }

          @Override
          public void committed(long nanos) {
            monitor.commits.record(nanos);
          }
        });
    registry.register(monitor);
    monitor.loop.start();
    return monitor;
  }

  /** Never blocks. */
  public LatencyReport report() {
    return report;
  }

  /** Returns how long the probe's latest read took, or has taken so far. */
  public Duration readLatency() {
    return Duration.ofNanos(disk.reads.latestNanos());
  }

  /** Returns the same for its latest write and fsync, during which it does not read. */
  public Duration writeLatency() {
    return Duration.ofNanos(disk.writes.latestNanos());
  }

  /** Wakes often, and takes its own lateness as a pause of the process. */
  private final class Sampler implements BackgroundLoop.Task {
    private final Map<String, LinkProbe> links = new HashMap<>();
    private final DelayWindow writes = new DelayWindow();
    private final DelayWindow reads = new DelayWindow();
    private final DelayWindow pauses = new DelayWindow();
    private final DelayWindow pausesWithGc = new DelayWindow();
    private long sampledNanos = System.nanoTime();
    private long dueNanos = sampledNanos;
    private long pauseNanos;
    private long gcMillis;
    private long probedSamples;

    @Override
    public Duration run() {
      long now = System.nanoTime();
      pauseNanos = Math.max(pauseNanos, now - dueNanos);
      if (now - sampledNanos >= SAMPLE_INTERVAL.toNanos()) {
        pausesWithGc.add(pauseNanos);
        raft.recordPauses(pausesWithGc.repeated());
        updateProbes();
        report = sample(links.isEmpty() ? 0 : ordinaryGcNanos(now - sampledNanos));
        sampledNanos = now;
        pauseNanos = 0;
      }
      var delay = links.isEmpty() ? SAMPLE_INTERVAL : WAKE_INTERVAL;
      dueNanos = System.nanoTime() + delay.toNanos();
      return delay;
    }

    private void updateProbes() {
      var peers = raft.peers(LINKS_MAX);
      links.forEach((peer, link) -> {
        if (!peers.contains(peer)) {
          link.close();
        }
      });
      links.keySet().retainAll(peers);
      peers.forEach(peer -> links.computeIfAbsent(peer, _ -> new LinkProbe(raft, peer).start()));
      if (!peers.isEmpty() && probedSamples++ == 0 && durable) {
        diskLoop.start();
      }
    }

    /** Garbage collection comes with load, so it is no delay unless it takes most of the time. */
    private long ordinaryGcNanos(long elapsedNanos) {
      long before = gcMillis;
      gcMillis =
          ManagementFactory.getGarbageCollectorMXBeans().stream()
              .mapToLong(GarbageCollectorMXBean::getCollectionTime)
              .sum();
      long nanos = (gcMillis - before) * 1_000_000;
      return nanos < elapsedNanos / 2 ? nanos : 0;
    }

    private LatencyReport sample(long gcNanos) {
      long logNanos = raft.pendingFsyncNanos();
      // A shorter fsync of a log may only be large.
      long stalledLogNanos = logNanos >= SAMPLE_INTERVAL.toNanos() ? logNanos : 0;
      writes.add(Math.max(disk.writes.latestNanos(), stalledLogNanos));
      reads.add(disk.reads.latestNanos());
      pauses.add(pauseNanos - gcNanos);
      var linkMicros = new HashMap<String, Long>();
      links.forEach((peer, link) ->
          link.sampleMicros(gcNanos).ifPresent(micros -> linkMicros.put(peer, micros)));
      long probeNanos = Math.max(disk.writes.pendingNanos(), disk.reads.pendingNanos());
      return new LatencyReport(
          fsyncs.sampleMicros(),
          commits.sampleMicros(),
          Math.max(logNanos, probeNanos) / 1_000,
          writes.sustainedMicros(),
          reads.sustainedMicros(),
          pauses.sustainedMicros(),
          linkMicros,
          probedSamples >= DelayWindow.SAMPLES);
    }

    @Override
    public void stopped() {
      links.values().forEach(LinkProbe::close);
    }
  }

  @Override
  public List<MetricFamilySamples> collect() {
    var latest = report;
    var delays =
        new GaugeMetricFamily(
            "stator_probe_delay_seconds",
            "Delay that a probe met in half of the last ten seconds.",
            List.of("process", "probe"));
    delays.addMetric(List.of(process, "disk_writes"), latest.writeDelayMicros() / 1e6);
    delays.addMetric(List.of(process, "disk_reads"), latest.readDelayMicros() / 1e6);
    delays.addMetric(List.of(process, "pauses"), latest.pauseMicros() / 1e6);
    delays.addMetric(List.of(process, "link"), latest.commonLinkDelayMicros() / 1e6);
    var families = new ArrayList<>(fsyncs.collect());
    families.addAll(commits.collect());
    families.add(delays);
    return families;
  }

  @Override
  public void close() {
    registry.unregister(this);
    loop.close();
    // Interrupting a thread in a file channel waits for its I/O, which may be stalled.
    Thread.ofPlatform().daemon().name("file-probe-close").start(diskLoop::close);
  }
}
