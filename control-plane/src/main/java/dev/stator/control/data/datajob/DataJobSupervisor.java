package dev.stator.control.data.datajob;

import dev.stator.control.core.reconcile.ReconcileContext;
import dev.stator.model.cluster.ClusterProperties;
import dev.stator.model.datajob.DataJob;
import dev.stator.runtime.health.Finding;
import dev.stator.runtime.health.UnexpectedExceptions;
import dev.stator.runtime.lifecycle.EssentialTask;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Starts the jobs and standing loops when this member becomes the leader, and stops them when it no
 * longer is.
 */
public final class DataJobSupervisor implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(DataJobSupervisor.class);
  private static final Duration TICK = Duration.ofMillis(500);

  private final Terms terms;
  private final MapChanges map;
  private final Map<DataJob.Kind, DataJobHandler> handlers;
  private final List<ControlService> loops;
  private final boolean lazy;
  private final Thread thread;
  private volatile @Nullable DataServices leading;
  private volatile boolean closed;

  /** This member's leadership. */
  public interface Terms {
    /** Returns the term in which this member believes that it leads, or -1. */
    long current();

    /** Has a majority confirm the leadership. Returns null if it does not. */
    @Nullable DataServices confirm() throws InterruptedException;
  }

  /**
   * @param lazy whether the loops wait until the object store is first used
   */
  public DataJobSupervisor(
      Terms terms,
      MapChanges map,
      Map<DataJob.Kind, DataJobHandler> handlers,
      List<ControlService> loops,
      boolean lazy) {
    this.lazy = lazy;
    this.terms = terms;
    this.map = map;
    this.handlers = Map.copyOf(handlers);
    this.loops = List.copyOf(loops);
    this.thread = Thread.ofVirtual().name("data-jobs").start(new EssentialTask(this::run));
  }

  private void run() {
    try {
      while (!closed) {
        long version = map.image().version();
        long term = terms.current();
        var services =
            term < 0 || map.image().clusterVersion() < ClusterProperties.SINCE_VERSION
                ? null
                : terms.confirm();
        if (services != null) {
          lead(term, services);
        }
        awaitChange(version);
      }
    } catch (InterruptedException e) {
      LOG.debug("The member is closing");
    }
  }

  private void lead(long term, DataServices services) throws InterruptedException {
    try (var work =
        new LeaderTerm(
            services, handlers, services.stores().isConfigured() ? loops : List.of(), lazy)) {
      leading = services;
      while (!closed && terms.current() == term) {
        long version = map.image().version();
        try {
          work.reconcile();
        } catch (IOException | ReconcileContext.DeposedException e) {
          LOG.info("The progress of jobs was not saved: {}", e.getMessage());
        } catch (RuntimeException e) {
          UnexpectedExceptions.check("data-jobs", e);
          LOG.error("Failed to start jobs", e);
        }
        awaitChange(version);
      }
    } finally {
      leading = null;
    }
  }

  /** Returns the findings of a standing loop, or none while the loops do not run. */
  public List<Finding> findings(ControlService loop) {
    var services = leading;
    return services == null || !services.stores().isConfigured()
        ? List.of()
        : loop.findings(services);
  }

  private void awaitChange(long version) throws InterruptedException {
    map.await(image -> image.version() != version, TICK);
  }

  @Override
  public void close() {
    closed = true;
    thread.interrupt();
  }
}
