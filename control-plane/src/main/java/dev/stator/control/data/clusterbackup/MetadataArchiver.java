package dev.stator.control.data.clusterbackup;

import dev.stator.archive.task.TaskFailures;
import dev.stator.control.core.clock.ClusterTime;
import dev.stator.control.core.metadata.Metadata;
import dev.stator.control.data.datajob.ControlService;
import dev.stator.control.data.datajob.DataServices;
import dev.stator.model.cluster.ClusterImage;
import dev.stator.model.cluster.ClusterProperties;
import dev.stator.model.clusterbackup.ClusterBackup;
import dev.stator.model.encryption.KeyNames;
import dev.stator.proto.pitr.PitrProperties;
import dev.stator.runtime.concurrent.Parallel;
import dev.stator.runtime.health.Finding;
import dev.stator.runtime.retry.Poll;
import dev.stator.runtime.security.Security;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Writes the {@link MetadataHistory} while any table has point-in-time recovery.
 *
 * <p>One thread notes each change with its time, and another stores them. Changes during an outage
 * of the object store therefore keep their times. If too many wait, the period ends, and its head
 * shows where the gap begins.
 */
public final class MetadataArchiver implements ControlService {
  private static final Logger LOG = LoggerFactory.getLogger(MetadataArchiver.class);
  private static final Duration OBSERVE_PAUSE = Duration.ofMillis(50);

  /** A change of the map ends this wait. Other changes, such as a new trigger, may not. */
  private static final Duration IDLE_WAIT = Duration.ofMillis(250);

  private static final Duration STORE_INTERVAL = Duration.ofMillis(500);

  /** Also bounds the versions of a period's head in a versioned bucket. */
  private static final Duration PERIOD_MAX = Duration.ofDays(1);

  /** Bounds the changes of a period, and so also those that wait in memory. */
  private static final long PERIOD_CHARS_MAX = 4 << 20;

  /** Bounds the objects that a restore reads. */
  private static final int PERIOD_WRITES_MAX = 500;

  private final MetadataDiff diff;
  private volatile String failure = "";

  public MetadataArchiver(Security security) {
    this.diff = new MetadataDiff(security);
  }

  /** The map can also have records of the archives of other clusters, which do not count. */
  static boolean isNeeded(ClusterImage image) {
    return image.clusterVersion() >= ClusterBackup.SINCE_VERSION
        && ClusterProperties.withPrefix(image, PitrProperties.ARCHIVE_PREFIX).values().stream()
            .anyMatch(text -> text.contains(image.clusterId()));
  }

  @Override
  public void run(DataServices services) throws IOException, InterruptedException {
    try {
      while (services.map().await(MetadataArchiver::isNeeded, PERIOD_MAX)) {
        var period = new Period(services);
        Parallel.run(
            2,
            2,
            thread -> {
              if (thread == 0) {
                period.observe();
              } else {
                period.store();
              }
            });
      }
    } finally {
      failure = "";
    }
  }

  @Override
  public List<Finding> findings(DataServices services) {
    String current = failure;
    return current.isEmpty()
        ? List.of()
        : List.of(
            Finding.Check.BACKUPS.warning(
                List.of(),
                "Changes of the metadata are not being archived, so a cluster restore to a point in time would lack them: "
                    + current,
                "Check the object store and the master key."));
  }

  /** The changes that wait, which are complete up to an instant. */
  private record Batch(List<MetadataPages.Entry> entries, long closedMillis, boolean last) {}

  private final class Period {
    private final DataServices services;
    private final Metadata first;
    private final long startMillis;
    private final List<MetadataPages.Entry> waiting = new ArrayList<>();
    private long observedMillis;
    private long chars;
    private int writes;
    private boolean ended;

    Period(DataServices services) {
      this.services = services;
      this.startMillis = services.clock().millis();
      this.first = services.metadata().get();
      this.observedMillis = startMillis;
    }

    void observe() throws InterruptedException {
      var pause = Poll.of(Poll.NO_TIMEOUT, OBSERVE_PAUSE);
      var known = first;
      while (pause.pause()) {
        long version = known.image().version();
        var _ = services.map().await(image -> image.version() != version, IDLE_WAIT);
        long now = services.clock().millis();
        var current = services.metadata().get();
        boolean same =
            current.image().version() == known.image().version()
                && current.triggers().equals(known.triggers());
        if (!add(
            same ? Stream.empty() : diff.between(known, current, Math.max(now, closedMillis())),
            now,
            isNeeded(current.image()))) {
          return;
        }
        known = current;
      }
    }

    private synchronized long closedMillis() {
      return observedMillis;
    }

    /** Returns false if the period has ended instead. The next one starts with these changes. */
    private synchronized boolean add(
        Stream<MetadataPages.Entry> changes, long nowMillis, boolean needed) {
      var added = new ArrayList<MetadataPages.Entry>();
      for (var rest = changes.iterator(); rest.hasNext() && chars <= PERIOD_CHARS_MAX; ) {
        added.add(rest.next());
        chars += added.getLast().chars();
      }
      ended |=
          !needed
              || chars > PERIOD_CHARS_MAX
              || writes >= PERIOD_WRITES_MAX
              || nowMillis < observedMillis - ClusterTime.TOLERANCE_MILLIS;
      if (!ended) {
        waiting.addAll(added);
        observedMillis = Math.max(observedMillis, nowMillis);
      }
      return !ended;
    }

    private synchronized Batch peek() {
      return new Batch(List.copyOf(waiting), observedMillis, ended);
    }

    /**
     * Returns whether the period is complete. An old period ends only here, when it needs no
     * further write, because no change is observed until the last write has succeeded. That write
     * must be recent, or its head would not cover the time until the next period.
     */
    private synchronized boolean stored(Batch batch) {
      waiting.subList(0, batch.entries().size()).clear();
      writes += batch.entries().isEmpty() ? 0 : 1;
      boolean old =
          waiting.isEmpty()
              && batch.closedMillis() - startMillis > PERIOD_MAX.toMillis()
              && services.clock().millis() - batch.closedMillis()
                  < MetadataHistory.HEAD_INTERVAL.toMillis();
      ended |= old;
      return old || batch.last();
    }

    void store() throws InterruptedException {
      var pause = Poll.of(Poll.NO_TIMEOUT, STORE_INTERVAL);
      MetadataHistory.Head head = null;
      do {
        try {
          if (head == null) {
            head = storeFirstState();
          }
          var batch = peek();
          boolean complete = false;
          if (batch.last()
              || !batch.entries().isEmpty()
              || batch.closedMillis() - head.closedMillis()
                  >= MetadataHistory.HEAD_INTERVAL.toMillis()) {
            head = append(head.pages(), batch.entries().stream(), batch.closedMillis());
            complete = stored(batch);
          }
          failure = "";
          if (complete) {
            return;
          }
        } catch (IOException e) {
          if (Thread.interrupted()) {
            throw new InterruptedException();
          }
          if (failure.isEmpty()) {
            LOG.warn("Archiving the metadata will be retried: {}", TaskFailures.describe(e));
          }
          failure = TaskFailures.describe(e);
        }
      } while (pause.pause());
    }

    private MetadataHistory.Head storeFirstState() throws IOException {
      var pages =
          MetadataPages.empty(
              history().newPeriod(first.image().version(), startMillis),
              services.keys().create(KeyNames.MASTER));
      return append(pages, diff.between(Metadata.EMPTY, first, 0), startMillis);
    }

    private MetadataHistory.Head append(
        MetadataPages pages, Stream<MetadataPages.Entry> entries, long closedMillis)
        throws IOException {
      var history = history();
      var head =
          new MetadataHistory.Head(
              pages.append(history.store(), services.keys(), entries), closedMillis);
      history.write(head);
      return head;
    }

    private MetadataHistory history() throws IOException {
      return new MetadataHistory(services.stores().archive(), first.image().clusterId());
    }
  }
}
