package dev.stator.storage.vector.index;

import java.io.IOException;
import org.apache.lucene.index.MergePolicy;
import org.apache.lucene.store.Directory;
import org.apache.lucene.store.FilterDirectory;
import org.apache.lucene.store.IOContext;
import org.apache.lucene.store.IndexOutput;
import org.apache.lucene.store.RateLimitedIndexOutput;
import org.apache.lucene.store.RateLimiter;

/**
 * Fails the writes of a merge once it is aborted. Lucene checks for that while it builds a graph,
 * but not while it copies vectors, and closing an index waits for its merges.
 */
final class AbortableDirectory extends FilterDirectory {
  private static final int CHECK_PERIOD_BYTES = 1 << 20;

  private final RateLimiter abortCheck;

  AbortableDirectory(Directory directory, MergePolicy.OneMerge merge) {
    super(directory);
    this.abortCheck =
        new RateLimiter() {
          @Override
          public long pause(long bytes) throws IOException {
            merge.checkAborted();
            return 0;
          }

          @Override
          public long getMinPauseCheckBytes() {
            return CHECK_PERIOD_BYTES;
          }

          @Override
          public double getMBPerSec() {
            return Double.POSITIVE_INFINITY;
          }

          @Override
          public void setMBPerSec(double rate) {
            throw new UnsupportedOperationException("merges have no rate limit");
          }
        };
  }

  @Override
  public IndexOutput createOutput(String name, IOContext context) throws IOException {
    return new RateLimitedIndexOutput(abortCheck, in.createOutput(name, context));
  }

  @Override
  public IndexOutput createTempOutput(String prefix, String suffix, IOContext context)
      throws IOException {
    return new RateLimitedIndexOutput(abortCheck, in.createTempOutput(prefix, suffix, context));
  }
}
