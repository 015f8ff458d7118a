package dev.stator.model.clusterbackup;

import dev.stator.model.cluster.ClusterImage;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The state of this cluster's restore. It outlives its jobs, so that a repeated command continues
 * after a failure or a cancellation.
 *
 * @param jobIds the jobs that have worked on it, oldest first
 * @param resolved the source without defaults, or null while the phase is PLANNING
 */
public record ClusterRestore(
    RestoreRequest request,
    List<String> jobIds,
    Phase phase,
    RestoreRequest.@Nullable Source resolved) {
  /** The property's key. */
  public static final String KEY = "cluster-restore";

  /**
   * Replaces the marker of an applied {@code admin.bootstrap} file whose key the restored
   * identities lack. A router then adds that key to the restored administrator.
   */
  public static final String ADD_ADMIN_KEY = "add-after-restore";

  /** The phases, in order. */
  public enum Phase {
    /** Nothing has been changed. */
    PLANNING,
    /** Tables are created and loaded. */
    LOADING,
    /** All items are loaded. Settings, triggers and identities follow. */
    CONFIGURING,
    FINISHED
  }

  public ClusterRestore {
    jobIds = List.copyOf(jobIds);
  }

  public static ClusterRestore of(RestoreRequest request, String jobId) {
    return new ClusterRestore(request, List.of(jobId), Phase.PLANNING, null);
  }

  public ClusterRestore continuedBy(RestoreRequest repeated, String jobId) {
    return new ClusterRestore(
        repeated, Stream.concat(jobIds.stream(), Stream.of(jobId)).toList(), phase, resolved);
  }

  public ClusterRestore with(Phase next, RestoreRequest.Source source) {
    return new ClusterRestore(request, jobIds, next, source);
  }

  /**
   * Whether a restore from another source may delete this one's tables. It has changed nothing
   * else.
   */
  public boolean canStartOver() {
    return phase == Phase.LOADING;
  }

  /** Whether the cluster has some, but not all, of the source's state. */
  public boolean isHalfDone(ClusterImage image) {
    return (phase == Phase.LOADING || phase == Phase.CONFIGURING) && !image.tables().isEmpty();
  }
}
