package dev.stator.client.data.migrate.state;

import dev.stator.client.data.migrate.state.MigrationState.Segment;
import dev.stator.client.data.migrate.state.MigrationState.ShardPosition;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The current state of a migration. Updates are saved at most once a second. A saved state is one
 * snapshot, so it never shows progress in a shard whose parent is unfinished. Thread-safe.
 */
public final class Checkpoints {
  private static final Duration SAVE_INTERVAL = Duration.ofSeconds(1);

  private final Consumer<MigrationState> writer;
  private final MigrationState initial;
  private final List<Segment> segments;
  private final Map<String, ShardPosition> shards;
  private long appliedChanges;
  private boolean complete;
  private @Nullable MigrationState reverse;
  private boolean changed = true;
  private long savedNanos = System.nanoTime();

  public Checkpoints(StateFile file, MigrationState state) {
    this(file::write, state);
  }

  private Checkpoints(Consumer<MigrationState> writer, MigrationState state) {
    this.writer = writer;
    this.initial = state;
    this.segments = new ArrayList<>(state.segments());
    this.shards = new TreeMap<>(state.shards());
    this.appliedChanges = state.appliedChanges();
    this.complete = state.complete();
    this.reverse = state.reverse();
  }

  /** Returns the checkpoints of the reverse direction, which are saved inside the forward state. */
  public static Checkpoints ofReverse(StateFile file, MigrationState forward) {
    return new Checkpoints(
        state -> file.write(forward.withReverse(state)), Objects.requireNonNull(forward.reverse()));
  }

  public synchronized MigrationState state() {
    return new MigrationState(
        initial.format(),
        initial.source(),
        initial.target(),
        initial.streamArn(),
        initial.scanStartMillis(),
        List.copyOf(segments),
        new TreeMap<>(shards),
        appliedChanges,
        complete,
        reverse);
  }

  public synchronized @Nullable ShardPosition shard(String shardId) {
    return shards.get(shardId);
  }

  /**
   * Records a copied page.
   *
   * @param lastKey null after the segment's last page
   */
  public synchronized void copied(int segment, int items, @Nullable String lastKey) {
    segments.set(
        segment, new Segment(lastKey, segments.get(segment).items() + items, lastKey == null));
    changed = true;
    saveIfDue();
  }

  /** Adds shards in one step, so that no saved state has a shard without its parent. */
  public synchronized void addShards(Map<String, ShardPosition> added) {
    shards.putAll(added);
    changed |= !added.isEmpty();
  }

  /** Records a new position, and the number of changes applied to reach it. */
  public synchronized void advance(String shardId, ShardPosition position, int changes) {
    changed |= !position.equals(shards.put(shardId, position));
    appliedChanges += changes;
    saveIfDue();
  }

  public synchronized void complete(@Nullable MigrationState reverse) {
    this.reverse = reverse;
    complete = true;
    changed = true;
    save();
  }

  private void saveIfDue() {
    if (System.nanoTime() - savedNanos >= SAVE_INTERVAL.toNanos()) {
      save();
    }
  }

  public synchronized void save() {
    if (changed) {
      writer.accept(state());
      changed = false;
      savedNanos = System.nanoTime();
    }
  }
}
