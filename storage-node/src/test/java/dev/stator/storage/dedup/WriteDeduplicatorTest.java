package dev.stator.storage.dedup;

import static dev.stator.storage.fixture.Commands.add;
import static dev.stator.storage.fixture.Commands.command;
import static dev.stator.storage.fixture.Commands.item;
import static dev.stator.storage.fixture.Commands.put;
import static dev.stator.storage.fixture.Commands.putIfAbsent;
import static dev.stator.storage.fixture.Commands.setTable;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;

import dev.stator.model.Bytes;
import dev.stator.model.write.Outcome;
import dev.stator.model.write.SdkAttempt;
import dev.stator.proto.log.LogCommand;
import dev.stator.storage.fixture.Commands;
import dev.stator.storage.fixture.TestReplica;
import dev.stator.storage.partition.Refusals;
import dev.stator.storage.planted.PlantedBug;
import dev.stator.storage.store.StoreResources;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@NullMarked
class WriteDeduplicatorTest {
  private static final long NOT_AFTER = TestReplica.START_MILLIS + 10_000;

  @TempDir Path folder;
  private final StoreResources resources = StoreResources.open(16 << 20, 8 << 20);
  private TestReplica replica;

  @SuppressWarnings("NullAway.Init")
  WriteDeduplicatorTest() {}

  @BeforeEach
  void open() throws Exception {
    replica = TestReplica.make(folder.resolve("a"), resources);
    replica.apply(setTable(), command(put("x", 10)));
  }

  @AfterEach
  void close() {
    replica.close();
    resources.close();
  }

  @Test
  void aRetryIsAnsweredWithTheFirstOutcomeOldImageIncluded() throws Exception {
    var retried = command(add("x", 1), 1, NOT_AFTER);
    var first = replica.applyOne(retried);
    assertEquals(item("x", 10), ((Outcome.Applied) first).before());
    assertEquals(first, replica.applyOne(retried));
    replica.apply(command(add("x", 5)));
    assertEquals(first, replica.applyOne(retried));
    replica.reopen();
    assertEquals(first, replica.applyOne(retried));
    replica.crash();
    assertEquals(first, replica.applyOne(retried));
    assertEquals(item("x", 16), replica.item("x"));
  }

  @Test
  void aRetryWithinTheSameEntryIsRecognised() {
    var retried = command(add("x", 1), 1, NOT_AFTER);
    var outcomes = replica.apply(retried, retried, command(add("x", 1), 2, NOT_AFTER));
    assertEquals(outcomes.get(0), outcomes.get(1));
    assertEquals(item("x", 12), replica.item("x"));
  }

  @Test
  void pastItsNotAfterAWriteIsRefused() {
    var late = command(add("x", 1), 1, NOT_AFTER);
    replica.nowMillis = NOT_AFTER + 1;
    assertEquals(new Outcome.Expired(NOT_AFTER + 1), replica.applyOne(late));
    assertEquals(item("x", 10), replica.item("x"));
  }

  @Test
  void aClientsLaterAttemptIsRecognisedAlthoughItHasALaterNotAfter() {
    var first = replica.applyOne(command(add("x", 1), 1, NOT_AFTER));
    replica.nowMillis = NOT_AFTER + DedupTable.CLIENT_RETRIES_MILLIS;
    var attempt = command(add("x", 1), 1, replica.nowMillis + 10_000);
    assertEquals(first, replica.applyOne(attempt));
    assertEquals(item("x", 11), replica.item("x"));
  }

  @Test
  void anOutcomeIsForgottenWhenNoAttemptCanCome() {
    replica.apply(command(add("x", 1), 1, NOT_AFTER));
    assertNotNull(replica.store().get(Bytes.wrap(DedupFeature.OUTCOMES.key(1))));
    replica.nowMillis = NOT_AFTER + DedupTable.CLIENT_RETRIES_MILLIS + 1;
    replica.apply(command(add("x", 1)));
    assertNull(replica.store().get(Bytes.wrap(DedupFeature.OUTCOMES.key(1))));
  }

  @Test
  void aLateCopyOfAWriteThatChangedNothingKeepsALaterWrite() throws Exception {
    replica.apply(command(new LogCommand.RaiseSemanticsVersion(4)));
    var samePut = command(put("x", 10), 1, NOT_AFTER);
    var absentDelete = command(Commands.delete("y"), 2, NOT_AFTER);
    var first = replica.apply(samePut, absentDelete);
    replica.apply(command(put("x", 11)), command(put("y", 12)));
    replica.reopen();

    assertEquals(first, replica.apply(samePut, absentDelete));
    assertEquals(item("x", 11), replica.item("x"));
    assertEquals(item("y", 12), replica.item("y"));
  }

  @Test
  void aLogOfVersion3StillAppliesSuchACopy() {
    replica.apply(command(new LogCommand.RaiseSemanticsVersion(3)));
    var samePut = command(put("x", 10), 1, NOT_AFTER);
    replica.apply(samePut, command(put("x", 11)), samePut);
    assertEquals(item("x", 10), replica.item("x"));
  }

  @Test
  void aRefusedConditionIsDecidedAgain() {
    var retried = command(putIfAbsent("x", 1), 1, NOT_AFTER);
    assertInstanceOf(Outcome.ConditionFailed.class, replica.applyOne(retried));
    replica.apply(command(Commands.delete("x")));
    assertInstanceOf(Outcome.Applied.class, replica.applyOne(retried));
  }

  @Test
  void theSameIdForAnotherItemIsRefused() {
    replica.apply(command(put("x", 1), 1, NOT_AFTER));
    assertInstanceOf(Outcome.Rejected.class, replica.applyOne(command(put("y", 1), 1, NOT_AFTER)));
    assertNull(replica.item("y"));
  }

  private static ByteBuffer firstAttempt(long nonce) {
    return command(add("x", 1), 1, NOT_AFTER, new SdkAttempt.First(nonce));
  }

  private ByteBuffer sdkRetry() {
    return command(add("x", 1), 1, replica.nowMillis + 10_000, SdkAttempt.RETRY);
  }

  @Test
  void firstAttemptsWithOneIdAreEachAppliedOnce() throws Exception {
    var a = replica.applyOne(firstAttempt(1));
    var entry = replica.apply(firstAttempt(2), firstAttempt(1), firstAttempt(3), firstAttempt(2));
    var b = entry.get(0);
    var c = entry.get(2);
    assertEquals(List.of(b, a, c, b), entry);
    assertEquals(item("x", 13), ((Outcome.Applied) c).after());
    replica.crash();
    assertEquals(
        List.of(a, b, c, c),
        replica.apply(firstAttempt(1), firstAttempt(2), firstAttempt(3), sdkRetry()));
    assertEquals(item("x", 13), replica.item("x"));
  }

  @Test
  void aFirstAttemptEvaluatesItsOwnCondition() {
    var first = command(putIfAbsent("y", 1), 1, NOT_AFTER, new SdkAttempt.First(1));
    var second = command(putIfAbsent("y", 1), 1, NOT_AFTER, new SdkAttempt.First(2));
    var applied = assertInstanceOf(Outcome.Applied.class, replica.applyOne(first));
    assertInstanceOf(Outcome.ConditionFailed.class, replica.applyOne(second));
    assertEquals(applied, replica.applyOne(first));
  }

  @Test
  void aFirstAttemptThatItsRetryOvertookIsNeitherAppliedNorAcknowledged() throws Exception {
    var applied = replica.applyOne(sdkRetry());
    replica.reopen();
    assertEquals(Refusals.FIRST_ATTEMPT_AFTER_RETRY, replica.applyOne(firstAttempt(1)));
    assertEquals(applied, replica.applyOne(sdkRetry()));
    assertEquals(item("x", 11), replica.item("x"));
  }

  @Test
  void aFirstAttemptIsAppliedAfterAWriteWithoutAnAttemptNumber() {
    replica.apply(command(add("x", 1), 1, NOT_AFTER));
    replica.apply(firstAttempt(1), command(add("x", 1), 1, NOT_AFTER), firstAttempt(1));
    assertEquals(item("x", 12), replica.item("x"));
  }

  @Test
  void aReusedIdOutlivesTheFirstCallsOutcome() {
    replica.apply(firstAttempt(1));
    replica.nowMillis += 25_000;
    var later = command(add("x", 1), 1, replica.nowMillis + 10_000, new SdkAttempt.First(2));
    var applied = replica.applyOne(later);
    replica.nowMillis += 6_000;
    replica.apply(command(put("y", 1)));
    assertNull(replica.store().get(Bytes.wrap(DedupFeature.OUTCOMES.key(1))));
    assertEquals(List.of(applied, applied), replica.apply(later, sdkRetry()));
    assertEquals(item("x", 12), replica.item("x"));
  }

  @Test
  void thePlantedBugAppliesARetryTwice() throws Exception {
    replica.plant(PlantedBug.RETRY_APPLIED_TWICE);
    var retried = command(add("x", 1), 1, NOT_AFTER);
    replica.apply(retried);
    replica.apply(retried);
    assertEquals(item("x", 12), replica.item("x"));
  }
}
