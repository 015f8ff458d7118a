package dev.stator.model.bulkput;

import dev.stator.model.datajob.DataJob;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The records that no task may send to a table again: those that a stored checkpoint of one bulk
 * put covers, and all records of the table's earlier bulk puts. They need no receipts.
 *
 * @param jobNumber the version of a cluster map in which the job was running. A table has one bulk
 *     put at a time, so a later one has a higher number
 */
public record SettledRecords(long jobNumber, RecordRanges records) {
  /** The cluster version from which partitions store receipts. */
  public static final int SINCE_VERSION = 4;

  public static final SettledRecords NONE = new SettledRecords(0, RecordRanges.NONE);

  /** The job attribute with the job number and the bounds of the ranges, in hexadecimal. */
  private static final String ATTRIBUTE = "settled";

  /** Returns {@link #NONE} if the job has no number yet. */
  public static SettledRecords of(DataJob job) {
    var numbers =
        Stream.of(job.attributes().getOrDefault(ATTRIBUTE, "0").split(" ", -1))
            .map(text -> Long.parseLong(text, 16))
            .toList();
    return new SettledRecords(
        numbers.getFirst(), RecordRanges.ofBounds(numbers.subList(1, numbers.size())));
  }

  public Map<String, String> attributes() {
    return Map.of(
        ATTRIBUTE,
        Stream.concat(Stream.of(jobNumber), records.bounds().stream())
            .map(Long::toHexString)
            .collect(Collectors.joining(" ")));
  }

  public boolean contains(long job, long record) {
    return job < jobNumber || (job == jobNumber && records.contains(record));
  }

  public SettledRecords union(SettledRecords other) {
    if (jobNumber == other.jobNumber) {
      return new SettledRecords(jobNumber, records.union(other.records));
    }
    return jobNumber > other.jobNumber ? this : other;
  }
}
