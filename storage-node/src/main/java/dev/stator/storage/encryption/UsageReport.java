package dev.stator.storage.encryption;

import dev.stator.model.encryption.EncryptionState;
import dev.stator.model.encryption.KeyUsage;
import dev.stator.model.encryption.WrappedKey;
import dev.stator.storage.partition.PartitionStateMachine;
import dev.stator.storage.row.ValueCodec;
import dev.stator.storage.store.KeyUse;
import dev.stator.storage.store.PartitionStore;
import dev.stator.storage.table.TableRows;
import dev.stator.storage.vector.VectorFeature;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;

/** Collects one {@link KeyUsage} from the replicas of a node. Used by one thread. */
final class UsageReport {
  /** A table's items in one replica, and how many of them are done. */
  private record Share(int tableId, PartitionStore store, boolean pending, long scannedRows) {}

  private final EncryptingCodec codec;
  private final EncryptionState keys;
  private final Set<Integer> retired;
  private final Set<Integer> needed = new HashSet<>();
  private final Set<Integer> pendingTables = new HashSet<>();
  private final List<Share> shares = new ArrayList<>();
  private final Set<Long> partitionsWithCopies = new TreeSet<>();
  private int replicas;
  private int plainReplicas;
  private boolean incomplete;
  private boolean hasUnreadableReplica;

  UsageReport(EncryptingCodec codec, EncryptionState keys) {
    this.codec = codec;
    this.keys = keys;
    this.retired = keys.retiredKeyIds();
  }

  /** Adds files whose keys are not known, such as a snapshot. */
  void addUnknown() {
    incomplete = true;
  }

  /** Adds the snapshots or split bases in a replica's directory. */
  void addCopies(long partitionId) {
    addUnknown();
    partitionsWithCopies.add(partitionId);
  }

  /** Returns a sentence for each of the first partitions whose copies delay the work. */
  List<String> waits(boolean unknownMayBePlain) {
    if (retired.isEmpty() && !unknownMayBePlain) {
      return List.of();
    }
    return partitionsWithCopies.stream()
        .limit(Reencryptor.WAITS_REPORTED_MAX)
        .map(
            id -> "Re-encryption of partition " + id + " waits for a snapshot transfer or a split.")
        .toList();
  }

  /** Adds a replica that cannot be read. It may hold rows of any table under a retired key. */
  void addUnreadableReplica() {
    addUnknown();
    hasUnreadableReplica = true;
  }

  /**
   * @param oldestLogKeyId see {@link LogCleaner#oldestKeyId}
   */
  void add(PartitionStateMachine state, int oldestLogKeyId, long scannedRows) {
    var store = state.store();
    var policy = new RewritePolicy(codec, state);
    var pending = new HashSet<Integer>();
    Predicate<KeyUse> isOutdated = use -> retired.contains(use.keyId()) || policy.needsRewrite(use);
    var uses = new HashSet<>(store.keys().uses());
    uses.addAll(state.features().get(VectorFeature.class).keyUses(isOutdated));
    for (var use : uses) {
      needed.add(use.keyId());
      if (isOutdated.test(use)) {
        pending.add(policy.tableOf(use));
      }
    }
    keys.clusterKey().retired().stream()
        .map(WrappedKey::id)
        .filter(keyId -> keyId >= oldestLogKeyId)
        .forEach(needed::add);
    boolean plain =
        store.keys().hasPlainValues()
            || uses.stream().anyMatch(use -> use.keyId() == ValueCodec.NO_KEY)
            || state.logKeys().oldestKeyId() == ValueCodec.NO_KEY;
    replicas++;
    plainReplicas += plain ? 1 : 0;
    for (var table : state.reader().tables()) {
      var share =
          new Share(
              table.tableId(), store, plain || pending.contains(table.tableId()), scannedRows);
      shares.add(share);
      if (share.pending) {
        pendingTables.add(table.tableId());
      }
    }
  }

  boolean hasRetiredKeys() {
    return !retired.isEmpty();
  }

  boolean hasPlaintext() {
    return plainReplicas > 0;
  }

  boolean isComplete() {
    return !incomplete;
  }

  /**
   * @param unknownMayBePlain whether files with unknown keys may also hold plaintext
   */
  KeyUsage build(boolean unknownMayBePlain) {
    var progress = new HashMap<Integer, KeyUsage.Progress>();
    for (var share : shares) {
      if (pendingTables.contains(share.tableId)) {
        // One more unit stands for the compaction, so that a pending replica is never complete.
        long total = TableRows.count(share.store, share.tableId).items() + 1;
        long done = share.pending ? Math.min(share.scannedRows, total - 1) : total;
        progress.merge(share.tableId, new KeyUsage.Progress(done, total), KeyUsage.Progress::plus);
      }
    }
    if (hasUnreadableReplica) {
      keys.tables().values().stream()
          .filter(table -> !table.dropped() && !table.ring().retired().isEmpty())
          .forEach(table ->
              progress.merge(
                  table.tableId(), new KeyUsage.Progress(0, 1), KeyUsage.Progress::plus));
    }
    if (hasPlaintext() || (incomplete && unknownMayBePlain)) {
      progress.put(
          KeyUsage.ANY_PLAINTEXT,
          new KeyUsage.Progress(replicas - plainReplicas, replicas + (incomplete ? 1L : 0)));
    }
    needed.retainAll(retired);
    return new KeyUsage(incomplete ? retired : needed, progress);
  }
}
