package dev.stator.replication.simulation;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;

import dev.stator.testing.Seeds;
import java.util.Random;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Shows a stale read for each omitted condition of a quorum read, and none without the omission.
 * Every story begins with A as the leader of term 1.
 */
class ConfirmationStoriesTest {
  private static final int NOISY_RUNS = 50;
  private static final double WAITS_ARE_OVER = 50;

  /** Longer than a tick of a round, and shorter than its timeout. */
  private static final double SLOW_REPLY = 5;

  enum Story {
    LEASE_WITH_HIDDEN_PAUSE(3, ConfirmationStoriesTest::noClockShowsThePause),
    CONFIRMED_IN_ANY_TERM(3, ConfirmationStoriesTest::theVoterHasALaterTerm),
    CONFIRMED_BEFORE_THE_READ(3, ConfirmationStoriesTest::aReplyIsOlderThanTheRead),
    CONFIRMED_WITHOUT_OWN_TERM(3, ConfirmationStoriesTest::theLeaderHasVotedForAnother),
    CONFIRMED_BY_ONE_VOTER(5, ConfirmationStoriesTest::threeOfFiveElectAnother),
    CONFIRMED_BY_ANY_REPLICA(3, ConfirmationStoriesTest::onlyALearnerRemains),
    CONFIRMED_BY_NEW_VOTERS(3, ConfirmationStoriesTest::theOldVotersElectAnother),
    CONFIRMED_BY_RESTRICTED_VOTER(3, ConfirmationStoriesTest::aVoterForgetsItsTerm),
    CONFIRMED_BY_EMPTY_VOTER(3, ConfirmationStoriesTest::aVoterIsCreatedAgain);

    private final int voters;

    @SuppressWarnings("ImmutableEnumChecker") // a static method
    private final Consumer<Stage> steps;

    Story(int voters, Consumer<Stage> steps) {
      this.voters = voters;
      this.steps = steps;
    }

    String play(LeaseVariant variant, Long noiseSeed) {
      var stage = aLeads(variant, voters, noiseSeed);
      steps.accept(stage);
      return stage.stale();
    }
  }

  @ParameterizedTest
  @EnumSource
  void theOmissionIsCaught(Story story) {
    assertNotNull(story.play(LeaseVariant.valueOf(story.name()), null));
  }

  @ParameterizedTest
  @EnumSource
  void theRuleIsSafe(Story story) {
    assertNull(story.play(LeaseVariant.SAFE, null));
    for (long seed : new Random(Seeds.get()).longs(NOISY_RUNS).toArray()) {
      assertNull(story.play(LeaseVariant.SAFE, seed), "seed " + seed);
    }
  }

  @Test
  void aCallersTermNeedsNoMessageWithThreeVoters() {
    var stage = aLeads(LeaseVariant.SAFE, 3, null);
    stage.readWithTermOf("A", "C");
    assertEquals(1, stage.served());
  }

  @Test
  void fiveVotersNeedTwoReplies() {
    var stage = aLeads(LeaseVariant.SAFE, 5, null);
    stage.readWithTermOf("A", "E");
    stage.queryTerms("A", "B");
    assertEquals(0, stage.served());
    stage.queryTerms("A", "C");
    assertEquals(1, stage.served());
  }

  @Test
  void readsThatArriveDuringARoundShareTheNext() {
    var stage = aLeads(LeaseVariant.SAFE, 3, null);
    for (int i = 0; i < 4; i++) {
      stage.read("A");
    }
    stage.queryTerms("A", "B");
    assertEquals(1, stage.served());
    stage.queryTerms("A", "B");
    assertEquals(4, stage.served());
  }

  @Test
  void theSecondVoterIsAskedOnlyIfTheFirstIsSilentAndNoEntryIsNeeded() {
    var stage = aLeads(LeaseVariant.SAFE, 3, null);
    long last = stage.lastIndex("A");
    stage.read("A");
    stage.queryTerms("A", "C");
    assertEquals(0, stage.served());

    stage.pass(SLOW_REPLY);
    stage.tasks("A");
    stage.queryTerms("A", "C");

    assertEquals(1, stage.served());
    assertEquals(last, stage.lastIndex("A"));
  }

  @Test
  void anEntryConfirmsTheReadIfNoVoterReportsItsTerm() {
    var stage = aLeads(LeaseVariant.SAFE, 3, null);
    stage.restartWithEarlierRelease("B");
    stage.restartWithEarlierRelease("C");
    stage.read("A");
    stage.queryTerms("A", "B", "C");
    assertEquals(0, stage.served());
    stage.settle("A", "B");
    assertEquals(1, stage.served());
  }

  @Test
  void anEntryConfirmsTheReadIfAllQuestionsAreLost() {
    var stage = aLeads(LeaseVariant.SAFE, 3, null);
    stage.read("A");
    stage.pass(WAITS_ARE_OVER);
    stage.settle("A", "B");
    assertEquals(1, stage.served());
  }

  private static Stage aLeads(LeaseVariant variant, int voters, Long noiseSeed) {
    var options = SimulationOptions.calm().withVariant(variant);
    boolean leases = variant == LeaseVariant.LEASE_WITH_HIDDEN_PAUSE;
    var stage = new Stage(leases ? options : options.withQuorumReads(), voters, noiseSeed);
    stage.pass(WAITS_ARE_OVER);
    takeOver(stage, "A", "B", "C");
    return stage;
  }

  /** The new leader acknowledges a write. */
  private static void takeOver(Stage stage, String leader, String... voters) {
    stage.elect(leader, voters);
    for (int round = 0; round < 3; round++) {
      for (String voter : voters) {
        stage.settle(leader, voter);
      }
      stage.write(leader);
    }
    for (String voter : voters) {
      stage.settle(leader, voter);
    }
  }

  private static void noClockShowsThePause(Stage stage) {
    stage.passUnnoticedBy("A", WAITS_ARE_OVER);
    takeOver(stage, "B", "C");
    stage.read("A");
    stage.queryTerms("A", "B", "C");
  }

  private static void theVoterHasALaterTerm(Stage stage) {
    takeOver(stage, "B", "C");
    stage.readWithTermOf("A", "C");
    stage.queryTerms("A", "B", "C");
  }

  private static void aReplyIsOlderThanTheRead(Stage stage) {
    stage.read("A");
    stage.deliverTermQuery("A", "B");
    takeOver(stage, "B", "C");
    stage.read("A");
    stage.queryTerms("A", "B", "B");
  }

  /** The voter stores the new leader's entries, but applies none. */
  private static void takeOverUnapplied(Stage stage, String leader, String voter) {
    stage.elect(leader, voter);
    for (int round = 0; round < 4; round++) {
      stage.send(leader, voter, Long.MAX_VALUE);
      stage.answer(leader, voter);
      stage.write(leader);
    }
  }

  private static void theLeaderHasVotedForAnother(Stage stage) {
    takeOverUnapplied(stage, "C", "A");
    stage.readWithTermOf("A", "B");
  }

  private static void threeOfFiveElectAnother(Stage stage) {
    takeOver(stage, "C", "D", "E");
    stage.readWithTermOf("A", "B");
    stage.queryTerms("A", "B");
  }

  private static void onlyALearnerRemains(Stage stage) {
    stage.addD("A", "A");
    stage.send("A", "D", Long.MAX_VALUE);
    stage.apply("D");
    takeOver(stage, "B", "C");
    stage.readWithTermOf("A", "D");
  }

  /** Only A has the joint configuration that replaces C with D. */
  private static void theOldVotersElectAnother(Stage stage) {
    stage.addD("A", "A");
    stage.send("A", "D", Long.MAX_VALUE);
    stage.answer("A", "D");
    stage.apply("D");
    takeOver(stage, "B", "C");
    stage.readWithTermOf("A", "D");
    stage.queryTerms("A", "D");
  }

  private static void aVoterForgetsItsTerm(Stage stage) {
    takeOverUnapplied(stage, "C", "B");
    stage.returnToTerm("B", 1);
    stage.readWithTermOf("A", "B");
    stage.queryTerms("A", "B");
  }

  private static void aVoterIsCreatedAgain(Stage stage) {
    takeOver(stage, "C", "B");
    stage.recreate("B");
    stage.send("A", "B", -1);
    stage.readWithTermOf("A", "B");
    stage.queryTerms("A", "B");
  }
}
