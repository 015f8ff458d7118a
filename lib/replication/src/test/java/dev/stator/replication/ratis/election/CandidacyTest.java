package dev.stator.replication.ratis.election;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.time.Duration;
import org.junit.jupiter.api.Test;

class CandidacyTest {
  private final Candidacy candidacy = new Candidacy(Duration.ofNanos(100));

  @Test
  void aSlowVoteLengthensTheWaitUntilThereIsALeader() {
    candidacy.votedForSelf(200);
    assertEquals(600, candidacy.extraWaitNanos());
    candidacy.leaderKnown("n1");
    assertEquals(0, candidacy.extraWaitNanos());
  }

  @Test
  void anExitExplainsAllTermsUntilThereIsALeader() {
    candidacy.starting(Candidacy.Cause.LEADER_EXITED, 1);
    assertEquals(Candidacy.Cause.LEADER_EXITED, candidacy.causeOf(3));
    candidacy.leaderKnown("n1");
    assertEquals(Candidacy.Cause.LEADER_SILENT, candidacy.causeOf(4));
  }

  @Test
  void repeatedFailuresLengthenTheWait() {
    for (long expected : new long[] {0, 0, 100, 300, 700}) {
      candidacy.votedForSelf(0);
      assertEquals(expected, candidacy.extraWaitNanos());
    }
  }

  @Test
  void aTransferExplainsOnlyTheNextTerm() {
    assertEquals(Candidacy.Cause.STARTUP, candidacy.causeOf(1));
    candidacy.leaderKnown("n1");
    candidacy.starting(Candidacy.Cause.TRANSFER, 1);
    assertEquals(Candidacy.Cause.TRANSFER, candidacy.causeOf(2));
    assertEquals(Candidacy.Cause.LEADER_SILENT, candidacy.causeOf(3));
  }
}
