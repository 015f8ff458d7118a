package dev.stator.archive.store;

import java.io.IOException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds out whether an S3 service enforces {@code If-None-Match}. Some ignore the header and
 * replace the object. Thread-safe.
 */
final class ConditionProbe {
  private static final Logger LOG = LoggerFactory.getLogger(ConditionProbe.class);

  /** An empty object. It is never deleted, so concurrent probes cannot mislead each other. */
  static final String NAME = "if-none-match-probe";

  private volatile @Nullable Boolean enforced;

  /** Returns the result of the last {@link #test}, and runs one if there is none. */
  boolean isEnforcedBy(S3Store store) throws IOException {
    var known = enforced;
    try {
      return known != null ? known : test(store);
    } catch (ObjectStoreException e) {
      // A bucket policy can refuse the probe object and allow the caller's.
      return false;
    }
  }

  /** Writes the probe object twice, and returns whether the service has refused a write. */
  boolean test(S3Store store) throws IOException {
    boolean created = write(store);
    boolean refused = !created || !write(store);
    if (!refused) {
      LOG.error(
          "The object store ignores If-None-Match: a conditional write replaced {}. A change of the control plane's leader can damage point-in-time archives. Upgrade the service, or use one that supports conditional writes.",
          store.describe(NAME));
    }
    enforced = refused;
    return refused;
  }

  private static boolean write(S3Store store) throws IOException {
    return store.putWithCondition(NAME, new byte[0]);
  }
}
