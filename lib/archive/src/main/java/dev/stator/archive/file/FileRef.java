package dev.stator.archive.file;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonInclude.Include;
import dev.stator.model.Bytes;

/**
 * A finished row file or change file, as a manifest records it.
 *
 * @param name the object's name
 * @param bytes the object's size
 * @param sha256 of the object, in hexadecimal
 * @param count the number of rows or changes
 * @param firstKey the lowest key; empty if the file is empty
 * @param lastKey the highest key; empty if the file is empty
 * @param versionMax if not 0, a change with a higher commit version was dated by a clock that was
 *     ahead. Only the files of a snapshot have it
 */
public record FileRef(
    String name,
    long bytes,
    String sha256,
    long count,
    Bytes firstKey,
    Bytes lastKey,
    @JsonInclude(Include.NON_DEFAULT) long versionMax) {
  private static final int OVERHEAD_BYTES = 300;

  public FileRef(
      String name, long bytes, String sha256, long count, Bytes firstKey, Bytes lastKey) {
    this(name, bytes, sha256, count, firstKey, lastKey, 0);
  }

  public FileRef withVersionMax(long version) {
    return new FileRef(name, bytes, sha256, count, firstKey, lastKey, version);
  }

  /** Estimates the memory that this record takes. */
  public long heapBytes() {
    return (long) OVERHEAD_BYTES + name.length() + firstKey.length() + lastKey.length();
  }
}
