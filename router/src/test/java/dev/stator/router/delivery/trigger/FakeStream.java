package dev.stator.router.delivery.trigger;

import dev.stator.model.Bytes;
import dev.stator.model.error.ErrorCode;
import dev.stator.model.error.RequestException;
import dev.stator.model.item.ItemWriter;
import dev.stator.model.stream.ItemChange;
import dev.stator.model.stream.ItemChange.Kind;
import dev.stator.model.stream.SequenceNumber;
import dev.stator.model.stream.Shard;
import dev.stator.model.stream.ShardId;
import dev.stator.proto.item.ChangePage;
import dev.stator.proto.item.ChangePage.PlacedChange;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** An in-memory stream that behaves like partitions. Its changes are increasing numbers. */
final class FakeStream implements StreamSource {
  private static final Bytes NO_ITEM = Bytes.wrap(new byte[] {0});

  private final Map<ShardId, Held> held = new LinkedHashMap<>();
  private long last;
  private boolean enabled = true;
  private int refusals;
  private int defects;
  volatile long deletionMillis;

  private static final class Held {
    private final @Nullable ShardId parent;
    private final List<PlacedChange> changes = new ArrayList<>();
    private SequenceNumber start;
    private SequenceNumber intactFrom = SequenceNumber.FIRST;
    private @Nullable SequenceNumber end;

    Held(@Nullable ShardId parent, SequenceNumber start) {
      this.parent = parent;
      this.start = start;
    }
  }

  static ShardId id(long number) {
    return new ShardId(number, 1);
  }

  synchronized FakeStream open(long shard) {
    held.put(id(shard), new Held(null, SequenceNumber.of(last + 1)));
    return this;
  }

  /** Appends a change; returns its number. */
  synchronized long put(long shard) {
    return put(shard, System.currentTimeMillis());
  }

  synchronized long put(long shard, long millis) {
    return put(shard, millis, null);
  }

  /** Appends a change whose JSON has about that many bytes. */
  synchronized long putLarge(long shard, int bytes) {
    var image = new ItemWriter().beginItem().name("v").string("x".repeat(bytes)).endItem().take();
    return put(shard, System.currentTimeMillis(), image);
  }

  private long put(long shard, long millis, @Nullable Bytes image) {
    var version = millis << 18;
    var change = ItemChange.of(Kind.INSERT, false, version, NO_ITEM, null, image);
    var to = of(id(shard));
    to.changes.add(new PlacedChange(SequenceNumber.of(++last), Bytes.wrap(change.encode())));
    return last;
  }

  private Held of(ShardId shard) {
    var found = held.get(shard);
    if (found == null) {
      throw new IllegalStateException("no shard " + shard);
    }
    return found;
  }

  synchronized void close(long shard, long... children) {
    of(id(shard)).end = SequenceNumber.of(last + 1);
    for (long child : children) {
      held.put(id(child), new Held(id(shard), SequenceNumber.of(last + 1)));
    }
  }

  /** Removes what comes before that change. */
  synchronized void trim(long shard, long number) {
    var of = of(id(shard));
    while (!of.changes.isEmpty() && of.changes.getFirst().at().index() < number) {
      of.intactFrom = of.changes.removeFirst().at().next();
    }
    of.start = SequenceNumber.of(number);
  }

  /** Removes a closed shard. A disabled stream disappears with its last shard. */
  synchronized void expire(long shard) {
    held.remove(id(shard));
  }

  synchronized void disable() {
    enabled = false;
  }

  /** The next reads fail. */
  synchronized void refuse(int reads) {
    refusals = reads;
  }

  /** Makes the next calls for shards throw an unexpected exception. */
  synchronized void fail(int questions) {
    defects = questions;
  }

  @Override
  public synchronized List<Shard> shards() {
    if (defects > 0) {
      defects--;
      throw new IllegalStateException("a defect");
    }
    if (!enabled && held.isEmpty()) {
      throw new RequestException(ErrorCode.RESOURCE_NOT_FOUND, "Stream not found");
    }
    return held.keySet().stream().map(this::shown).toList();
  }

  private Shard shown(ShardId id) {
    var of = of(id);
    return new Shard(id, of.parent, of.start, of.end, of.intactFrom);
  }

  @Override
  public synchronized boolean enabled() {
    return enabled;
  }

  @Override
  public synchronized ChangePage read(
      ShardId shard, SequenceNumber from, int changesMax, long bytesMax) {
    if (refusals > 0) {
      refusals--;
      throw new RequestException(ErrorCode.SERVICE_UNAVAILABLE, "No leader.");
    }
    var of = held.get(shard);
    if (of == null) {
      return ChangePage.NO_SHARD;
    }
    var found = of.changes.stream().filter(change -> change.at().compareTo(from) >= 0).toList();
    int count = 0;
    for (long bytes = 0; count < Math.min(changesMax, found.size()); count++) {
      bytes += ItemChange.size(found.get(count).change());
      if (count > 0 && bytes > bytesMax) {
        break;
      }
    }
    boolean more = found.size() > count;
    var behind = of.end == null ? SequenceNumber.of(last + 1) : of.end;
    return new ChangePage(
        shown(shard),
        more ? found.subList(0, count) : found,
        more ? found.get(count).at() : behind,
        more,
        deletionMillis);
  }

  @Override
  public Bytes json(ShardId shard, PlacedChange change, int bytesMax) {
    var padding = " ".repeat(ItemChange.size(change.change()));
    return Bytes.utf8(
        "{\"number\":%d,\"dynamodb\":{\"SequenceNumber\":\"%s\"}%s}"
            .formatted(change.at().index(), change.at().text(), padding));
  }
}
