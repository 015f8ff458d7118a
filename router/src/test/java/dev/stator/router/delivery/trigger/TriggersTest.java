package dev.stator.router.delivery.trigger;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import dev.stator.model.cluster.ClusterImage;
import dev.stator.model.trigger.TriggerOptions;
import dev.stator.model.trigger.TriggerProgress;
import dev.stator.model.trigger.TriggerRecord;
import dev.stator.model.trigger.TriggerSpec;
import dev.stator.model.trigger.TriggerStop;
import dev.stator.model.trigger.TriggerTarget;
import dev.stator.proto.trigger.HeldTriggers;
import dev.stator.proto.trigger.TriggerLeases;
import dev.stator.router.delivery.trigger.Endpoint.Answer;
import dev.stator.rpc.control.ControlPlaneUnavailableException;
import dev.stator.runtime.memory.MemoryAccount;
import dev.stator.runtime.security.Security;
import dev.stator.testing.Await;
import dev.stator.testing.Slow;
import io.prometheus.client.CollectorRegistry;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** Tests how a router acts on the control plane's trigger assignments. */
@Execution(ExecutionMode.CONCURRENT)
class TriggersTest {
  private final FakeStream stream = new FakeStream().open(1);
  private volatile @Nullable TriggerStop stop;
  private final Records controlPlane = new Records();

  /** Assigns one trigger to the first router that asks, and records the reports. */
  private static final class Records implements Triggers.ControlPlane {
    private TriggerRecord trigger = TriggerRecord.of(1, spec("http://127.0.0.1:1/"), 0);
    private Duration lease = Await.TIMEOUT;
    private final AtomicInteger requests = new AtomicInteger();
    private volatile @Nullable TriggerStop reported;
    private boolean silent;
    private boolean paused;

    synchronized void use(TriggerRecord trigger) {
      this.trigger = trigger;
    }

    synchronized void lease(Duration length) {
      this.lease = length;
    }

    synchronized void silent(boolean silent) {
      this.silent = silent;
    }

    synchronized void pause(boolean paused) {
      this.paused = paused;
    }

    synchronized TriggerRecord trigger() {
      return trigger;
    }

    @Override
    public synchronized TriggerLeases run(HeldTriggers held) {
      requests.incrementAndGet();
      if (silent) {
        throw new ControlPlaneUnavailableException("silent", new IllegalStateException());
      }
      held.held().forEach(each -> note(each.progress()));
      held.held().forEach(each -> reported = each.health().stop());
      boolean free = trigger.router().isEmpty() && !paused && !held.leaves();
      if (free) {
        trigger = trigger.taken(held.router());
      }
      return new TriggerLeases(
          lease,
          !free && trigger.router().equals(held.router()) && !paused ? Set.of(1L) : Set.of(),
          free ? List.of(trigger) : List.of());
    }

    private void note(TriggerProgress progress) {
      if (progress.token() == trigger.token()) {
        var places = new java.util.HashMap<>(trigger.places());
        places.putAll(progress.moved());
        trigger = trigger.at(trigger.begun() || progress.begun(), places);
        trigger = progress.givesBack() ? trigger.givenBack() : trigger;
      }
    }
  }

  private static TriggerSpec spec(String url) {
    return new TriggerSpec("0", "r", "t", "l", new TriggerTarget.Http(url), TriggerOptions.DEFAULT);
  }

  private Triggers router(String name) {
    return router(name, /* local= */ true);
  }

  private Triggers router(String name, boolean local) {
    return new Triggers(
        controlPlane,
        spec -> stream,
        new TriggerSecrets(() -> ClusterImage.EMPTY, Security.NONE),
        _ -> () -> stop,
        name,
        local,
        new MemoryAccount(30 << 20),
        new CollectorRegistry(),
        Rig.PACE);
  }

  private static List<Long> came(Endpoint endpoint) {
    return endpoint.events().stream().flatMap(List::stream).toList();
  }

  @Test
  void latestBeginsWhereTheStreamWasWhenItWasPutOnRecord() throws Exception {
    stream.put(1);
    stream.close(1, 2);
    stream.put(2);
    try (var endpoint = new Endpoint(event -> Answer.TAKEN)) {
      controlPlane.use(TriggerRecord.of(1, spec(endpoint.url().toString()), 0));
      try (var _ = router("a")) {
        Await.until("it has begun", () -> controlPlane.trigger().begun());
        long first = stream.put(2);
        Await.until("it came", () -> came(endpoint).contains(first));
        assertEquals(List.of(first), came(endpoint));
      }
    }
  }

  @Test
  void aStoppedTriggerGetsItsPositionAndLosesNothing() throws Exception {
    stream.put(1);
    stop = new TriggerStop(TriggerStop.Cause.CREATOR_DENIED, "arn");
    try (var endpoint = new Endpoint(event -> Answer.TAKEN)) {
      controlPlane.use(TriggerRecord.of(1, spec(endpoint.url().toString()), 0));
      try (var _ = router("a")) {
        Await.until("it has begun", () -> controlPlane.trigger().begun());
        assertEquals(stop, controlPlane.reported);
        long first = stream.put(1);
        stream.close(1, 2);
        long second = stream.put(2);
        awaitLeaseRequests(1);
        assertEquals(List.of(), came(endpoint));
        stop = null;
        Await.until("it continues", () -> came(endpoint).contains(second));
        assertEquals(List.of(first, second), came(endpoint));
        Await.until("it reports that", () -> controlPlane.reported == null);
      }
    }
  }

  @Test
  void aBatchIsNotRetriedWhileTheTriggerIsStopped() throws Exception {
    var options = new Rig.Options();
    long first = stream.put(1);
    try (var endpoint =
            new Endpoint(event -> {
              options.stop = new TriggerStop(TriggerStop.Cause.CREATOR_DENIED, "arn");
              return new Answer(500, "", Map.of());
            });
        var rig = new Rig(stream, endpoint, options)) {
      Await.until("it fails", () -> rig.metric("stator_trigger_failures_total") > 0);
      Await.throughout(
          "it is not retried",
          Rig.PACE.longestRetry().multipliedBy(10),
          () -> rig.metric("stator_trigger_failures_total") == 1);
      endpoint.answer(event -> Answer.TAKEN);
      options.stop = null;
      Await.until("it continues", () -> rig.next(1) > first);
      assertEquals(1, rig.metric("stator_trigger_changes_total"));
    }
  }

  @Test
  void aRouterWithoutLocalTriggersOnlyStoresTheirPosition(@TempDir Path directory) {
    var folder = directory.resolve("changes");
    controlPlane.use(
        TriggerRecord.of(
            1, spec("http://h/").withTarget(new TriggerTarget.Folder(folder.toString())), 0));
    try (var _ = router("a", /* local= */ false)) {
      Await.until("it has begun", () -> controlPlane.trigger().begun());
      assertEquals(new TriggerStop(TriggerStop.Cause.NOT_ALLOWED, ""), controlPlane.reported);
      stream.put(1);
      awaitLeaseRequests(1);
    }
    assertFalse(Files.exists(folder));
    try (var _ = router("b")) {
      Await.until("the record is written", () -> Files.exists(folder));
    }
  }

  @Test
  void whatAClosedRouterGivesBackAnotherGoesOnWith() throws Exception {
    try (var endpoint = new Endpoint(event -> Answer.TAKEN)) {
      controlPlane.use(TriggerRecord.of(1, spec(endpoint.url().toString()), 0));
      var all = new ArrayList<Long>();
      for (var name : List.of("a", "b", "c")) {
        try (var _ = router(name)) {
          Await.until("it has begun", () -> controlPlane.trigger().begun());
          for (int i = 0; i < 10; i++) {
            all.add(stream.put(1));
          }
          Await.until("they came", () -> came(endpoint).containsAll(all));
        }
        assertEquals("", controlPlane.trigger().router(), "it was given back");
        all.add(stream.put(1));
      }
      all.removeLast();
      assertEquals(all, came(endpoint), "each once and in order");
      assertEquals(3, controlPlane.trigger().token());
    }
  }

  @Test
  void aPausedTriggerDeliversNothingUntilItIsResumed() throws Exception {
    try (var endpoint = new Endpoint(event -> Answer.TAKEN)) {
      controlPlane.use(TriggerRecord.of(1, spec(endpoint.url().toString()), 0));
      try (var _ = router("a")) {
        Await.until("it has begun", () -> controlPlane.trigger().begun());
        long first = stream.put(1);
        Await.until("it came", () -> came(endpoint).contains(first));
        controlPlane.pause(true);
        Await.until("it is given back", () -> controlPlane.trigger().router().isEmpty());
        long second = stream.put(1);
        assertFalse(came(endpoint).contains(second));
        controlPlane.pause(false);
        Await.until("it goes on", () -> came(endpoint).contains(second));
        assertEquals(List.of(first, second), came(endpoint));
      }
    }
  }

  @Test
  @Slow
  void aRouterWithoutALeaseWaits() throws Exception {
    try (var endpoint = new Endpoint(event -> Answer.TAKEN)) {
      controlPlane.use(TriggerRecord.of(1, spec(endpoint.url().toString()), 0));
      try (var _ = router("a")) {
        Await.until("it has begun", () -> controlPlane.trigger().begun());
        stream.put(1);
        Await.until(
            "the delivery is recorded",
            () -> controlPlane.trigger().places().get(FakeStream.id(1)).next().index() == 2);
        // the lease has already expired when it is granted
        controlPlane.lease(Duration.ZERO);
        awaitLeaseRequests(2);
        controlPlane.silent(true);
        long last = LongStream.range(0, 5).map(i -> stream.put(1)).max().orElseThrow();
        awaitLeaseRequests(1);
        assertFalse(came(endpoint).contains(last));
        controlPlane.lease(Await.TIMEOUT);
        controlPlane.silent(false);
        Await.until("all came", () -> came(endpoint).contains(last));
        assertEquals(LongStream.rangeClosed(1, last).boxed().toList(), came(endpoint));
      }
    }
  }

  /** The router has applied one answer by the time it sends the next request. */
  private void awaitLeaseRequests(int count) {
    int expected = controlPlane.requests.get() + count;
    Await.until("the router asks for its leases", () -> controlPlane.requests.get() >= expected);
  }
}
