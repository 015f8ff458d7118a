package dev.stator.client.experiment.lab;

import dev.stator.client.CommandFailure;
import dev.stator.client.experiment.fault.IoFaultKind;
import dev.stator.client.support.cluster.ServerProcess;
import dev.stator.client.support.cluster.ServerRole;
import dev.stator.runtime.lab.FaultFile;
import dev.stator.runtime.retry.Poll;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * The active disk and link faults of a cluster, from which it writes each server's {@link
 * FaultFile}. Where faults overlap, the longest delay applies. A failure is a {@link
 * CommandFailure}. Thread-safe.
 */
public final class IoFaults {
  private static final int FAULTS_MAX = 64;
  private static final Duration POLL_INTERVAL = Duration.ofMillis(20);

  /**
   * An active fault.
   *
   * @param targets process IDs
   * @param peers the IDs at the other end of a link; empty for all others, including later ones
   * @param delayMillis 0 unless the kind has a delay
   */
  public record Active(
      int id,
      IoFaultKind kind,
      List<String> targets,
      List<String> peers,
      long delayMillis,
      String text) {
    private boolean separates(ServerProcess target, ServerProcess peer) {
      return !kind.isDisk()
          && target != peer
          && targets.contains(target.id())
          && (peers.isEmpty() ? !targets.contains(peer.id()) : peers.contains(peer.id()));
    }
  }

  private final Supplier<List<ServerProcess>> processes;
  private final List<Active> active = new ArrayList<>();
  private int lastId;

  IoFaults(Supplier<List<ServerProcess>> processes) {
    this.processes = processes;
  }

  /**
   * Starts a fault, without waiting for the servers.
   *
   * @param peers the other end of a link; empty for all other servers
   */
  public synchronized Active add(
      IoFaultKind kind, List<ServerProcess> targets, List<ServerProcess> peers, Duration delay) {
    if (active.size() == FAULTS_MAX) {
      throw new CommandFailure(FAULTS_MAX + " disk and link faults are active.", "End one first.");
    }
    var affected = targets.stream().filter(each -> !kind.isDisk() || storesData(each)).toList();
    var fault =
        new Active(
            ++lastId,
            kind,
            ids(affected),
            ids(peers),
            kind.hasDelay() ? delay.toMillis() : 0,
            kind.describe(names(affected), peers.isEmpty() ? null : names(peers), delay));
    if (affected.stream()
        .allMatch(each -> delays(each, List.of(fault)).equals(FaultFile.Delays.NONE))) {
      throw kind.isDisk()
          ? new CommandFailure(
              "The target stores no data.", "Choose a storage node or a control plane member.")
          : new CommandFailure("The link has no other end.", "Choose two different servers.");
    }
    active.add(fault);
    publish();
    return fault;
  }

  /** A single-node server has the role of a router. */
  private boolean storesData(ServerProcess process) {
    return process.role() != ServerRole.ROUTER || processes.get().size() == 1;
  }

  private static List<String> ids(List<ServerProcess> servers) {
    return servers.stream().map(ServerProcess::id).toList();
  }

  private static String names(List<ServerProcess> servers) {
    return servers.stream().map(ServerProcess::name).collect(Collectors.joining(", "));
  }

  public synchronized void end(Active fault) {
    active.remove(fault);
    publish();
  }

  synchronized List<Active> active() {
    return List.copyOf(active);
  }

  /** Writes the files. Also call it before a new process starts. */
  synchronized void publish() {
    try {
      for (var process : processes.get()) {
        process.faultFile().write(delays(process, active));
      }
    } catch (IOException e) {
      throw new CommandFailure(
          "Cannot pass the fault to the servers: " + e.getMessage() + ".",
          "Check the cluster's directory.");
    }
  }

  private FaultFile.Delays delays(ServerProcess process, List<Active> faults) {
    long diskMillis = 0;
    var linkMillis = new HashMap<Integer, Long>();
    for (var fault : faults) {
      long millis = fault.kind().hasDelay() ? fault.delayMillis() : Long.MAX_VALUE;
      if (fault.kind().isDisk() && fault.targets().contains(process.id())) {
        diskMillis = Math.max(diskMillis, millis);
      }
      for (var peer : processes.get()) {
        if (fault.separates(process, peer) || fault.separates(peer, process)) {
          linkMillis.merge(peer.servicePort(), millis, Math::max);
          if (peer.raftPort() != 0) {
            linkMillis.merge(peer.raftPort(), millis, Math::max);
          }
        }
      }
    }
    return new FaultFile.Delays(diskMillis, linkMillis);
  }

  /** Waits until the running servers have applied the faults. The others do so when they run. */
  public void awaitApplied(Predicate<ServerProcess> isRunning, Duration timeout)
      throws InterruptedException {
    var poll = Poll.of(timeout, POLL_INTERVAL);
    for (var process : processes.get()) {
      if (!poll.until(() -> !isRunning.test(process) || hasApplied(process))) {
        throw new CommandFailure(process.name() + " did not apply the fault.", "Read its log.");
      }
    }
  }

  private boolean hasApplied(ServerProcess process) {
    try {
      return process.faultFile().confirmation().read().equals(delays(process, active()));
    } catch (IOException e) {
      return false;
    }
  }
}
