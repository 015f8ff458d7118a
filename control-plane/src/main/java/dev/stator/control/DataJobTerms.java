package dev.stator.control;

import dev.stator.archive.file.ArchiveKeys;
import dev.stator.archive.store.ObjectStores;
import dev.stator.archive.task.StoreIdCache;
import dev.stator.control.core.nodes.NodeReports;
import dev.stator.control.core.reconcile.PartitionLeaders;
import dev.stator.control.core.reconcile.ReconcileLoop;
import dev.stator.control.data.datajob.DataJobSupervisor;
import dev.stator.control.data.datajob.DataServices;
import dev.stator.control.data.datajob.MapChanges;
import dev.stator.control.data.datajob.NodeTasks;
import dev.stator.control.data.replacement.ReplacementFence;
import dev.stator.model.cluster.RestorePoint;
import org.jspecify.annotations.Nullable;

/**
 * Creates the services that data jobs use during one term of this member's leadership. A replaced
 * cluster runs no data jobs.
 */
record DataJobTerms(
    MemberContext member,
    MapChanges map,
    NodeReports reports,
    ReconcileLoop.Confirmation confirmation,
    ObjectStores stores,
    ReplacementFence replacement)
    implements DataJobSupervisor.Terms {

  @Override
  public long current() {
    var status = member.leadership().status();
    return status.serving() && !replacement.isReplaced() ? status.term() : -1;
  }

  @Override
  public @Nullable DataServices confirm() throws InterruptedException {
    long term = current();
    var context = term < 0 ? null : confirmation.confirm();
    long fencingTerm = RestorePoint.of(member.image()).fencingTerm(term);
    return context == null
        ? null
        : new DataServices(
            map,
            member::metadata,
            context,
            new PartitionLeaders(reports),
            new NodeTasks(
                member::image,
                reports,
                member::fencedChannel,
                new StoreIdCache(stores),
                fencingTerm),
            stores,
            new ArchiveKeys(member.config().security(), member::image),
            member.clock());
  }
}
