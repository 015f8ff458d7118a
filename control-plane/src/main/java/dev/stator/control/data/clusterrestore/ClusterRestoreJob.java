package dev.stator.control.data.clusterrestore;

import dev.stator.control.core.metadata.Metadata;
import dev.stator.control.data.clusterbackup.ClusterObjects;
import dev.stator.control.data.clusterbackup.HeartbeatWriter;
import dev.stator.control.data.clusterbackup.SavedMetadata;
import dev.stator.control.data.datajob.DataJobHandler;
import dev.stator.control.data.datajob.DataServices;
import dev.stator.control.data.datajob.JobContext;
import dev.stator.control.data.replacement.ReplacementMarker;
import dev.stator.model.cluster.ClusterImage;
import dev.stator.model.cluster.PropertyChange;
import dev.stator.model.clusterbackup.ClusterRestore;
import dev.stator.model.clusterbackup.RestoreRequest;
import dev.stator.model.datajob.JobProgress;
import dev.stator.model.tablebackup.BackupSchedule;
import dev.stator.proto.tablebackup.ClusterBackupRecords;
import dev.stator.runtime.retry.Poll;
import dev.stator.runtime.security.Security;
import dev.stator.runtime.text.Figures;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Restores an empty cluster from the object store. It writes nothing that belongs to the source,
 * except that a replacement marks the damaged backups that it finds, and leaves a {@link
 * ReplacementMarker}.
 *
 * <ol>
 *   <li>{@link SourcePlanner} finds the metadata and each table's items. A dry run ends here.
 *   <li>{@link TableRestores} creates and loads the tables, without streams and time to live.
 *   <li>When all items are in place, {@link TableConfiguration} adds what acts on them.
 *   <li>Cluster settings and schedules follow, and identities come last. On a secure cluster, no
 *       application can therefore read or write a half-restored state.
 * </ol>
 *
 * <p>Every step can be repeated, so a new leader runs the job again. A failed or cancelled job
 * keeps its finished tables, and the {@link ClusterRestore} lets a later job continue with the same
 * source. A job that starts over deletes those tables once its own plan is accepted.
 *
 * <p>A drill leaves out time to live, triggers, Kinesis destinations, schedules and point-in-time
 * recovery. Paired regions are never saved, so no restore joins them. A request for some tables
 * goes to {@link ChosenTablesRestore}.
 */
public final class ClusterRestoreJob implements DataJobHandler {
  private static final Logger LOG = LoggerFactory.getLogger(ClusterRestoreJob.class);
  private static final Duration ROUTER_TIMEOUT = Duration.ofSeconds(15);

  private final Security security;
  private final RestoreActions actions;

  public ClusterRestoreJob(Security security, RestoreActions actions) {
    this.security = security;
    this.actions = actions;
  }

  @Override
  public void run(JobContext context) throws IOException, InterruptedException {
    var services = context.services();
    var request = ClusterBackupRecords.request(context.job());
    if (!request.wholeCluster()) {
      new ChosenTablesRestore(context, request, actions).run();
      return;
    }
    var earlier = continued(context, request);
    var plan =
        context.remember(
            "plan", SourcePlan.class, () -> new SourcePlanner(context, request).plan(earlier));
    if (ClusterBackupRecords.report(context.job()) == null) {
      context.record(ClusterBackupRecords.attributes(plan.report()));
    }
    if (earlier == null) {
      requireEmpty(services.metadata().get(), discardedJobs(services.image(), request));
    }
    if (plan.report().problemCount() > 0 && !request.allowPartial()) {
      throw SourceChoice.refused(
          "The source cannot be restored exactly. Choose another one%s, or accept the listed problems with --allow-partial."
              .formatted(earlier == null ? "" : " with --start-over"));
    }
    if (!request.dryRun()) {
      var heartbeats = requireStopped(context, request, plan.source().clusterId());
      if (earlier == null) {
        TableRestores.discard(context, discardedJobs(services.image(), request));
        update(
            context,
            _ ->
                ClusterRestore.of(request, context.job().id())
                    .with(ClusterRestore.Phase.LOADING, plan.source()));
      }
      restore(context, request, plan, heartbeats);
    }
  }

  private void restore(
      JobContext context,
      RestoreRequest request,
      SourcePlan plan,
      Set<ClusterObjects.Heartbeat> heartbeats)
      throws IOException, InterruptedException {
    var services = context.services();
    var metadata =
        plan.metadata().read(services.stores().archive(), services.keys(), plan.metadataMillis());
    var jobIds = state(context).jobIds();
    if (state(context).phase() == ClusterRestore.Phase.LOADING) {
      addCustomerKeys(services, metadata);
      var archives = new SourceArchives(services, plan.source().clusterId());
      accept(
          context,
          request,
          plan,
          new TableRestores(context, actions, metadata, jobIds, archives).run(plan.tables()));
      update(context, state -> state.with(ClusterRestore.Phase.CONFIGURING, plan.source()));
    } else {
      var absent =
          plan.tables().stream()
              .map(SourcePlan.TableSource::tableKey)
              .filter(key ->
                  !TableRestores.isRestored(
                      services.image(), services.image().tables().get(key), jobIds))
              .map(key -> key + " is left out. It was not loaded, or has been deleted since.")
              .toList();
      accept(context, request, plan, new TableRestores.Outcome(absent, List.of()));
    }
    if (replacesAnother(services, request, plan.source().clusterId())) {
      requireUnchanged(services, plan.source().clusterId(), heartbeats);
      new ReplacementMarker(services.image().clusterId(), services.clock().millis())
          .write(services.stores().archive(), plan.source().clusterId());
    }
    var loaded = context.progress();
    var image = services.image();
    var tableKeys =
        plan.tables().stream()
            .map(SourcePlan.TableSource::tableKey)
            .filter(key -> TableRestores.isRestored(image, image.tables().get(key), jobIds))
            .toList();
    new TableConfiguration(context, metadata, security, request, tableKeys).run();
    restoreClusterProperties(services, metadata, request.drill());
    context.progress(loaded);
    var finished = state(context).with(ClusterRestore.Phase.FINISHED, plan.source());
    if (!context.end(null, List.of(ClusterBackupRecords.put(services.image(), finished)))) {
      throw new IOException("The end of the restore was not recorded");
    }
  }

  /** Reports the problems of the load, and fails unless the operator has accepted problems. */
  private static void accept(
      JobContext context, RestoreRequest request, SourcePlan plan, TableRestores.Outcome outcome)
      throws IOException, InterruptedException {
    int problems = outcome.failures().size() + outcome.inexact().size();
    if (problems == 0) {
      return;
    }
    context.record(
        ClusterBackupRecords.attributes(
            plan.report()
                .with(outcome.inexact(), 0)
                .with(outcome.failures(), outcome.failures().size())));
    if (!request.allowPartial()) {
      throw SourceChoice.refused(
          "%s could not be loaded exactly. The others are kept. Remove the cause and repeat the command, or add --allow-partial.%s"
              .formatted(
                  Figures.count(problems, "table"),
                  state(context).canStartOver()
                      ? " To use an earlier source instead, add --start-over."
                      : ""));
    }
  }

  /** A table whose key cannot be added fails with a message that names the key. */
  private void addCustomerKeys(DataServices services, SavedMetadata metadata)
      throws InterruptedException {
    for (var key : KeyCheck.missingCustomerKeys(services.image(), metadata).entrySet()) {
      try {
        actions.addCustomerKey(services.reconcile().term(), key.getKey(), key.getValue());
      } catch (IllegalArgumentException e) {
        LOG.warn("The customer key {} was not restored: {}", key.getKey(), e.getMessage());
      }
    }
  }

  private void restoreClusterProperties(
      DataServices services, SavedMetadata metadata, boolean drill)
      throws IOException, InterruptedException {
    var changes = new ArrayList<PropertyChange>();
    for (String prefix :
        drill
            ? List.of(SavedMetadata.SETTINGS)
            : List.of(SavedMetadata.SETTINGS, BackupSchedule.PREFIX)) {
      metadata
          .properties(prefix)
          .forEach(
              (key, value) -> changes.add(PropertyChange.put(key, value.stored(security, key))));
    }
    var identities =
        IdentityChanges.of(
            services.image(), metadata.properties(SavedMetadata.IDENTITIES), security, drill);
    changes.addAll(identities.first());
    PropertyBatches.apply(services, changes);
    PropertyBatches.applyAtomically(services, identities.last());
    if (!services.map().await(image -> !IdentityChanges.awaitsRouter(image), ROUTER_TIMEOUT)) {
      LOG.warn(
          "This cluster's own administrator key works again once a router with its admin.bootstrap file runs");
    }
  }

  /** Returns the source that an earlier attempt has begun to restore, or null. */
  private static RestoreRequest.@Nullable Source continued(
      JobContext context, RestoreRequest request) {
    var image = context.services().image();
    var state = request.dryRun() ? ClusterBackupRecords.restore(image) : state(context);
    return state != null
            && request.continues(state.request())
            && (!request.dryRun() || state.isHalfDone(image))
            && (!request.startOver() || state.jobIds().getFirst().equals(context.job().id()))
        ? state.resolved()
        : null;
  }

  /** Returns the earlier jobs whose tables a request deletes. */
  private static List<String> discardedJobs(ClusterImage image, RestoreRequest request) {
    var state = ClusterBackupRecords.restore(image);
    return request.startOver() && state != null && state.canStartOver()
        ? state.jobIds()
        : List.of();
  }

  private static ClusterRestore state(JobContext context) {
    var state = ClusterBackupRecords.restore(context.services().image());
    if (state == null || !state.jobIds().getLast().equals(context.job().id())) {
      throw SourceChoice.refused("No administrator has requested this restore.");
    }
    return state;
  }

  private static void update(JobContext context, UnaryOperator<ClusterRestore> edit)
      throws IOException, InterruptedException {
    var basis = context.services().image();
    PropertyBatches.applyAtomically(
        context.services(), List.of(ClusterBackupRecords.put(basis, edit.apply(state(context)))));
  }

  private static void requireEmpty(Metadata metadata, List<String> discardedJobs) {
    var image = metadata.image();
    String found =
        image.tables().values().stream()
                .anyMatch(table -> !TableRestores.isRestored(image, table, discardedJobs))
            ? "tables"
            : !metadata.triggers().isEmpty()
                ? "triggers"
                : IdentityChanges.hasOwnIdentities(image)
                    ? "users, groups, roles or policies"
                    : null;
    if (found != null) {
      throw SourceChoice.refused(
          "This cluster has " + found + ", and only an empty cluster can be restored.");
    }
  }

  /**
   * Two clusters must not both run the triggers, so a replacement waits until the source is silent.
   */
  private static Set<ClusterObjects.Heartbeat> requireStopped(
      JobContext context, RestoreRequest request, String clusterId)
      throws IOException, InterruptedException {
    var services = context.services();
    var objects = new ClusterObjects(services.stores().archive());
    Set<ClusterObjects.Heartbeat> first =
        replacesAnother(services, request, clusterId) ? objects.heartbeats(clusterId) : Set.of();
    if (!first.isEmpty()) {
      context.progress(
          new JobProgress("checking that the old cluster has stopped", 0, 0, 0, 0, ""));
      // The heartbeat's own time is of another cluster's clock, so only a change counts.
      var poll = Poll.of(HeartbeatWriter.TIMEOUT, Duration.ofMillis(500));
      while (poll.pause()) {
        requireUnchanged(services, clusterId, first);
      }
    }
    return first;
  }

  private static boolean replacesAnother(
      DataServices services, RestoreRequest request, String clusterId) {
    return !request.drill() && !clusterId.equals(services.image().clusterId());
  }

  private static void requireUnchanged(
      DataServices services, String clusterId, Set<ClusterObjects.Heartbeat> first)
      throws IOException {
    if (!first.equals(new ClusterObjects(services.stores().archive()).heartbeats(clusterId))) {
      throw SourceChoice.refused(
          "The cluster "
              + clusterId
              + " is still running. Use --drill beside a running cluster, or stop it first.");
    }
  }

  @Override
  public void abort(JobContext context) {
    // Finished tables stay for the next attempt. The AbandonedLoadReconciler deletes the others.
  }
}
