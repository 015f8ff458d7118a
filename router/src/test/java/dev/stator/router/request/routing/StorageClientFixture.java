package dev.stator.router.request.routing;

import dev.stator.model.Bytes;
import dev.stator.model.table.KeyAttribute;
import dev.stator.model.table.KeyType;
import dev.stator.model.table.TableSchema;
import dev.stator.model.write.Outcome;
import dev.stator.proto.item.StorageReply;
import dev.stator.router.request.routing.exchange.RoutingLimits;
import dev.stator.router.support.memory.RequestMemory;
import dev.stator.runtime.concurrent.Scheduler;
import io.prometheus.client.CollectorRegistry;
import java.time.Duration;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** A {@link StorageClient} on scripted nodes, with one partition. */
@Execution(ExecutionMode.CONCURRENT)
abstract class StorageClientFixture {
  /** Longer than the test timeout: a test fails if the client waits this long. */
  static final long NEVER = Duration.ofHours(1).toMillis();

  static final RoutingLimits LIMITS = limits(NEVER, 1, 20);
  static final RoutingLimits SHORT_DEADLINE = new RoutingLimits(200, 100, 1, 20, 4, 100);
  static final TableSchema TABLE =
      new TableSchema(0x02000000, 1, "Songs", new KeyAttribute("pk", KeyType.S), null);
  static final Bytes KEY = Bytes.utf8("row key");
  static final Bytes COMMAND = Bytes.utf8("command");
  static final Outcome.Applied APPLIED = new Outcome.Applied(null, null, 0, 10, 1);
  static final Outcome FAILED = new Outcome.ConditionFailed(null, 0);
  static final StorageReply WRITTEN = new StorageReply.Written(APPLIED);

  final ScriptedNodes nodes = new ScriptedNodes();
  final CollectorRegistry registry = new CollectorRegistry();
  final RoutingMetrics metrics = new RoutingMetrics(registry);
  StorageClient client = client(LIMITS);

  static RoutingLimits limits(long attemptMillis, long firstPauseMillis, long pauseMaxMillis) {
    return new RoutingLimits(10 * NEVER, attemptMillis, firstPauseMillis, pauseMaxMillis, 4, 100);
  }

  StorageClient client(RoutingLimits limits) {
    return new StorageClient(
        ScriptedNodes::onePartition, nodes, limits, false, metrics, Scheduler.SYSTEM);
  }

  Outcome write() {
    return client.write(TABLE, KEY, _ -> COMMAND, RequestMemory.unlimited());
  }
}
