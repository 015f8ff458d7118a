package dev.stator.client.data.migrate.stream;

import dev.stator.client.data.migrate.state.Checkpoints;
import dev.stator.client.data.migrate.state.MigrationState.ShardPosition;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import software.amazon.awssdk.services.dynamodb.model.Shard;

/**
 * Finds new shards, and decides which may be read. A listing is eventually consistent, so it can
 * miss any shard. One thread at a time may use this.
 */
final class ShardLineage {
  private static final int LISTINGS_MAX = 3;
  private static final Duration RETRY_INTERVAL = Duration.ofMillis(400);

  private final SourceStream stream;
  private final Checkpoints checkpoints;
  private List<Shard> listed = List.of();

  ShardLineage(SourceStream stream, Checkpoints checkpoints) {
    this.stream = stream;
    this.checkpoints = checkpoints;
  }

  /**
   * Adds new shards, and returns the listing. A new shard with an unknown parent means that the
   * parent was trimmed unread.
   */
  List<Shard> discover() throws InterruptedException {
    var known = checkpoints.state().shards();
    var added = new HashMap<String, ShardPosition>();
    for (int listing = 1; ; listing++) {
      listed = stream.shards();
      for (var shard : listed) {
        if (!known.containsKey(shard.shardId())) {
          added.putIfAbsent(shard.shardId(), stream.startOfNew(shard));
        }
      }
      known.values().forEach(shard -> skipAncestors(shard, added));
      var missing =
          added.values().stream()
              .filter(shard -> !shard.finished())
              .map(ShardPosition::parent)
              .filter(id -> id != null && !known.containsKey(id) && !added.containsKey(id))
              .findFirst();
      if (missing.isEmpty()) {
        checkpoints.addShards(added);
        return listed;
      }
      if (listing == LISTINGS_MAX) {
        throw SourceStream.trimmed(missing.get());
      }
      stream.clock().sleep(RETRY_INTERVAL);
    }
  }

  /**
   * A new ancestor of a known shard ended before the scan, and the first listing missed it.
   * Applying it would overwrite newer items.
   */
  private static void skipAncestors(ShardPosition shard, Map<String, ShardPosition> added) {
    var parent = shard.parent() == null ? null : added.get(shard.parent());
    if (parent != null) {
      added.put(shard.parent(), parent.finish());
      skipAncestors(parent, added);
    }
  }

  /** Returns the unfinished shards whose parent is finished. */
  List<Map.Entry<String, ShardPosition>> readable() {
    var shards = checkpoints.state().shards();
    return shards.entrySet().stream()
        .filter(shard -> {
          var parentId = shard.getValue().parent();
          var parent = parentId == null ? null : shards.get(parentId);
          return !shard.getValue().finished() && (parent == null || parent.finished());
        })
        .toList();
  }

  /**
   * Whether every closed shard was read to its end and has a known child. Until then, an empty page
   * does not mean that all changes were read.
   */
  boolean reachedOpenShards() {
    var shards = checkpoints.state().shards();
    var parents = shards.values().stream().map(ShardPosition::parent).collect(Collectors.toSet());
    return !listed.isEmpty()
        && listed.stream()
            .allMatch(shard -> {
              var position = shards.get(shard.shardId());
              boolean finished = position != null && position.finished();
              return parents.contains(shard.shardId())
                  ? finished
                  : !finished && shard.sequenceNumberRange().endingSequenceNumber() == null;
            });
  }
}
