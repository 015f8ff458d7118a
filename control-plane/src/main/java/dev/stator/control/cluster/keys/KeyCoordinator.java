package dev.stator.control.cluster.keys;

import dev.stator.control.cluster.membership.ControlPlaneGroup;
import dev.stator.control.core.clock.ClusterClock;
import dev.stator.control.core.metadata.Metadata;
import dev.stator.control.core.metadata.MetadataResult;
import dev.stator.control.core.metadata.apply.PropertyRules;
import dev.stator.control.core.reconcile.ReconcileContext;
import dev.stator.control.core.reconcile.Reconciler;
import dev.stator.control.core.reconcile.table.TableReconciler;
import dev.stator.model.Bytes;
import dev.stator.model.cluster.ClusterImage;
import dev.stator.model.cluster.ClusterProperties;
import dev.stator.model.cluster.TableRecord;
import dev.stator.model.encryption.EncryptionState;
import dev.stator.model.encryption.KeyNames;
import dev.stator.model.encryption.KeyReport;
import dev.stator.model.encryption.KeyStatus;
import dev.stator.rpc.control.ControlPlaneClient;
import dev.stator.rpc.keys.CustomerKeyMonitor;
import dev.stator.rpc.keys.KeyReporter;
import dev.stator.rpc.keys.KeyWrapper;
import dev.stator.rpc.keys.MasterKeyWatch;
import dev.stator.runtime.health.Finding;
import dev.stator.runtime.lifecycle.BackgroundLoop;
import dev.stator.runtime.lifecycle.Closing;
import dev.stator.runtime.security.Security;
import io.prometheus.client.CollectorRegistry;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.function.BiConsumer;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Manages the keys of a secure cluster while this member leads. Thread-safe.
 *
 * <p>All state is in cluster properties ({@link EncryptionState}). {@link KeyPlanner} runs after
 * every change of the map or of a report, and {@link BarrierReconciler} sends the only orders.
 */
public final class KeyCoordinator implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(KeyCoordinator.class);
  private static final Duration TICK = Duration.ofSeconds(1);
  private static final int ATTEMPTS_MAX = 20;

  private final Security security;
  private final ControlPlaneGroup group;
  private final Supplier<Metadata> metadata;
  private final Supplier<List<String>> memberIds;
  private final Runnable wakeReconcilers;
  private final ClusterClock clock;
  private final Closing closing = new Closing();
  private final BackgroundLoop planner = closing.add(new BackgroundLoop("keys", this::plan));
  private final CustomerKeyMonitor customerKeys =
      closing.add(new CustomerKeyMonitor(planner::wake));
  private final RequestedKeys requestedKeys = new RequestedKeys();
  private final KeyDisposal disposal = new KeyDisposal();
  private final KeyReports reports;
  private final KeyWrapper wrapper;
  private final KeyStatusBuilder statusBuilder;
  private volatile EncryptionState lastState = EncryptionState.EMPTY;
  private volatile String writeProblem = "";

  public KeyCoordinator(
      Security security,
      ControlPlaneGroup group,
      Supplier<Metadata> metadata,
      Supplier<List<String>> memberIds,
      Runnable wakeReconcilers,
      ClusterClock clock) {
    this.security = security;
    this.group = group;
    this.metadata = metadata;
    this.memberIds = memberIds;
    this.wakeReconcilers = wakeReconcilers;
    this.clock = clock;
    this.reports = new KeyReports(() -> group.status().term(), System::nanoTime);
    this.wrapper = new KeyWrapper(security.masterKey(), customerKeys::wrappingKey);
    this.statusBuilder = new KeyStatusBuilder(security.masterKey());
  }

  /**
   * Starts the background work.
   *
   * @param controlPlane reaches this member, which names the leader
   * @return fails if this member was started with the wrong master key
   */
  public CompletionStage<Void> start(
      String memberId, ControlPlaneClient controlPlane, CollectorRegistry registry) {
    var metrics = new KeyMetrics(memberId, this::state, customerKeys);
    registry.register(metrics);
    closing.add(() -> registry.unregister(metrics));
    var reporter =
        closing.add(
            new KeyReporter(
                security,
                controlPlane,
                () -> memberId,
                () ->
                    new KeyReporter.Subject(
                        image(), customerKeys.checks(), KeyReport.DataKeyUse.NONE)));
    reporter.start();
    planner.start();
    return reporter.rejected();
  }

  /** Call this after every change of the map. Never blocks. */
  public void wake() {
    planner.wake();
  }

  public void accept(KeyReport report) {
    if (reports.accept(report)) {
      planner.wake();
      wakeReconcilers.run();
    }
  }

  public KeyStatus status() {
    var image = image();
    return statusBuilder.build(image, stateOf(image), census(image), writeProblem);
  }

  /** Returns the current problems with keys and Vault tokens. Only the leader knows them. */
  public List<Finding> findings(ClusterImage image) {
    return KeyFindings.of(image, stateOf(image), census(image));
  }

  /** One change by an administrator. It returns a map version that contains the change. */
  public interface Request {
    long run(KeyAdministration keys) throws InterruptedException;
  }

  /**
   * Runs a request so that it takes effect only in the given term, and once for its ID, which may
   * be empty.
   */
  public long administer(long term, Bytes requestId, Request request) throws InterruptedException {
    try {
      return request.run(
          new KeyAdministration(this, term, requestId, security.masterKey(), wrapper, clock));
    } catch (IllegalArgumentException refusal) {
      // The checks of a retry can fail because its first attempt has made the change.
      if (metadata.get().remembered().containsKey(requestId)) {
        return image().version();
      }
      throw refusal;
    }
  }

  public Reconciler barriers(TableReconciler tables) {
    return new BarrierReconciler(this::stateOf, this::census, tables);
  }

  /**
   * Whether a table that is being created or updated has the keys that its definition asks for. A
   * table whose customer key is unknown or revoked does not wait, so that it can still be deleted.
   */
  public boolean hasKeys(ClusterImage image, TableRecord table) {
    var state = stateOf(image);
    var keys = state.tables().get(table.tableUuid());
    if (keys == null || !keys.requestedKey().equals(requestedKeys.of(table))) {
      return false;
    }
    var wanted = state.customerKeys().get(keys.requestedKey());
    var actual = state.wrapperOf(keys);
    if (actual != null && !actual.accessible()) {
      return true;
    }
    if (wanted == null || !wanted.usable()) {
      return actual == null || !keys.requestedKey().equals(KeyNames.MASTER);
    }
    // A node that lacked the first key would encrypt with the cluster key, which is never revoked.
    return wanted.wraps(keys)
        && (table.status() != TableRecord.Status.CREATING
            || census(image).isLoaded(keys.ring().versions().getFirst()));
  }

  private Duration plan() {
    long term = group.servingTerm();
    var now = metadata.get();
    var image = now.image();
    customerKeys.accept(image);
    if (term == 0
        || image.clusterId().isEmpty()
        || image.clusterVersion() < ClusterProperties.SINCE_VERSION) {
      disposal.reset();
      return TICK;
    }
    var state = stateOf(image);
    var census = census(image);
    var destroyable = disposal.destroyable(state, census, !now.runningJobs().isEmpty());
    var edit =
        new KeyPlanner(
                image,
                state,
                census,
                destroyable,
                security.masterKey(),
                wrapper,
                requestedKeys,
                clock.time())
            .plan();
    try {
      var result = edit.isEmpty() ? new MetadataResult.Done() : commit(term, Bytes.EMPTY, edit);
      noteProblem(result);
    } catch (ReconcileContext.DeposedException e) {
      LOG.debug("Key management stops: {}", e.getMessage());
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    return TICK;
  }

  private void noteProblem(MetadataResult result) {
    String problem =
        result instanceof MetadataResult.Refused(var reason)
                && !result.equals(PropertyRules.CONFLICT)
            ? "The control plane cannot store keys: " + reason
            : "";
    if (!problem.isEmpty() && !problem.equals(writeProblem)) {
      LOG.error("{}", problem);
    }
    writeProblem = problem;
  }

  private MetadataResult commit(long term, Bytes requestId, KeyEdit edit)
      throws InterruptedException {
    var result = group.propose(term, requestId, edit.command());
    if (result instanceof MetadataResult.Done) {
      edit.warnings().forEach(warning -> LOG.warn("{}", warning));
    }
    return result;
  }

  /** Commits an administrator's change, and computes it again after a conflict. */
  long change(long term, Bytes requestId, BiConsumer<EncryptionState, KeyEdit> editor)
      throws InterruptedException {
    for (int attempt = 0; attempt < ATTEMPTS_MAX; attempt++) {
      var image = image();
      if (!EncryptionState.isEnabled(image)
          || !MasterKeyWatch.follow(security.masterKey(), image)) {
        throw new IllegalArgumentException(
            "Encryption is not set up yet. It needs cluster version 2 and the cluster's master key.");
      }
      var state = stateOf(image);
      var edit = new KeyEdit(state);
      editor.accept(state, edit);
      var result = commit(term, requestId, edit);
      if (result instanceof MetadataResult.Done) {
        return image().version();
      }
      if (result instanceof MetadataResult.Refused(var reason)
          && !result.equals(PropertyRules.CONFLICT)) {
        throw new IllegalArgumentException(reason);
      }
    }
    throw new IllegalArgumentException("Other changes of keys are in progress. Try again.");
  }

  EncryptionState state() {
    return stateOf(image());
  }

  KeyCensus census() {
    return census(image());
  }

  private EncryptionState stateOf(ClusterImage image) {
    var state = lastState.updated(image);
    lastState = state;
    return state;
  }

  private KeyCensus census(ClusterImage image) {
    return reports.census(image, memberIds.get());
  }

  private ClusterImage image() {
    return metadata.get().image();
  }

  @Override
  public void close() {
    closing.close();
  }
}
