package dev.stator.client.operate.admin.clusterbackup;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.stator.client.CommandFailure;
import dev.stator.model.clusterbackup.ChosenTable;
import dev.stator.model.clusterbackup.RestoreRequest;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;

class ClusterRestoreCommandTest {
  @Test
  void aTableKeepsItsNameUnlessItGetsANewOne() {
    var tables = request("--table Orders --table=000000000000/eu-west-1/a.b=-_-").tables();
    assertEquals(
        List.of(
            new ChosenTable("Orders", "Orders"),
            new ChosenTable("000000000000/eu-west-1/a.b", "-_-")),
        tables);
    assertTrue(tables.getFirst().matches("000000000000/us-east-1/Orders"));
    assertFalse(tables.getFirst().matches("000000000000/us-east-1/OldOrders"));
    assertFalse(tables.getLast().matches("000000000000/us-east-1/a.b"));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "ab",
        "Orders=",
        "Orders=a/b/New",
        "Bücher",
        "one,two",
        "Orders --replace",
        "Orders --drill",
        "Orders --start-over"
      })
  void anInvalidChoiceIsRefused(String choice) {
    assertThrows(CommandFailure.class, () -> request("--table " + choice));
  }

  @Test
  void onlyAPlainReplacementEnablesTimeToLive() {
    assertTrue(request("--replace").enablesTtl());
    for (String options : List.of("--replace --no-ttl", "--drill", "--table Orders")) {
      assertFalse(request(options).enablesTtl(), options);
    }
  }

  @Test
  void aRepeatedCommandCannotEnableTimeToLiveByOmission() {
    var on = request("--replace");
    var off = request("--replace --no-ttl");
    assertFalse(on.continues(off));
    assertTrue(off.continues(on));
    assertFalse(off.repeats(on));
  }

  private static RestoreRequest request(String options) {
    return CommandLine.populateCommand(
            new ClusterRestoreCommand(), ("--backup latest " + options).split(" ", -1))
        .request();
  }
}
