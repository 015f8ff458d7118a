package org.apache.ratis.server.raftlog.segmented;

import java.io.FileNotFoundException;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.zip.CRC32C;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.server.raftlog.RaftLogIOException;
import org.apache.ratis.server.raftlog.segmented.LogSegment.LogRecord;
import org.apache.ratis.thirdparty.com.google.protobuf.CodedInputStream;
import org.jspecify.annotations.Nullable;

/**
 * Reads single entries of a segment, from its cache or else from its file. Ratis itself loads and
 * caches the whole segment on a miss.
 *
 * <p>It uses {@link RandomAccessFile}, because a channel would leave a direct buffer as large as
 * the largest entry with every thread that reads.
 */
public final class SegmentReader implements AutoCloseable {
  /** Consecutive entries of one segment, and their size in its file. */
  public record Span(long firstIndex, int entries, int bytes) {}

  private final LogSegment segment;
  private @Nullable RandomAccessFile file;

  SegmentReader(LogSegment segment) {
    this.segment = segment;
  }

  /**
   * Returns the longest span from {@code firstIndex} within the limits. It has at least one entry
   * if the log contains that index.
   */
  public static Span span(RaftLog raftLog, long firstIndex, int entriesMax, int bytesMax) {
    var log = (SegmentedRaftLog) raftLog;
    int entries = 0;
    int bytes = 0;
    try (var _ = log.readLock()) {
      var segment = log.getRaftLogCache().getSegment(firstIndex);
      while (segment != null && entries < entriesMax) {
        var record = segment.getLogRecord(firstIndex + entries);
        int size = record == null ? 0 : size(segment, record);
        if (record == null || (entries > 0 && bytes + size > bytesMax)) {
          break;
        }
        entries++;
        bytes += size;
      }
    }
    return new Span(firstIndex, entries, bytes);
  }

  /** Returns the entries of a span: fewer if the log was purged or truncated since. */
  public static List<LogEntryProto> read(RaftLog raftLog, Span span) throws RaftLogIOException {
    var log = (SegmentedRaftLog) raftLog;
    var segment = log.getRaftLogCache().getSegment(span.firstIndex);
    if (segment == null) {
      return List.of();
    }
    var entries = new ArrayList<LogEntryProto>(span.entries);
    try (var reader = new SegmentReader(segment)) {
      for (int i = 0; i < span.entries; i++) {
        var record = segment.getLogRecord(span.firstIndex + i);
        if (record == null) {
          break;
        }
        entries.add(reader.read(record));
      }
    } catch (IOException failed) {
      throw new RaftLogIOException("cannot read " + span + " from " + segment, failed);
    }
    return Collections.unmodifiableList(entries);
  }

  /** Returns the entries of a span, or none unless all are cached. Reads no file. */
  public static List<LogEntryProto> readCached(RaftLog raftLog, Span span) {
    var segment = ((SegmentedRaftLog) raftLog).getRaftLogCache().getSegment(span.firstIndex);
    var entries = new ArrayList<LogEntryProto>(span.entries);
    for (int i = 0; segment != null && i < span.entries; i++) {
      var record = segment.getLogRecord(span.firstIndex + i);
      var entry = record == null ? null : segment.getEntryFromCache(record.getTermIndex());
      if (entry == null) {
        return List.of();
      }
      entries.add(entry);
    }
    return Collections.unmodifiableList(entries);
  }

  /** Returns the bytes that an entry takes in the file. */
  static int size(LogSegment segment, LogRecord record) {
    // An append adds its record before it raises the file size, so read them in the other order.
    long fileBytes = segment.getTotalFileSize();
    var next = segment.getLogRecord(record.getTermIndex().getIndex() + 1);
    return Math.toIntExact((next == null ? fileBytes : next.getOffset()) - record.getOffset());
  }

  /** In the file, an entry is its length as a varint, its bytes, and a CRC-32C of both. */
  LogEntryProto read(LogRecord record) throws IOException {
    var id = record.getTermIndex();
    var cached = segment.getEntryFromCache(id);
    if (cached != null) {
      return cached;
    }
    int length = size(segment, record) - Integer.BYTES;
    if (length <= 0) {
      throw new IOException("entry " + id + " was truncated");
    }
    var bytes = new byte[length + Integer.BYTES];
    var in = file();
    in.seek(record.getOffset());
    in.readFully(bytes);
    var checksum = new CRC32C();
    checksum.update(bytes, 0, length);
    if ((int) checksum.getValue() != ByteBuffer.wrap(bytes).getInt(length)) {
      throw new IOException("entry " + id + " in " + segment + " has a wrong checksum");
    }
    var coded = CodedInputStream.newInstance(bytes, 0, length);
    var _ = coded.readRawVarint32();
    var entry = LogEntryProto.parseFrom(coded);
    if (entry.getTerm() != id.getTerm() || entry.getIndex() != id.getIndex()) {
      throw new IOException(segment + " has another entry in place of " + id);
    }
    return entry;
  }

  /** The log's writer thread renames the file some time after the segment is closed. */
  private RandomAccessFile file() throws IOException {
    if (file == null) {
      try {
        var folder = segment.getFile().getParentFile();
        var open = LogSegmentStartEnd.valueOf(segment.getStartIndex()).getFile(folder);
        file = new RandomAccessFile(open, "r");
      } catch (FileNotFoundException renamed) {
        file = new RandomAccessFile(segment.getFile(), "r");
      }
    }
    return file;
  }

  @Override
  public void close() throws IOException {
    if (file != null) {
      file.close();
    }
  }
}
