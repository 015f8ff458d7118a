package dev.stator.rpc.health;

import static dev.stator.runtime.health.Finding.Check.CERTIFICATES;
import static dev.stator.runtime.health.Finding.Check.DISKS;

import dev.stator.proto.node.LatencyReport;
import dev.stator.proto.node.NodeReport;
import dev.stator.runtime.diagnostics.DiskFacts;
import dev.stator.runtime.diagnostics.TlsFacts;
import dev.stator.runtime.health.Finding;
import dev.stator.runtime.security.ProcessRole;
import dev.stator.runtime.text.Figures;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;

/** Checks the disks of running processes, and the validity of their certificates. */
public final class ResourceRules {
  /** The balancer moves no replicas to a fuller disk. */
  private static final int USED_PERCENT_WARNING = 85;

  // The same periods as in the alert rules.
  private static final Duration EXPIRY_WARNING = Duration.ofDays(14);
  private static final Duration EXPIRY_FAILURE = Duration.ofDays(2);

  /** Longer than any pause of a disk that is only busy. */
  private static final long STALL_MICROS = 10_000_000;

  private ResourceRules() {}

  static List<Finding> check(Survey survey) {
    var findings = new ArrayList<Finding>();
    survey
        .facts()
        .forEach((server, facts) -> {
          if (server.role() != ProcessRole.ROUTER) {
            // Only a storage node refuses writes below its minimum.
            var disk = facts.disk();
            findings.addAll(
                disk(
                    server.name(),
                    disk,
                    server.role() == ProcessRole.STORAGE_NODE ? disk.freeBytesMin() : 0));
          }
          var tls = facts.tls();
          if (tls != null) {
            findings.addAll(certificates(server.name(), tls, survey.now()));
          }
        });
    survey.snapshot().reports().values().stream()
        .filter(node -> isStalled(node.latency()))
        .map(NodeReport::nodeId)
        .sorted()
        .forEach(id -> findings.add(stalledDisk(id)));
    return findings;
  }

  static boolean isStalled(LatencyReport latency) {
    return latency.diskStallMicros() >= STALL_MICROS;
  }

  static Finding stalledDisk(String name) {
    return DISKS.failure(
        List.of(name),
        "The disk has stalled: a read, write or fsync has not finished for several seconds.",
        "Check the volume and the kernel log of that machine. If the disk does not recover, stop the process and replace the disk, but keep the old one. See docs/operate/recovery/disks.md.");
  }

  /** Returns the problems of a data directory. */
  public static List<Finding> disk(String name, DiskFacts disk, long freeBytesMin) {
    var subject = List.of(name);
    var findings = new ArrayList<Finding>();
    if (disk.stalled()) {
      findings.add(stalledDisk(name));
    } else if (!disk.error().isEmpty()) {
      findings.add(
          DISKS.failure(
              subject,
              "Cannot write to %s: %s.".formatted(disk.path(), disk.error()),
              disk.permissionDenied()
                  ? "Give the directory to the user that runs Stator."
                  : "Check the path, the mount and the disk."));
    }
    String message =
        "Only %s of %s are free"
            .formatted(Figures.size(disk.freeBytes()), Figures.size(disk.totalBytes()));
    String advice = "Enlarge the disk, add a node in the same zone, or delete data.";
    if (disk.freeBytes() < freeBytesMin) {
      findings.add(
          DISKS.failure(
              subject, message + ", and writes need " + Figures.size(freeBytesMin) + ".", advice));
    } else if (disk.freeBytes() < disk.totalBytes() / 100.0 * (100 - USED_PERCENT_WARNING)) {
      findings.add(DISKS.warning(subject, message + ".", advice));
    }
    return findings;
  }

  /** Returns the certificates that expire soon or cannot be reloaded. */
  public static List<Finding> certificates(String holder, TlsFacts tls, Instant now) {
    var findings = new ArrayList<Finding>();
    var subject = List.of(holder);
    tls.expiries()
        .forEach((name, expiry) -> {
          String message =
              "The %s certificate %s at %s."
                  .formatted(name, expiry.isBefore(now) ? "expired" : "expires", expiry);
          String advice =
              switch (name) {
                case "ca" -> "Rotate the CA; see docs/operate/security/tls.md.";
                case "api" -> "Replace api.crt and api.key. The router reloads them.";
                default -> "Run 'stator init --renew' and copy each tls.crt. Servers reload it.";
              };
          if (expiry.isBefore(now.plus(EXPIRY_FAILURE))) {
            findings.add(CERTIFICATES.failure(subject, message, advice));
          } else if (expiry.isBefore(now.plus(EXPIRY_WARNING))) {
            findings.add(CERTIFICATES.warning(subject, message, advice));
          }
        });
    if (tls.reloadFailing()) {
      findings.add(
          CERTIFICATES.failure(
              subject,
              "The certificate files have changed and cannot be used, so a restart would fail.",
              "Correct the files. The log of the process names the problem."));
    }
    return findings;
  }
}
