package dev.stator.storage.health;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.stator.storage.health.PeerClocks.Verdict;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ClockTransferScheduleTest {
  private final TestClocks clocks = new TestClocks();
  private final ClockTransferSchedule schedule = new ClockTransferSchedule(clocks.guard);

  private int transfersInTenSeconds() {
    int transfers = 0;
    for (int i = 0; i < 20; i++) {
      clocks.pass(500);
      transfers += schedule.isDue(!clocks.guard.trusted()) ? 1 : 0;
    }
    return transfers;
  }

  @ParameterizedTest
  @CsvSource({"AGREE,0", "NO_ANSWER,1", "UNDECIDED,1", "DISAGREE,19"})
  void aStartingLeaderTransfersAtOnceOnlyIfItsPeersDisagree(Verdict verdict, int transfers) {
    clocks.peers = verdict;
    assertEquals(transfers, transfersInTenSeconds());
  }

  @Test
  void aLeaderTransfersAtOnceAfterAJump() {
    clocks.check();
    clocks.peers = Verdict.UNDECIDED;
    clocks.jump(TestClocks.DAY);
    assertEquals(19, transfersInTenSeconds());
  }
}
