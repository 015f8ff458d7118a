package dev.stator.storage.split;

import dev.stator.proto.node.PeerAddress;
import dev.stator.runtime.file.DurableFile;
import dev.stator.storage.failpoint.Failpoint;
import dev.stator.storage.feature.NodeContext;
import dev.stator.storage.range.StoredChild;
import dev.stator.storage.replica.CatalogEntry;
import dev.stator.storage.replica.OpenReplica;
import dev.stator.storage.replica.Replicas;
import dev.stator.storage.row.StoreException;
import dev.stator.storage.store.PartitionStore;
import dev.stator.storage.store.file.StoreFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Creates a node's replica of a child from the base in the parent's directory. */
final class ChildBootstrapper implements ChildReplicas {
  private static final Logger LOG = LoggerFactory.getLogger(ChildBootstrapper.class);

  private final NodeContext node;
  private final Replicas replicas;

  ChildBootstrapper(NodeContext node) {
    this.node = node;
    this.replicas = node.replicas();
  }

  @Override
  public boolean existsOrExisted(long childId) {
    return replicas.catalog().get(childId) != null;
  }

  @Override
  public void bootstrap(
      StoredChild child, OpenReplica parent, List<PeerAddress> peers, boolean campaign)
      throws IOException {
    replicas.awaited().expect(parent.partition().partitionId(), child.childId());
    var record = child.record(campaign ? node.nodeId() : child.voters().getFirst());
    var entry = new CatalogEntry(child.childId(), 0, 0, record, peers, true);
    var store = new FutureTask<>(() -> createStore(child, parent, entry));
    node.scheduler().fork("bootstrap-" + child.childId(), store);
    try {
      var replica = replicas.open(entry, state -> state.expect(store, parent.state()));
      LOG.info("Partition {} was bootstrapped from its base", child.childId());
      node.failpoints().reached(Failpoint.CHILD_OPEN);
      if (campaign) {
        replica.partition().log().campaign();
      }
    } catch (IOException | RuntimeException e) {
      closeWhenCreated(store);
      replicas.awaited().release(child.childId());
      if (StoreFiles.isDamage(e)) {
        // The parent's snapshots would spread the damage (I1), so both replicas are rebuilt.
        parent
            .state()
            .damaged(
                new StoreException("the base of partition " + child.childId() + " is damaged", e));
      }
      throw e;
    }
  }

  /**
   * Creates the child's durable store and adds it to the catalog. Its Raft group is created
   * meanwhile, but waits for this before it takes part in anything: a restart removes what the
   * catalog does not list, and a member must not forget its vote.
   */
  private PartitionStore createStore(StoredChild child, OpenReplica parent, CatalogEntry entry)
      throws IOException {
    var folder = replicas.folderOf(child.childId());
    folder.delete();
    SplitCheckpoint.copy(parent.folder().base(child.childId()), folder.current());
    if (parent.state().digests().isDisputed()) {
      DurableFile.replace(folder.disputed(), new byte[0]); // the child inherits the digest
    }
    if (Files.exists(parent.folder().copied())) {
      folder.markCopied(); // and the rows
    }
    var store = PartitionStore.openChild(folder.current(), node.resources());
    try {
      SplitCheckpoint.begin(store, child, parent.state().features());
      node.failpoints().reached(Failpoint.CHILD_COPIED);
      replicas.catalog().put(entry);
      node.failpoints().reached(Failpoint.CHILD_LISTED);
      return store;
    } catch (IOException | RuntimeException e) {
      store.close();
      throw e;
    }
  }

  private static void closeWhenCreated(FutureTask<PartitionStore> store) {
    try {
      store.get().close();
    } catch (ExecutionException notCreated) {
      // There is nothing to close.
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  @Override
  public void deleteBase(OpenReplica parent, long childId) throws IOException {
    parent.folder().deleteBase(childId);
  }
}
