package dev.stator.model.encryption;

import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * What one server tells the control plane's leader about its keys.
 *
 * @param role the ID of the process's role, such as {@code storage-node}
 * @param masterKeyVersions the versions in its master key file
 * @param checks its latest check of each customer key, by name
 */
public record KeyReport(
    String role,
    String name,
    long mapVersion,
    List<String> masterKeyVersions,
    Map<String, Check> checks,
    DataKeyUse dataKeys) {

  public KeyReport {
    masterKeyVersions = List.copyOf(masterKeyVersions);
    checks = Map.copyOf(checks);
  }

  /** How a key provider answered. */
  public enum Result {
    ACCEPTED,
    /** The provider did not answer. This is not a revocation. */
    UNAVAILABLE,
    REFUSED
  }

  /**
   * @param problem empty if the key was accepted
   * @param warning why the Vault token of an accepted key needs an operator, or empty
   */
  public record Check(Result result, String problem, String warning) {
    public static final Check ACCEPTED = new Check(Result.ACCEPTED, "");

    public Check(Result result, String problem) {
      this(result, problem, "");
    }

    public Check withWarning(String text) {
      return new Check(result, problem, text);
    }
  }

  /**
   * The part that only storage nodes fill in.
   *
   * @param lastKeyId the highest key ID in the node's map
   * @param missing the data keys and wrapping keys of its map that it has not loaded
   * @param unneeded the retired keys of its map that none of its replicas needs
   * @param waits sentences that say what delays its background encryption
   */
  public record DataKeyUse(
      int lastKeyId,
      Set<Integer> missing,
      Set<Integer> unneeded,
      Map<Integer, KeyUsage.Progress> reencrypting,
      List<String> waits) {
    public static final DataKeyUse NONE =
        new DataKeyUse(0, Set.of(), Set.of(), Map.of(), List.of());

    public DataKeyUse {
      missing = Set.copyOf(missing);
      unneeded = Set.copyOf(unneeded);
      reencrypting = Map.copyOf(reencrypting);
      waits = List.copyOf(waits);
    }

    public boolean hasLoaded(int keyId) {
      return keyId <= lastKeyId && !missing.contains(keyId);
    }
  }
}
