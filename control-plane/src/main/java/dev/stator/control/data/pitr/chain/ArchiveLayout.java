package dev.stator.control.data.pitr.chain;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.stator.model.pitr.PitrArchive;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;
import java.util.Locale;

/**
 * Names the objects of one archive. Only the cluster in a name writes or deletes that object.
 *
 * <pre>
 * pitr/tables/HASH/CLUSTER/ARCHIVE.json             the {@link Locator}; HASH is of the table's ARN
 * pitr/clusters/CLUSTER/heads/N-WRITER.json         the {@link HeadIndex}
 * pitr/clusters/CLUSTER/clock/ID                    a temporary object of the {@link StoreClock}
 * pitr/clusters/CLUSTER/ARCHIVE/damage.json         the damaged periods, if there are any
 * pitr/clusters/CLUSTER/ARCHIVE/log/N.json          {@link Manifest} number N
 * pitr/clusters/CLUSTER/ARCHIVE/changes/N/          files of a round that began before manifest N
 * pitr/clusters/CLUSTER/ARCHIVE/bases/N/            the base that manifest N announced
 * pitr/clusters/CLUSTER/ARCHIVE/segments/N.json     the {@link Segment} that starts at manifest N
 * pitr/clusters/CLUSTER/ARCHIVE/merged/N/           its change files
 * </pre>
 *
 * @param tableKey as in {@link dev.stator.model.cluster.ClusterImage#tableKey}
 */
public record ArchiveLayout(String clusterId, String archiveId, String tableKey) {
  /** Starts the name of every locator. */
  public static final String LOCATORS = "pitr/tables/";

  private static final int SEQUENCE_DIGITS = 12;
  private static final int HASH_BYTES = 16;

  public static ArchiveLayout of(PitrArchive archive) {
    return new ArchiveLayout(archive.clusterId(), archive.id(), archive.tableKey());
  }

  /** Returns the prefix of the locators of all tables with one ARN, in all clusters. */
  public static String locators(String tableKey) {
    try {
      byte[] hash = MessageDigest.getInstance("SHA-256").digest(tableKey.getBytes(UTF_8));
      return LOCATORS + HexFormat.of().formatHex(hash, 0, HASH_BYTES) + "/";
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException(e);
    }
  }

  public static String heads(String clusterId) {
    return "pitr/clusters/" + clusterId + "/heads/";
  }

  static String clockProbes(String clusterId) {
    return "pitr/clusters/" + clusterId + "/clock/";
  }

  public String locator() {
    return locators(tableKey) + clusterId + "/" + archiveId + ".json";
  }

  public String root() {
    return "pitr/clusters/" + clusterId + "/" + archiveId + "/";
  }

  /** Returns the layout of a locator that cannot be read. Its table is unknown. */
  public static ArchiveLayout ofLocator(String name) {
    var parts = name.split("/", -1);
    return new ArchiveLayout(
        parts[parts.length - 2], parts[parts.length - 1].replace(".json", ""), "");
  }

  String damage() {
    return root() + "damage.json";
  }

  String log() {
    return root() + "log/";
  }

  public String manifest(long sequence) {
    return log() + digits(sequence) + ".json";
  }

  String changes() {
    return root() + "changes/";
  }

  public String changes(long sequence) {
    return changes() + digits(sequence) + "/";
  }

  String segments() {
    return root() + "segments/";
  }

  String segment(long sequence) {
    return segments() + digits(sequence) + ".json";
  }

  String merged() {
    return root() + "merged/";
  }

  String merged(long sequence) {
    return merged() + digits(sequence) + "/";
  }

  String bases() {
    return root() + "bases/";
  }

  public String baseFiles(long sequence) {
    return bases() + digits(sequence) + "/data/";
  }

  public String base(long sequence) {
    return bases() + digits(sequence) + "/base.json";
  }

  /** Returns the number that follows a prefix in a name, or -1 if there is none. */
  static long sequenceOf(String name, String prefix) {
    int end = prefix.length() + SEQUENCE_DIGITS;
    boolean numbered =
        name.length() >= end
            && name.substring(prefix.length(), end).chars().allMatch(c -> c >= '0' && c <= '9');
    return numbered ? Long.parseLong(name, prefix.length(), end, 10) : -1;
  }

  private static String digits(long sequence) {
    return String.format(Locale.ROOT, "%012d", sequence);
  }
}
