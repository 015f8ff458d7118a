package dev.stator.deploy;

import static com.tngtech.archunit.base.DescribedPredicate.describe;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static org.junit.jupiter.api.Assertions.assertEquals;

import com.tngtech.archunit.core.domain.JavaAccess;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import dev.stator.runtime.concurrent.Scheduler;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** Code that the simulator runs must take time, threads and randomness from a {@link Scheduler}. */
class SimulatedCodeTest {
  /** Packages with their subpackages, and classes with their nested classes. */
  private static final List<String> SIMULATED =
      List.of(
          "control.core.metadata.apply",
          "control.core.reconcile.KeyedWorkQueue",
          "control.core.reconcile.PartitionLeaders",
          "control.core.reconcile.PolledOperation",
          "control.core.reconcile.ReconcileLoop",
          "control.core.reconcile.replica.StrayReplicaReconciler",
          "control.placement.job",
          "control.service.Leadership",
          "router.request.routing",
          "router.support.admission.RequestPermit",
          "rpc.map.PartitionLocationCache",
          "runtime.admission.AdmissionQueue",
          "runtime.admission.FairQueue",
          "runtime.admission.InFlightLimit",
          "storage.gsi",
          "storage.merge",
          "storage.node.LeaderAdminHandler",
          "storage.node.NodeOrderHandler",
          "storage.node.ReplicaLifecycle",
          "storage.node.ReplicaSeeder",
          "storage.replica.AwaitedChildren",
          "storage.replica.OrderTokens",
          "storage.replica.Replicas",
          "storage.service.ExchangeStream",
          "storage.serving.LagBackpressure",
          "storage.serving.WriteGate",
          "storage.split",
          "storage.stream.retention.StreamSweeper",
          "storage.ttl");

  /** Matches the full name of a method or constructor, with its parameter types. */
  private static final Pattern NONDETERMINISTIC =
      Pattern.compile(
          String.join(
              "|",
              "java.lang.System.(nanoTime|currentTimeMillis)",
              "java.time.\\w+.(now\\(\\)|system)",
              "java.lang.Thread.(<init>|of|start|sleep|join\\(\\w)",
              ".*\\.wait\\(",
              "java.util.concurrent.TimeUnit.(sleep|timed)",
              "java.util.concurrent.[\\w.]+\\(.*TimeUnit",
              "java.util.concurrent.locks.\\w+.(park|await)(Nanos|Until)",
              "java.util.concurrent.Complet\\w+.\\w+Async\\((?!.*Executor)",
              "java.util.concurrent.(Executors|ForkJoinPool|ThreadLocalRandom|\\w*PoolExecutor)",
              "java.[\\w.]+.parallel(Stream)?\\(",
              "java.[\\w.]+Random.<init>\\(\\)",
              "java.(lang.Math.random|util.UUID.randomUUID|util.Timer)",
              "java.util.Collections.shuffle\\(java.util.List\\)",
              ".*\\.BackgroundLoop.(<init>|virtual)\\(java.lang.String",
              ".*\\.Backoff.\\w+Jitter\\((java.time.Duration)?\\)",
              ".*\\.Poll.of\\("));

  @Test
  void simulatedCodeUsesOnlyTheScheduler() {
    for (var name : SIMULATED) {
      noClasses()
          .that(describe("are in " + name, (JavaClass type) -> isIn(type, "dev.stator." + name)))
          .should()
          .accessTargetWhere(
              describe("the target bypasses the Scheduler", SimulatedCodeTest::isNondeterministic))
          .check(ArchitectureTest.STATOR);
    }
  }

  @Test
  void theRuleMatchesEveryMethodOfTheSystemScheduler() {
    var unmatched = new TreeSet<String>();
    for (var method :
        new ClassFileImporter().importClass(Scheduler.SYSTEM.getClass()).getMethods()) {
      if (method.getAccessesFromSelf().stream().noneMatch(SimulatedCodeTest::isNondeterministic)) {
        unmatched.add(method.getName());
      }
    }
    assertEquals(Set.of("fork"), unmatched, "fork only calls another method of the scheduler");
  }

  private static boolean isIn(JavaClass type, String name) {
    return (type.getName().replace('$', '.') + ".").startsWith(name + ".");
  }

  private static boolean isNondeterministic(JavaAccess<?> access) {
    return NONDETERMINISTIC.matcher(access.getTarget().getFullName()).lookingAt();
  }
}
