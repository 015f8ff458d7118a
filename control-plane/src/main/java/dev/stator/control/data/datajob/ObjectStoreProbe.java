package dev.stator.control.data.datajob;

import static dev.stator.runtime.health.Finding.Check.OBJECT_STORE;

import dev.stator.archive.store.ObjectStores;
import dev.stator.archive.task.TaskFailures;
import dev.stator.runtime.health.Finding;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tests the object store regularly, so that an outage or a defect is reported before a backup
 * fails.
 */
public final class ObjectStoreProbe {
  private static final Logger LOG = LoggerFactory.getLogger(ObjectStoreProbe.class);
  private static final Duration INTERVAL = Duration.ofSeconds(10);

  /** The S3 client can retry for longer than this before it fails. */
  private static final Duration SILENCE_MAX = Duration.ofSeconds(35);

  /** A service can be upgraded at any time, and versioning can change how it lists. */
  private static final Duration DEFECTS_INTERVAL = Duration.ofHours(6);

  private static final Duration DEFECTS_RETRY_INTERVAL = Duration.ofMinutes(10);

  private static final Finding IGNORED_CONDITIONS =
      OBJECT_STORE.warning(
          List.of(),
          "The object store ignores conditional writes (If-None-Match). A change of the control plane's leader can damage point-in-time archives.",
          "Upgrade the service, or use one that supports conditional writes. Until then, do not rely on point-in-time recovery. See docs/operate/backup/object-store.md.");

  private static final Finding INCOMPLETE_LISTINGS =
      OBJECT_STORE.warning(
          List.of(),
          "The object store omits objects from long listings that include delete markers. Retention can leave objects behind, and another cluster may not list every backup.",
          "Upgrade the service, or copy the archive to a bucket without versioning.");

  private final ObjectStores stores;
  private final BooleanSupplier leads;
  private final LongSupplier nanoTime;
  private volatile @Nullable Result latest;
  private volatile boolean incompleteListings;
  private volatile boolean ignoredConditions;
  private long defectsDueNanos;

  /**
   * @param error empty if the store answered
   */
  private record Result(String error, long nanos) {}

  public ObjectStoreProbe(ObjectStores stores, BooleanSupplier leads, LongSupplier nanoTime) {
    this.stores = stores;
    this.leads = leads;
    this.nanoTime = nanoTime;
    this.defectsDueNanos = nanoTime.getAsLong();
  }

  /** Probes once if this member leads, and returns the delay until the next round. */
  public Duration runRound() {
    if (!stores.isConfigured() || !leads.getAsBoolean()) {
      latest = null;
      return INTERVAL;
    }
    if (latest == null) {
      latest = new Result("", nanoTime.getAsLong());
    }
    String error = "";
    try {
      stores.probe();
      probeDefects();
    } catch (IOException e) {
      error = TaskFailures.describe(e);
    }
    latest = new Result(error, nanoTime.getAsLong());
    return INTERVAL;
  }

  private void probeDefects() {
    if (!stores.isInUse() || nanoTime.getAsLong() - defectsDueNanos < 0) {
      return;
    }
    var interval = DEFECTS_INTERVAL;
    try {
      ignoredConditions = !stores.enforcesConditionalWrites();
    } catch (IOException e) {
      LOG.info(
          "The object store's conditional writes were not tested: {}", TaskFailures.describe(e));
      interval = DEFECTS_RETRY_INTERVAL;
    }
    try {
      incompleteListings = !stores.hasCompleteListings();
    } catch (IOException e) {
      LOG.info("The object store's listings were not tested: {}", TaskFailures.describe(e));
    }
    defectsDueNanos = nanoTime.getAsLong() + interval.toNanos();
  }

  public List<Finding> findings() {
    var result = latest;
    if (result == null
        || (result.error().isEmpty()
            && nanoTime.getAsLong() - result.nanos() <= SILENCE_MAX.toNanos())) {
      var defects = new ArrayList<Finding>();
      if (ignoredConditions) {
        defects.add(IGNORED_CONDITIONS);
      }
      if (incompleteListings) {
        defects.add(INCOMPLETE_LISTINGS);
      }
      return List.copyOf(defects);
    }
    return List.of(
        OBJECT_STORE.failure(
            List.of(),
            "Backups and point-in-time recovery have stopped. "
                + (result.error().isEmpty()
                    ? "The object store does not respond."
                    : result.error()),
            "Check the object store, and the control plane leader's mount or credentials. Backups resume by themselves."));
  }
}
