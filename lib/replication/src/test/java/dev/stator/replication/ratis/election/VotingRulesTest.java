package dev.stator.replication.ratis.election;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import org.junit.jupiter.api.Test;

class VotingRulesTest {
  private static final VotingRules<String> JOINT =
      new VotingRules<>(List.of("a", "b", "target"), List.of("a", "b", "source"));

  @Test
  void onlyADepartingCandidateIsAcceptedWithAnEqualLog() {
    assertTrue(JOINT.acceptsUnknownCandidate("source", 7, 7));
    assertFalse(JOINT.acceptsUnknownCandidate("source", 6, 7));
    assertFalse(JOINT.acceptsUnknownCandidate("other", 7, 7));
    assertTrue(JOINT.acceptsUnknownCandidate("other", 8, 7));
  }
}
