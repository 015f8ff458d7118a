package dev.stator.control.core.metadata;

import dev.stator.model.Bytes;
import dev.stator.model.cluster.ClusterImage;
import dev.stator.model.cluster.JobRecord;
import dev.stator.model.cluster.JobSpec;
import dev.stator.model.trigger.TriggerRecord;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.pcollections.OrderedPMap;

/**
 * The immutable state that results from the control plane's log.
 *
 * @param image the part that nodes and routers see
 * @param millis the log's clock: no recorded time is later. It goes back only after a clock that
 *     was ahead has been corrected
 * @param members folder id of each control plane member that has ever started
 * @param nextNode number of the next storage node
 * @param nextPartition id of the next partition
 * @param nextJob id of the next job
 * @param jobs by id: running and recently ended jobs
 * @param nextTrigger id of the next trigger
 * @param triggers by id
 * @param remembered results of recent requests, oldest first, for deduplication
 * @param replicas the replicas of {@code image}, by node
 */
public record Metadata(
    ClusterImage image,
    long millis,
    Map<String, String> members,
    long nextNode,
    long nextPartition,
    long nextJob,
    SortedMap<Long, JobRecord> jobs,
    long nextTrigger,
    SortedMap<Long, TriggerRecord> triggers,
    OrderedPMap<Bytes, Remembered> remembered,
    ReplicasByNode replicas) {

  public static final Metadata EMPTY =
      new Metadata(
          ClusterImage.EMPTY,
          0,
          Map.of(),
          1,
          1,
          1,
          new TreeMap<>(),
          1,
          new TreeMap<>(),
          OrderedPMap.empty());

  public Metadata {
    members = Map.copyOf(members);
    jobs = Collections.unmodifiableSortedMap(new TreeMap<>(jobs));
    triggers = Collections.unmodifiableSortedMap(new TreeMap<>(triggers));
  }

  /** Counts the replicas of the whole map. */
  public Metadata(
      ClusterImage image,
      long millis,
      Map<String, String> members,
      long nextNode,
      long nextPartition,
      long nextJob,
      SortedMap<Long, JobRecord> jobs,
      long nextTrigger,
      SortedMap<Long, TriggerRecord> triggers,
      OrderedPMap<Bytes, Remembered> remembered) {
    this(
        image,
        millis,
        members,
        nextNode,
        nextPartition,
        nextJob,
        jobs,
        nextTrigger,
        triggers,
        remembered,
        ReplicasByNode.count(image));
  }

  /** The running and queued jobs, ordered by ID. */
  public List<JobRecord> runningJobs() {
    return jobs.values().stream().filter(JobRecord::runs).toList();
  }

  /** Whether a running or queued job involves the partition. */
  public boolean touchedByJob(long partitionId) {
    return jobsAt(partitionId).findAny().isPresent();
  }

  /** Whether a running or queued job moves a replica of the partition. */
  public boolean isMoved(long partitionId) {
    return jobsAt(partitionId).anyMatch(job -> job.spec() instanceof JobSpec.Move);
  }

  private Stream<JobRecord> jobsAt(long partitionId) {
    return jobs.values().stream()
        .filter(job -> job.runs() && job.spec().partitions().contains(partitionId));
  }

  /** The result of a request, and when it was applied by the log's clock. */
  public record Remembered(long millis, MetadataResult result) {}
}
