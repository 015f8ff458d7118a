package dev.stator.deploy.role;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class FoundingDelayTest {
  @ParameterizedTest
  @CsvSource({"10.0.0.3, 10", "[::1], 10", "db3, 40"})
  void itOutlastsDnsCachesIfAnyMemberIsListedByName(String host, long seconds) {
    var members =
        ControlPlaneRole.MEMBERS
            .parser()
            .apply("c1=10.0.0.1:1:2,c2=10.0.0.2:1:2,c3=" + host + ":1:2");
    assertEquals(seconds, ControlPlaneRole.unattendedFoundingDelay(members).toSeconds());
  }
}
