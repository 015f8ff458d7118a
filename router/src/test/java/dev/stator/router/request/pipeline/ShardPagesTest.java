package dev.stator.router.request.pipeline;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.stator.model.stream.SequenceNumber;
import dev.stator.model.stream.Shard;
import dev.stator.model.stream.ShardId;
import dev.stator.router.request.plan.StreamPlan.ShardPage;
import dev.stator.router.request.table.TableStream;
import dev.stator.testing.Seeds;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

class ShardPagesTest {
  private static final ShardPages.Key STREAM =
      new ShardPages.Key("uuid", "label", TableStream.Status.ENABLED);

  private final List<Shard> shards = new ArrayList<>();
  private long nowNanos;
  private int walks;
  private final ShardPages pages = new ShardPages(() -> nowNanos);

  @Test
  void everyPageAgreesWithTheCurrentListWhileShardsOpen() {
    var random = new Random(Seeds.get());
    open(90);
    for (int step = 0; step < 300; step++) {
      open(random.nextInt(3));
      var id = id(random.nextInt(shards.size()));
      var after = random.nextInt(4) == 0 ? id.substring(0, 28) : id;
      var parent = random.nextInt(8) == 0 ? id(random.nextInt(shards.size())) : null;
      int limit = 1 + random.nextInt(100);
      assertEquals(
          shards.stream()
              .filter(shard -> shard.id().toString().compareTo(after) > 0)
              .filter(shard -> parent == null || parent.equals(String.valueOf(shard.parent())))
              .limit(limit + 1L)
              .toList(),
          read(new ShardPage(after, parent, limit)));
    }
  }

  @Test
  void anExpiredListIsNotUsedAndTheFirstPageIsAlwaysCurrent() {
    open(300);
    var first = new ShardPage(null, null, 100);
    var second = new ShardPage(id(99), null, 100);
    read(first);
    read(first);
    read(second);
    assertEquals(2, walks);

    nowNanos += ShardPages.REUSE_PERIOD.toNanos();
    read(second);
    assertEquals(3, walks);
  }

  @Test
  void aListingOfEightyPagesWalksThePartitionsTwice() {
    open(8_000);
    for (int from = 0; from < shards.size(); from += 100) {
      assertEquals(
          shards.subList(from, Math.min(from + 101, shards.size())),
          read(new ShardPage(from == 0 ? null : id(from - 1), null, 100)));
    }
    assertEquals(2, walks);
  }

  private List<Shard> read(ShardPage page) {
    return pages.read(
        STREAM,
        page,
        () -> {
          walks++;
          return List.copyOf(shards);
        });
  }

  private String id(int position) {
    return shards.get(position).id().toString();
  }

  private void open(int count) {
    for (int i = 0; i < count; i++) {
      var parent = shards.isEmpty() ? null : shards.get(shards.size() / 2).id();
      shards.add(new Shard(new ShardId(shards.size(), 1), parent, SequenceNumber.FIRST, null));
    }
  }
}
