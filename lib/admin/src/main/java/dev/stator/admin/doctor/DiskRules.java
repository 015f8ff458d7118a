package dev.stator.admin.doctor;

import static dev.stator.runtime.health.Finding.Check.DISKS;

import dev.stator.rpc.health.ResourceRules;
import dev.stator.rpc.health.Survey;
import dev.stator.runtime.diagnostics.DiskFacts;
import dev.stator.runtime.health.Finding;
import dev.stator.runtime.security.ProcessRole;
import dev.stator.runtime.text.Figures;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Checks the free space, writability, fsync latency and file system of data directories. */
final class DiskRules {
  private static final Duration FSYNC_WARNING = Duration.ofMillis(20);

  /** A quarter of the default election timeout. */
  private static final Duration FSYNC_FAILURE = Duration.ofMillis(250);

  private static final Pattern IN_MEMORY = Pattern.compile("tmpfs|ramfs|devtmpfs");
  private static final Pattern CONTAINER_LAYER = Pattern.compile("overlay|aufs");
  private static final Pattern SHARED =
      Pattern.compile(
          "nfs\\d?|cifs|smb.*|9p|virtiofs|vboxsf|ceph|glusterfs|lustre|fuse.*|vfat|exfat");

  private DiskRules() {}

  static List<Finding> check(Survey survey) {
    var findings = new ArrayList<Finding>();
    var disks = new ArrayList<DiskFacts>();
    survey
        .facts()
        .forEach((server, facts) -> {
          var disk = facts.disk();
          if (server.role() != ProcessRole.ROUTER) {
            disks.add(disk);
            findings.addAll(problems(server.name(), disk));
          } else if (!disk.error().isEmpty()) {
            findings.add(
                DISKS.warning(
                    List.of(server.name()),
                    "Cannot write to %s: %s.".formatted(disk.path(), disk.error()),
                    (disk.stalled() ? "Check the disk." : "Make it writable.")
                        + " Without a cached map, the router cannot restart while the control plane is down."));
          }
        });
    return disks.isEmpty() ? findings : DISKS.orOk(findings, summary(disks));
  }

  static String summary(List<DiskFacts> disks) {
    var slowest =
        disks.stream()
            .filter(DiskFacts::durable)
            .map(DiskFacts::fsyncMedian)
            .max(Comparator.naturalOrder());
    return "Data directories are writable (%s), with at least %s free%s."
        .formatted(
            disks.stream().map(DiskFacts::fileSystem).distinct().collect(Collectors.joining(", ")),
            Figures.size(disks.stream().mapToLong(DiskFacts::freeBytes).min().orElseThrow()),
            slowest.map(time -> " and a median fsync of at most " + millis(time)).orElse(""));
  }

  static List<Finding> problems(String name, DiskFacts disk) {
    var subject = List.of(name);
    var findings = new ArrayList<>(ResourceRules.disk(name, disk, disk.freeBytesMin()));
    if (disk.totalBytes() > 0) {
      fileSystem(subject, disk).ifPresent(findings::add);
    }
    if (disk.durable() && disk.fsyncMedian().compareTo(FSYNC_WARNING) > 0) {
      String message =
          "An fsync takes %s (median; at most %s). Every write waits for one."
              .formatted(millis(disk.fsyncMedian()), millis(disk.fsyncMax()));
      String advice = "Use an SSD or a volume with more IOPS, and move other work off this disk.";
      findings.add(
          disk.fsyncMedian().compareTo(FSYNC_FAILURE) > 0
              ? DISKS.failure(subject, message, advice)
              : DISKS.warning(subject, message, advice));
    }
    return findings;
  }

  private static Optional<Finding> fileSystem(List<String> subject, DiskFacts disk) {
    String type = disk.fileSystem();
    String message = "The data is on " + type;
    String advice = "Put --data on a persistent block device with ext4 or XFS.";
    if (!disk.durable()) {
      return Optional.of(
          DISKS.warning(
              subject,
              "The data is not synced to disk.",
              "Use --in-memory only for data that you can lose."));
    }
    if (IN_MEMORY.matcher(type).matches()) {
      return Optional.of(
          DISKS.failure(subject, message + ", which loses it when the machine restarts.", advice));
    }
    if (CONTAINER_LAYER.matcher(type).matches()) {
      return Optional.of(
          DISKS.warning(subject, message + ", which is deleted with its container.", advice));
    }
    return SHARED.matcher(type).matches()
        ? Optional.of(
            DISKS.warning(
                subject, message + ", which may not honor fsync, locks and hard links.", advice))
        : Optional.empty();
  }

  private static String millis(Duration time) {
    return String.format(Locale.ROOT, "%.1f ms", time.toNanos() / 1e6);
  }
}
