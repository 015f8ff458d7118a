package dev.stator.client.operate.kubernetes;

import static dev.stator.client.operate.kubernetes.FakeApiServer.CORE;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.stator.admin.AdminException;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class VolumeReplacerTest {
  private static final String MACHINE = "/api/v1/nodes?labelSelector=host in (m1)&fieldSelector=";
  private static final String ON_MACHINE =
      "{'matchExpressions': [{'key': 'host', 'operator': 'In', 'values': ['m1']}]}";
  private static final String IN_ZONE =
      "{'matchExpressions': [{'key': 'zone', 'operator': 'In', 'values': ['a']}]}";

  private final List<String> log = new ArrayList<>();
  private VolumeReplacer.Copies copies = (_, _) -> Optional.empty();
  private FakeApiServer server;
  private VolumeReplacer replacer;
  private long nowSeconds;

  @BeforeEach
  void aPodWaitsForTheVolumeOfADeletedMachine(@TempDir Path directory) throws IOException {
    server = new FakeApiServer(directory);
    server.putList(
        CORE + "pods?labelSelector=servers&fieldSelector=spec.nodeName=",
        "{'metadata': {'name': 'p', 'uid': 'pod', 'labels': {'app.kubernetes.io/component': 'c'}}}");
    putClaim("first");
    putVolume(ON_MACHINE);
    replacer =
        new VolumeReplacer(
            server.api(),
            new VolumeReplacer.Options("servers", "host", Duration.ofSeconds(300)),
            (component, pod) -> copies.missingFor(component, pod),
            () -> Duration.ofSeconds(nowSeconds).toNanos(),
            log::add);
  }

  @AfterEach
  void stop() {
    server.close();
  }

  @Test
  void deletesTheClaimAndThenThePodAfterTheDelay() throws Exception {
    assertNothingDeletedAt(0, 299);
    pollAt(300);
    assertEquals(
        List.of("data-p {'preconditions':{'uid':'first'}}", "p {'preconditions':{'uid':'pod'}}"),
        server.deletions);
  }

  @Test
  void theDelayBeginsAgainAfterTheMachineHasReturned() throws Exception {
    assertNothingDeletedAt(0);
    server.putList(MACHINE, "{}");
    assertNothingDeletedAt(300, 600);
    server.putList(MACHINE);
    assertNothingDeletedAt(601, 900);
    pollAt(901);
    assertEquals(2, server.deletions.size());
  }

  @Test
  void aNewClaimHasItsOwnDelay() throws Exception {
    assertNothingDeletedAt(0);
    putClaim("second");
    assertNothingDeletedAt(300, 599);
  }

  @Test
  void doesNotRestartThePodWhileItsClaimIsBeingDeleted() throws Exception {
    server.put(
        CORE + "persistentvolumeclaims/data-p",
        "{'metadata': {'uid': 'first', 'deletionTimestamp': 't'}, 'spec': {'volumeName': 'v'}}");
    assertNothingDeletedAt(0, 1000);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "",
        IN_ZONE,
        ON_MACHINE + "," + IN_ZONE,
        "{'matchExpressions': [{'key': 'host', 'operator': 'NotIn', 'values': ['m1']}]}"
      })
  void keepsAVolumeThatAnotherMachineCanUse(String terms) throws Exception {
    putVolume(terms);
    assertNothingDeletedAt(0, 1000);
  }

  @Test
  void keepsTheVolumeUntilOtherServersHaveTheData() throws Exception {
    copies = (component, pod) -> Optional.of("no majority without " + component + " " + pod);
    assertNothingDeletedAt(0, 300, 301);
    copies =
        (_, _) -> {
          throw new AdminException("No control plane answers.", "Start it.");
        };
    assertNothingDeletedAt(302);
    assertEquals(3, log.size(), "each reason is logged once");
    assertTrue(log.get(1).contains("no majority without c p"), log::toString);

    copies = (_, _) -> Optional.empty();
    pollAt(303);
    assertEquals(2, server.deletions.size());
  }

  private void putClaim(String uid) {
    server.put(
        CORE + "persistentvolumeclaims/data-p",
        "{'metadata': {'uid': '" + uid + "'}, 'spec': {'volumeName': 'v'}}");
  }

  private void putVolume(String terms) {
    server.put(
        "/api/v1/persistentvolumes/v",
        "{'spec': {'nodeAffinity': {'required': {'nodeSelectorTerms': [" + terms + "]}}}}");
  }

  private void assertNothingDeletedAt(long... times) throws Exception {
    for (long seconds : times) {
      pollAt(seconds);
      assertEquals(List.of(), server.deletions);
    }
  }

  private void pollAt(long seconds) throws Exception {
    nowSeconds = seconds;
    replacer.poll();
  }
}
