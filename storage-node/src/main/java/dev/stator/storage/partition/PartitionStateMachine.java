package dev.stator.storage.partition;

import dev.stator.model.feed.SkewPeriod;
import dev.stator.model.settings.ScrubSettings;
import dev.stator.model.write.Outcome;
import dev.stator.proto.item.ReplicaVersion;
import dev.stator.proto.log.CommandCodec;
import dev.stator.proto.log.LogCommand;
import dev.stator.proto.node.RunningDigest;
import dev.stator.proto.node.SnapshotProgress;
import dev.stator.replication.DiskNotice;
import dev.stator.replication.LogPosition;
import dev.stator.replication.Peer;
import dev.stator.replication.ReplicatedState;
import dev.stator.runtime.concurrent.Scheduler;
import dev.stator.storage.failpoint.Failpoint;
import dev.stator.storage.partition.environment.ApplyMeter;
import dev.stator.storage.partition.environment.ReplicaEnvironment;
import dev.stator.storage.partition.file.LogKeys;
import dev.stator.storage.partition.file.StoreOpener;
import dev.stator.storage.read.PartitionReader;
import dev.stator.storage.read.ReplicaEmptyException;
import dev.stator.storage.row.StoreException;
import dev.stator.storage.row.StoredPosition;
import dev.stator.storage.row.StoredRange;
import dev.stator.storage.row.StoredVoters;
import dev.stator.storage.row.ValueCodec;
import dev.stator.storage.store.PartitionStore;
import dev.stator.storage.store.StoreResources;
import dev.stator.storage.store.file.ReplicaFolder;
import dev.stator.storage.table.TableAccess;
import dev.stator.storage.verify.CopyStatus;
import dev.stator.storage.verify.DigestHistory;
import dev.stator.storage.verify.Verifications;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The replicated state of one replica: opens its store, applies entries, and installs snapshots.
 * Nothing else writes to the store.
 *
 * <p>Only the decoded commands, the proposer's stamp and the store decide what an entry does. Each
 * command is checked against the range, the schema and the clock when it is applied, whatever was
 * checked before it was proposed. An entry that cannot be decoded or written stops the replica: the
 * failure is reported and thrown, never skipped.
 */
public final class PartitionStateMachine implements ReplicatedState<Outcome> {

  /** The store of a new child, which is being created, and the features of its parent. */
  private record Bootstrap(Future<PartitionStore> store, FeatureSet parent) {}

  private final ReplicaEnvironment environment;
  private final FeatureSet features;
  private final StoreOpener opener;
  private final Verifications verifications;
  private final DigestHistory digests;
  private final CopyStatus copy;
  private final ValueCodec codec;
  private final LogKeys logKeys;
  private final ApplyMeter meter = new ApplyMeter();
  private final PartitionReader reader = new PartitionReader();
  private volatile StoredPosition applied = StoredPosition.NONE;
  private volatile @Nullable ReplicaVersion version;
  private volatile @Nullable StoredVoters voters;
  private volatile int semanticsVersion = 1;
  private volatile boolean releasedBase;
  private volatile Supplier<DiskNotice> disk = () -> DiskNotice.NONE;
  private volatile BooleanSupplier slow = () -> false;
  private volatile KeylessReplay replay = KeylessReplay.NONE;
  private volatile @Nullable StoredRange rangeAtClose;
  private @Nullable Bootstrap bootstrap;
  private final AtomicReference<@Nullable PartitionStore> preopened = new AtomicReference<>();
  private volatile @Nullable EntryApplier applier;

  public PartitionStateMachine(ReplicaEnvironment environment, FeatureSet features) {
    this.environment = environment;
    this.features = features;
    this.codec = environment.resources().codec();
    this.logKeys = new LogKeys(environment.folder());
    this.opener = new StoreOpener(environment);
    this.digests = new DigestHistory(environment.partitionId(), environment.folder());
    this.copy = new CopyStatus(environment.folder());
    this.verifications =
        new Verifications(environment.background(), environment.onFault(), System::nanoTime);
  }

  /** Durably makes an empty directory the start of a partition. */
  public static void initialise(ReplicaFolder folder, StoreResources resources, StoredRange range)
      throws IOException {
    folder.removeLeftovers();
    try (var store = PartitionStore.open(folder.current(), resources)) {
      if (store.range() == null) {
        store.initialise(range);
      }
    }
  }

  /** Makes the first {@link #open} wait for a child's store, instead of opening the directory. */
  public void expect(Future<PartitionStore> store, PartitionStateMachine parent) {
    bootstrap = new Bootstrap(store, parent.features);
  }

  /** Opens the store for the first {@link #open}, on any thread. Call it at most once. */
  public void preopenStore() throws IOException {
    preopened.set(opener.open());
  }

  /** Takes effect when the store is next opened. */
  public void replayWithoutKeys(KeylessReplay keyless) {
    replay = keyless;
  }

  @Override
  public String groupName() {
    return "partition " + environment.partitionId();
  }

  @Override
  public LogPosition open() throws IOException {
    var child = bootstrap;
    if (child != null) {
      bootstrap = null;
      return load(await(child.store), child.parent);
    }
    var store = preopened.getAndSet(null);
    close();
    return load(store != null ? store : opener.open(), null);
  }

  private static PartitionStore await(Future<PartitionStore> store) throws IOException {
    try {
      return store.get();
    } catch (ExecutionException e) {
      throw new IOException(e.getCause());
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IOException(e);
    }
  }

  /** Starts using a store. Closes it on failure, because a damaged store must not stay locked. */
  private LogPosition load(PartitionStore store, @Nullable FeatureSet parent) throws IOException {
    try {
      if (environment.hasBase() && store.range() == null) {
        throw new IOException("the store of partition " + environment.partitionId() + " is lost");
      }
      if (codec.encrypts()) {
        boolean unused = store.position().index() < 0 || store.isBase();
        logKeys.open(unused && !store.keys().hasPlainValues(), codec.clusterKeyId());
      }
      copy.reset();
      var opened =
          new EntryApplier(
              environment, new PartitionCore(store, features, reader), digests, replay, meter);
      opened.open(parent, verifications);
      applier = opened;
      applied = store.position();
      voters = store.voters();
      semanticsVersion = opened.semanticsVersion();
      releasedBase = store.isBase();
      opened.core().publish(store.range());
      publishVersion();
      environment.onReshape().run();
      return new LogPosition(applied.term(), applied.index());
    } catch (IOException | RuntimeException e) {
      reader.release();
      closeFeatures();
      store.close();
      throw e;
    }
  }

  /**
   * {@inheritDoc}
   *
   * <p>A split takes effect only in the term in which the parent's leader fenced the child's keys.
   */
  @Override
  public boolean releasedBase() {
    return releasedBase;
  }

  @Override
  public byte[] stamp() {
    if (digests.isDisputed()) {
      throw new IllegalStateException("a disputed replica proposes nothing");
    }
    var now = applied;
    long millis = physicalMillis();
    boolean afterJump =
        semanticsVersion >= HybridClock.JUMP_RULES_VERSION
            && environment.clock().mayHaveJumpedSince(clockMillis());
    return new EntryStamp(
            millis, now.digestIndex(), now.digest(), afterJump, skewedWallMillis(millis))
        .encode();
  }

  @Override
  public boolean mayConfirmReads() {
    return !digests.isDisputed();
  }

  private long skewedWallMillis(long entryMillis) {
    return semanticsVersion >= HybridClock.JUMP_RULES_VERSION
        ? environment.clock().skewedWallMillis(entryMillis)
        : 0;
  }

  /** Returns the latest periods in which the partition clock differed from the wall clock. */
  public List<SkewPeriod> skewPeriods() {
    return applier().skewPeriods();
  }

  /** Whether an entry that is proposed now would start or extend a {@link SkewPeriod}. */
  public boolean hasUnrecordedSkew() {
    long wallMillis = skewedWallMillis(physicalMillis());
    return wallMillis != 0 && !SkewPeriod.isRecorded(skewPeriods(), wallMillis);
  }

  /** A leader without a trusted clock rejects writes. */
  @Override
  public boolean isFitToLead() {
    return environment.clock().millis() != 0
        && diskNotice().level() != DiskNotice.Level.EXHAUSTED
        && !slow.getAsBoolean();
  }

  /** Makes the replica unfit to lead while its node is slow. */
  public void reportSlowness(BooleanSupplier source) {
    slow = source;
  }

  /** Sets the source of {@link #diskNotice}. */
  public void reportDisk(Supplier<DiskNotice> source) {
    disk = source;
  }

  @Override
  public DiskNotice diskNotice() {
    return disk.get();
  }

  @Override
  public byte[] encodeEntry(byte[] entry) {
    return codec.encodeEntry(environment.partitionId(), entry);
  }

  @Override
  public ByteBuffer decodeEntry(LogPosition position, ByteBuffer stored) {
    if (codec.encrypts()) {
      logKeys.applying(position.index(), codec.keyId(stored));
    }
    return codec.decodeEntry(environment.partitionId(), stored);
  }

  /**
   * Makes a table's revocation barrier durable. Returns false if no committed batch has it.
   * Callable from any thread.
   */
  public boolean flushTableAccess(int tableId) {
    var store = store();
    if (TableAccess.isAccessible(store, tableId)) {
      return false;
    }
    store.flush();
    return true;
  }

  /** Whether the node encrypts item data. */
  public boolean encrypts() {
    return codec.encrypts();
  }

  public LogKeys logKeys() {
    return logKeys;
  }

  /** Returns the time that an entry proposed now would carry, or 0 if the clock is not trusted. */
  public long physicalMillis() {
    return environment.clock().entryMillis(clockMillis());
  }

  /** Returns the partition clock after the last applied entry, in milliseconds since 1970. */
  public long clockMillis() {
    return HybridClock.physicalMillis(applied.clock());
  }

  /** Returns how far the partition clock is ahead of the node's trusted clock, or 0. */
  public long clockLeadMillis() {
    long nowMillis = environment.clock().millis();
    return nowMillis == 0 ? 0 : Math.max(0, clockMillis() - nowMillis);
  }

  /** Returns the time for deleting data by age, or 0 if the clock is not trusted. */
  public long deletionMillis() {
    return environment.clock().deletionMillis();
  }

  /** For background work and calls. Apply must not use it (INV-2). */
  public Scheduler scheduler() {
    return environment.scheduler();
  }

  @Override
  public List<Outcome> apply(LogPosition position, ByteBuffer stamp, List<ByteBuffer> commands) {
    long startNanos = System.nanoTime();
    try {
      if (position.index() <= applied.index()) {
        return Collections.nCopies(commands.size(), new Outcome.Expired());
      }
      version = null;
      reader.enterTerm(position.term());
      var decoded = new ArrayList<LogCommand>(commands.size());
      commands.forEach(command -> decoded.add(CommandCodec.decode(command)));
      meter.beginEntry(decoded, startNanos);
      var current = applier();
      var start =
          new ApplyContext.Start(
              current.core().store(), requireRange(), voters, applied, current.semanticsVersion());
      requireNext(position);
      var outcomes =
          current.apply(
              position, EntryStamp.decode(stamp), decoded, start, after -> applied = after);
      semanticsVersion = current.semanticsVersion();
      publishVersion();
      meter.applied(decoded, System.nanoTime() - startNanos);
      return outcomes;
    } catch (RuntimeException | Error e) {
      environment.onFault().accept(e);
      throw e;
    } finally {
      meter.endEntry();
    }
  }

  private void publishVersion() {
    var position = applied;
    version = new ReplicaVersion(position.digestIndex(), position.digest());
  }

  /**
   * Returns the version of everything that a read can see, or null while that is changing. A read
   * between two calls with equal results belongs to that version.
   */
  public @Nullable ReplicaVersion version() {
    return version;
  }

  private void requireNext(LogPosition position) {
    if (applied.index() >= 0 && position.index() != applied.index() + 1) {
      throw new StoreException(
          "entry " + position.index() + " does not follow the applied entry " + applied.index());
    }
  }

  @Override
  public void skip(LogPosition position) {
    if (position.index() > applied.index()) {
      requireNext(position);
      reader.enterTerm(position.term());
      applied = applied.passed(position.term(), position.index());
    }
  }

  @Override
  public void configured(LogPosition position, List<String> nodeIds, boolean changing) {
    skip(position);
    var stated = new StoredVoters(nodeIds, changing);
    applier().core().store().configure(stated, applied);
    var before = voters;
    voters = stated;
    if (changing && before != null && !before.nodeIds().containsAll(nodeIds)) {
      environment.failpoints().reached(Failpoint.VOTER_JOINED);
    }
    environment.onReshape().run();
  }

  @Override
  public LogPosition flush() {
    var store = applier().core().store();
    var position = applied;
    store.pass(position);
    store.flush();
    return new LogPosition(position.term(), position.index());
  }

  @Override
  public LogPosition fetch(Peer source) throws IOException {
    return opener.fetch(source);
  }

  /** Returns the state of the snapshot that this replica is fetching. Callable from any thread. */
  public SnapshotProgress snapshotProgress() {
    return environment.snapshots().progress(environment.partitionId());
  }

  @Override
  public long fetchProgress() {
    return snapshotProgress().receivedBytes();
  }

  @Override
  public LogPosition swap() throws IOException {
    close();
    return load(opener.openFetched(), null);
  }

  @Override
  public void discardFetched() throws IOException {
    environment.folder().deleteFetched();
  }

  /** Makes {@code folder} a copy of the store at some applied entry. Callable from any thread. */
  public void checkpoint(Path folder) {
    store().checkpoint(folder);
  }

  public PartitionReader reader() {
    return reader;
  }

  public FeatureSet features() {
    return features;
  }

  /** Stops the replica, because a read found its store to be damaged. */
  public void damaged(StoreException damage) {
    environment.onFault().accept(damage);
  }

  /** Returns the replica's range, or null while it has no store. */
  public @Nullable StoredRange range() {
    return reader.range();
  }

  /** Like {@link #range}, but still known after a failure has closed the store. */
  public @Nullable StoredRange lastRange() {
    var range = range();
    return range != null ? range : rangeAtClose;
  }

  /** Returns the voters of the last configuration entry, or null if there was none. */
  public @Nullable StoredVoters voters() {
    return voters;
  }

  /** Returns the version of the rules by which the next entry is applied. */
  public int semanticsVersion() {
    return semanticsVersion;
  }

  /** Returns the digest that a Verify entry requested, or null while it is not ready. */
  public Verifications.@Nullable Verified verified(long verifyId) {
    return verifications.result(verifyId);
  }

  /**
   * Keeps the pass for a Verify entry alive. Returns the bytes that it has read, or -1 if it is not
   * running.
   */
  public long pollVerification(long verifyId) {
    return verifications.poll(verifyId);
  }

  public Verifications verifications() {
    return verifications;
  }

  public DigestHistory digests() {
    return digests;
  }

  public CopyStatus copy() {
    return copy;
  }

  /** Whether this replica's rows may not outvote another's. See {@link CopyStatus}. */
  public boolean isUnconfirmedCopy() {
    return semanticsVersion >= ScrubSettings.COPIES_SINCE_VERSION && copy.rowsUnconfirmed();
  }

  /** Like {@link DigestHistory#upTo}, but unknown while the digest may not outvote another. */
  public RunningDigest independentDigest(long index) {
    return isUnconfirmedCopy() && copy.digestUnconfirmed()
        ? RunningDigest.UNKNOWN
        : digests.upTo(index);
  }

  public StoredPosition applied() {
    return applied;
  }

  public ApplyMeter meter() {
    return meter;
  }

  /** Returns the store in use. Throws {@link ReplicaEmptyException} while there is none. */
  public PartitionStore store() {
    return reader.store();
  }

  private EntryApplier applier() {
    var current = applier;
    if (current == null) {
      throw new ReplicaEmptyException();
    }
    return current;
  }

  private StoredRange requireRange() {
    var range = range();
    if (range == null) {
      throw new StoreException("entries cannot be applied to a replica without a range");
    }
    return range;
  }

  @Override
  public void close() {
    version = null;
    rangeAtClose = lastRange();
    var store = reader.release();
    verifications.cancelAll();
    closeFeatures();
    if (store != null) {
      store.close();
    }
    var unused = preopened.getAndSet(null);
    if (unused != null) {
      unused.close();
    }
  }

  private void closeFeatures() {
    applier = null;
    features.all().forEach(PartitionFeature::close);
  }
}
