package dev.stator.router.delivery.trigger;

import dev.stator.coordination.filter.EventPattern;
import dev.stator.model.trigger.TriggerRecord;
import dev.stator.model.trigger.TriggerSpec;
import dev.stator.model.trigger.TriggerStop;
import dev.stator.model.trigger.TriggerTarget;
import dev.stator.proto.trigger.HeldTriggers;
import dev.stator.proto.trigger.HeldTriggers.Held;
import dev.stator.proto.trigger.TriggerLeases;
import dev.stator.router.delivery.trigger.permit.TriggerPermit;
import dev.stator.router.delivery.trigger.permit.TriggerPermits;
import dev.stator.router.request.pipeline.Pipeline;
import dev.stator.router.request.table.Tables;
import dev.stator.router.support.memory.FairMemory;
import dev.stator.rpc.control.ControlPlaneUnavailableException;
import dev.stator.rpc.control.RefusedException;
import dev.stator.runtime.health.Finding;
import dev.stator.runtime.health.UnexpectedExceptions;
import dev.stator.runtime.lifecycle.BackgroundLoop;
import dev.stator.runtime.memory.MemoryAccount;
import dev.stator.runtime.security.tls.Authorities;
import io.prometheus.client.CollectorRegistry;
import java.net.URI;
import java.net.http.HttpClient;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executors;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs this router's triggers. About once a second it reports their progress to the control plane,
 * starts newly assigned triggers and stops revoked ones. On close it releases all leases, so that
 * other routers need not wait for them to expire.
 */
public final class Triggers implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(Triggers.class);
  private static final Duration INTERVAL = Duration.ofSeconds(1);
  private static final Duration CLOSING_INTERVAL = Duration.ofMillis(50);
  private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(5);
  private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(2);

  private final ControlPlane controlPlane;
  private final Function<TriggerSpec, StreamSource> sources;
  private final TriggerSecrets secrets;
  private final Function<TriggerRecord, TriggerPermit> permits;
  private final String router;
  private final boolean local;
  private final TriggerMetrics metrics;
  private final FairMemory memory;
  private final Pace pace;
  private final List<TriggerRun> runs = new ArrayList<>();
  private final BackgroundLoop loop =
      BackgroundLoop.virtual("triggers", new Polling()).withoutRetries();
  private volatile boolean closing;

  /** Created on first use, because it loads the trust store, which takes 60 ms of a start. */
  private volatile @Nullable HttpClient http;

  /** Reports progress to the control plane and returns this router's assignments. */
  public interface ControlPlane {
    TriggerLeases run(HeldTriggers held);
  }

  /**
   * @param router host:port/instance, unique for each start
   * @param local whether triggers may run commands and write files on this machine
   */
  Triggers(
      ControlPlane controlPlane,
      Function<TriggerSpec, StreamSource> sources,
      TriggerSecrets secrets,
      Function<TriggerRecord, TriggerPermit> permits,
      String router,
      boolean local,
      MemoryAccount memory,
      CollectorRegistry registry,
      Pace pace) {
    this.controlPlane = controlPlane;
    this.sources = sources;
    this.secrets = secrets;
    this.permits = permits;
    this.router = router;
    this.local = local;
    this.metrics = new TriggerMetrics(registry);
    this.memory = new FairMemory(memory);
    this.pace = pace;
    loop.start();
  }

  /** Starts running the triggers that the control plane assigns to this router. */
  public static Triggers start(
      ControlPlane controlPlane,
      Tables tables,
      Pipeline pipeline,
      InstantSource clock,
      TriggerSecrets secrets,
      TriggerPermits permits,
      String router,
      boolean local,
      MemoryAccount memory,
      CollectorRegistry registry) {
    return new Triggers(
        controlPlane,
        spec -> new TableStreamSource(tables, pipeline, clock, spec),
        secrets,
        permits::of,
        router,
        local,
        memory,
        registry,
        Pace.DEFAULT);
  }

  public List<Finding> findings() {
    return metrics.findings();
  }

  /** Once the router is closing, this polls until the leases are released, and ends the loop. */
  private final class Polling implements BackgroundLoop.Task {
    private long closeDeadlineNanos;

    @Override
    public Duration run() {
      if (closing) {
        stopRuns();
      }
      boolean reported = (!closing || !runs.isEmpty()) && poll();
      if (closing && (reported ? runs.isEmpty() : runs.stream().allMatch(TriggerRun::finished))) {
        loop.close(); // Other routers take over unreleased leases when those expire.
      }
      return closing ? CLOSING_INTERVAL : INTERVAL;
    }

    private void stopRuns() {
      if (closeDeadlineNanos == 0) {
        closeDeadlineNanos = System.nanoTime() + CLOSE_TIMEOUT.toNanos();
      }
      boolean late = System.nanoTime() - closeDeadlineNanos >= 0;
      runs.forEach(late ? TriggerRun::interrupt : TriggerRun::stop);
    }

    @Override
    public void stopped() {
      runs.forEach(TriggerRun::interrupt);
    }
  }

  /**
   * Reports progress and applies the response. Returns false if the control plane did not answer.
   */
  private boolean poll() {
    var polled = List.copyOf(runs);
    var held =
        polled.stream()
            .map(run -> {
              // Read this first, or progress made just before the run finished would be lost.
              boolean finished = run.finished();
              return new Held(run.tracker().progress(finished), run.tracker().health());
            })
            .toList();
    long polledNanos = System.nanoTime();
    try {
      var leases = controlPlane.run(new HeldTriggers(router, local, held, closing));
      for (int i = 0; i < polled.size(); i++) {
        handleResponse(polled.get(i), held.get(i), leases, polledNanos);
      }
      for (var taken : leases.taken()) {
        try {
          begin(taken, leases, polledNanos);
        } catch (RuntimeException | Error e) {
          UnexpectedExceptions.check("triggers", e);
          LOG.error("Failed to start trigger {}", taken.name(), e);
        }
      }
      return true;
    } catch (ControlPlaneUnavailableException | RefusedException e) {
      LOG.debug("Cannot get trigger assignments from the control plane: {}", e.getMessage());
    } catch (RuntimeException | Error e) {
      UnexpectedExceptions.check("triggers", e);
      LOG.error("Failed to poll trigger assignments", e);
    }
    return false;
  }

  private void handleResponse(TriggerRun run, Held held, TriggerLeases leases, long polledNanos) {
    run.tracker().stored(held.progress());
    if (held.progress().givesBack()) {
      runs.remove(run);
    } else if (leases.kept().contains(run.trigger().triggerId())) {
      run.lease().renew(polledNanos, leases.length());
    } else {
      run.stop();
    }
  }

  private void begin(TriggerRecord trigger, TriggerLeases leases, long polledNanos) {
    var spec = trigger.spec();
    var options = spec.options();
    var deadLetters = options.deadLetters();
    var lease = new TriggerLease();
    lease.renew(polledNanos, leases.length());
    var parts =
        new TriggerParts(
            trigger,
            sources.apply(spec),
            options.filters().stream().map(EventPattern::parse).toList(),
            destination(spec),
            deadLetters.isEmpty() ? null : new DeadLetters(Path.of(deadLetters)),
            spec.local() && !local
                ? () -> new TriggerStop(TriggerStop.Cause.NOT_ALLOWED, "")
                : permits.apply(trigger),
            lease,
            new TriggerProgressTracker(trigger),
            metrics,
            memory.newShare(),
            pace);
    LOG.info("Starting trigger {} of table {}", trigger.name(), spec.table());
    runs.add(new TriggerRun(parts, loop::wake).start());
  }

  private Destination destination(TriggerSpec spec) {
    var timeout = spec.options().timeout();
    return switch (spec.target()) {
      case TriggerTarget.Http(var url, var property) ->
          new HttpDestination(
              http(),
              URI.create(url),
              timeout,
              property.isEmpty() ? null : () -> secrets.header(property));
      case TriggerTarget.Command(var line) -> new CommandDestination(line, timeout);
      case TriggerTarget.Folder(var path) -> new FolderDestination(Path.of(path));
    };
  }

  private synchronized HttpClient http() {
    var client = http;
    if (client == null) {
      client =
          HttpClient.newBuilder()
              .version(HttpClient.Version.HTTP_1_1)
              .connectTimeout(CONNECT_TIMEOUT)
              .sslContext(Authorities.SYSTEM.context())
              .executor(Executors.newVirtualThreadPerTaskExecutor())
              .build();
      http = client;
    }
    return client;
  }

  @Override
  public void close() {
    closing = true;
    loop.wake();
    try {
      loop.join();
    } catch (InterruptedException e) {
      loop.close();
      Thread.currentThread().interrupt();
    }
    var client = http;
    if (client != null) {
      client.shutdownNow();
    }
  }
}
