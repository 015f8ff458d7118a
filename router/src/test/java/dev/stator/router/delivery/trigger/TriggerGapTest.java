package dev.stator.router.delivery.trigger;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.stator.model.trigger.ShardCheckpoint;
import dev.stator.testing.Await;
import java.io.IOException;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Predicate;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/** A trigger reports records that expire unread, but not those that it had no need to read. */
class TriggerGapTest {
  private final FakeStream stream = new FakeStream().open(1);
  private final Rig.Options options = new Rig.Options();
  @AutoClose private final Endpoint endpoint = new Endpoint(_ -> Endpoint.Answer.TAKEN);

  TriggerGapTest() throws IOException {}

  @Test
  void recordsThatExpireBeforeTheFirstDeliveryAreReportedOnce() {
    begin();
    stream.trim(1, stream.put(1) + 1);
    assertEquals(1, gapsUntil(rig -> rig.next(1) == 2));
    assertEquals(0, gapsUntilNewRecord(1));
  }

  @Test
  void expiredRecordsOfAChildWithoutACheckpointAreReported() {
    stream.close(1, 2);
    options.places = Map.of(FakeStream.id(1), ShardCheckpoint.DONE);
    stream.trim(2, stream.put(2) + 1);
    assertEquals(1, gapsUntilNewRecord(2));
  }

  @Test
  void aFirstShardThatExpiresCompletelyIsReported() {
    begin();
    stream.put(1);
    stream.close(1, 2);
    stream.expire(1);
    assertEquals(1, gapsUntilNewRecord(2));
  }

  @Test
  void aShardThatWasNeverListedIsReportedOnceForBothChildren() {
    options.places = Map.of(FakeStream.id(1), ShardCheckpoint.DONE);
    stream.close(1, 2);
    stream.put(2);
    stream.close(2, 3, 4);
    stream.expire(1);
    stream.expire(2);
    assertEquals(1, gapsUntilNewRecord(3));
    assertEquals(0, gapsUntilNewRecord(4));
  }

  @Test
  void aStreamThatExpiresCompletelyIsReported() {
    assertEquals(0, gapsUntilNewRecord(1));
    stream.put(1);
    stream.disable();
    stream.expire(1);
    assertEquals(1, gapsUntil(rig -> rig.tracker.health().note().contains("cannot be read")));
  }

  @Test
  void recordsThatExpiredBeforeTheTriggerBeganAreNoGap() {
    stream.put(1);
    stream.close(1, 2);
    stream.trim(2, stream.put(2) + 1);
    stream.close(2, 3);
    stream.trim(3, stream.put(3) + 1);
    stream.expire(1);
    begin();
    stream.expire(2);
    assertEquals(0, gapsUntilNewRecord(3));
  }

  @Test
  void aDeliveredParentThatExpiresIsNoGap() {
    stream.put(1);
    stream.close(1, 2, 3);
    assertEquals(0, gapsUntil(rig -> rig.done(1)));
    stream.expire(1);
    assertEquals(0, gapsUntil(rig -> !rig.done(1)));
    assertEquals(0, gapsUntilNewRecord(3));
  }

  /** Earlier releases stored no checkpoint for an idle child before they removed its parent's. */
  @Test
  void anIdleChildFromAnEarlierReleaseIsNoGap() {
    stream.close(1, 2);
    stream.expire(1);
    assertEquals(0, gapsUntilNewRecord(2));
  }

  @Test
  void filteredRecordsThatExpireDuringAPauseAreNoGap() {
    options.filter = "{\"number\": [1]}";
    assertEquals(0, gapsUntilNewRecord(1));
    assertEquals(0, gapsUntilNewRecord(1));
    stream.trim(1, 3);
    assertEquals(0, gapsUntilNewRecord(1));
  }

  /** Stores the starting positions of a TRIM_HORIZON trigger, and pauses it before it reads. */
  private void begin() {
    options.begun = false;
    assertEquals(0, gapsUntil(rig -> rig.tracker.progress(false).begun()));
    options.begun = true;
  }

  private double gapsUntilNewRecord(long shard) {
    long number = stream.put(shard);
    return gapsUntil(rig -> rig.next(shard) > number);
  }

  /** Resumes the trigger, pauses it again, and keeps what the control plane would store. */
  private double gapsUntil(Predicate<Rig> reached) {
    var rig = new Rig(stream, endpoint, options);
    double gaps;
    try (rig) {
      Await.until("the trigger has caught up", () -> reached.test(rig));
      gaps = rig.metric("stator_trigger_trims_total");
    }
    assertEquals(gaps > 0, rig.tracker.health().lastError().contains("trimmed"));
    var progress = rig.tracker.progress(true);
    var stored = new HashMap<>(options.places);
    stored.putAll(progress.moved());
    stored.keySet().removeAll(progress.forgotten());
    options.places = stored;
    return gaps;
  }
}
