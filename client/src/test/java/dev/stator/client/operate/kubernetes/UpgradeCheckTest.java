package dev.stator.client.operate.kubernetes;

import static dev.stator.client.operate.kubernetes.FakeApiServer.APPS;
import static dev.stator.client.operate.kubernetes.FakeApiServer.CORE;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.stator.proto.json.JsonMappers;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class UpgradeCheckTest {
  private static final String VALUES =
      """
      {'account': '000000000000', 'region': 'us-east-1', 'clusterDomain': 'k8s.svc.example',
       'fullnameOverride': 'db-stator', 'security.enabled': 'true'}
      """;
  private static final String WANTED =
      """
      {'values': %s, 'statefulSets': {
        'members': {'replicas': 3, 'size': '10G', 'storageClass': 'ssd'},
        'storage-a': {'zone': 'a', 'replicas': 2, 'size': '1.5Gi', 'storageClass': ''},
        'storage-b': {'zone': 'b', 'replicas': 2, 'size': '1.5Gi', 'storageClass': ''},
        'storage-c': {'zone': 'c', 'replicas': 2, 'size': '1.5Gi', 'storageClass': ''}}}
      """
          .formatted(VALUES);
  private static final String ROUTER =
      """
      {'containers': [{'name': 'agent', 'args': ['--region=other', '--insecure']}, {'name': 'stator', 'args': [
        '--control-plane=db-stator-control-plane-0.db-stator-control-plane.svc.svc.k8s.svc.example:7100,more:7100',
        '--region=us-east-1', '--region-port=7400', '--account=000000000000']}]}
      """;
  private static final String SCALED =
      "{'manager': 'kubectl', 'operation': 'Update', 'fieldsV1': {'f:spec': {'f:replicas': {}}}}";

  private FakeApiServer server;

  @BeforeEach
  void installAnEarlierChart(@TempDir Path directory) throws IOException {
    server = new FakeApiServer(directory);
    server.putList(APPS + "deployments", "{'spec': {'template': {'spec': " + ROUTER + "}}}");
    putStatefulSets(deployer("helm", "Apply"), "a", "b", "c");
  }

  @AfterEach
  void stop() {
    server.close();
  }

  @Test
  void acceptsTheSameRevisionAndAnotherNumberOfNodes() throws Exception {
    assertEquals(List.of(), problems(WANTED));
    assertEquals(List.of(), problems(WANTED.replace("'replicas': 2", "'replicas': 1")));
  }

  @Test
  void acceptsAFirstInstallation() throws Exception {
    server.putList(APPS + "deployments");
    server.putList(APPS + "statefulsets");
    assertEquals(List.of(), problems(WANTED));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      textBlock =
          """
          000000000000 | 111122223333 | account cannot change after the installation. It is 000000000000,
          us-east-1    | eu-west-1    | region cannot change
          k8s.svc.     | ""           | clusterDomain cannot change
          db-stator    | stator       | fullnameOverride cannot change
          true         | false        | security.enabled cannot change
          1.5Gi        | 1.5G         | storage.volume.size is 1536Mi
          10G          | 20G          | controlPlane.volume.size is 10000M
          ssd          | ""           | controlPlane.volume.storageClass is 'ssd'
          'zone': 'a'  | 'zone': 'A'  | The zone a cannot be renamed
          """)
  void refusesAChangeWithAndWithoutTheConfigMap(String from, String to, String message)
      throws Exception {
    assertOneProblem(WANTED.replace(from, to), message);
    server.putList(CORE + "configmaps", "{'data': " + VALUES + "}");
    server.putList(APPS + "deployments");
    assertOneProblem(WANTED.replace(from, to), message);
  }

  @Test
  void acceptsTheCorrectionOfAnUncheckedUpgrade() throws Exception {
    String broken = ROUTER.replace("'--region-port=7400'", "'--insecure'");
    server.putList(APPS + "deployments", "{'spec': {'template': {'spec': " + broken + "}}}");
    assertOneProblem(WANTED, "security.enabled cannot change");

    String ready = "'status': {'conditions': [{'type': 'Ready', 'status': 'True'}]}";
    server.putList(
        CORE + "pods", "{'spec': " + broken + "}", "{'spec': " + ROUTER + ", " + ready + "}");
    assertEquals(List.of(), problems(WANTED));
    assertOneProblem(WANTED.replace("true", "false"), "security.enabled cannot change");

    server.putList(CORE + "pods");
    server.putList(CORE + "configmaps", "{'data': " + VALUES + "}");
    assertEquals(List.of(), problems(WANTED));
    assertOneProblem(WANTED.replace("true", "false"), "security.enabled cannot change");
  }

  @Test
  void refusesToChangeReplicasThatAnotherManagerOwns() throws Exception {
    String scaleIn = WANTED.replace("'a', 'replicas': 2", "'a', 'replicas': 1");
    putStatefulSets(deployer("helm", "Apply") + "," + SCALED, "a", "b", "c");
    assertEquals(List.of(), problems(WANTED));
    assertOneProblem(scaleIn, "/metadata/managedFields/1/fieldsV1/f:spec/f:replicas");
    putStatefulSets(
        deployer("helm", "Apply") + "," + SCALED.replace("Update", "Apply"), "a", "b", "c");
    assertOneProblem(scaleIn, "the field manager 'kubectl'");

    for (String other : List.of(deployer("helm", "Update"), deployer("argocd", "Apply"))) {
      putStatefulSets(other + "," + SCALED, "a", "b", "c");
      assertEquals(List.of(), problems(scaleIn), "it overwrites the field");
    }
  }

  @Test
  void removesAZoneWithVolumesOnlyIfThreeRemain() throws Exception {
    String claim = "{'metadata': {'labels': {'stator-zone': '%s'}}, 'spec': {'volumeName': '%s'}}";
    putStatefulSets("", "a", "b", "old");
    server.putList(
        CORE + "persistentvolumeclaims", claim.formatted("a", "v"), claim.formatted("old", ""));
    assertEquals(List.of(), problems(WANTED), "the zone was misspelt");

    server.putList(CORE + "persistentvolumeclaims", claim.formatted("old", "v"));
    assertOneProblem(WANTED, "removes old from zones");
    putStatefulSets("", "a", "b", "c", "old");
    assertEquals(List.of(), problems(WANTED));
  }

  private static String deployer(String manager, String operation) {
    return "{'manager': '%s', 'operation': '%s', 'fieldsV1': {'f:spec': {'f:selector': {}, 'f:replicas': {}}}}"
        .formatted(manager, operation);
  }

  private void putStatefulSets(String managers, String... zones) {
    String set =
        """
        {'metadata': {'name': '%s', 'labels': {%s}, 'managedFields': [%s]}, 'spec': {'replicas': %d,
         'volumeClaimTemplates': [{'spec': {%s 'resources': {'requests': {'storage': '%s'}}}}]}}
        """;
    var items =
        new StringBuilder(
            set.formatted("members", "", managers, 3, "'storageClassName': 'ssd',", "10000M"));
    for (String zone : zones) {
      String label = "'stator-zone': '" + zone + "'";
      items.append(',').append(set.formatted("storage-" + zone, label, managers, 2, "", "1536Mi"));
    }
    server.putList(APPS + "statefulsets", items.toString());
  }

  private void assertOneProblem(String wanted, String message) throws Exception {
    var problems = problems(wanted);
    assertEquals(1, problems.size(), problems::toString);
    assertTrue(problems.getFirst().contains(message), problems::toString);
  }

  private List<String> problems(String wanted) throws Exception {
    return UpgradeCheck.problems(
        JsonMappers.standard().readTree(wanted.replace('\'', '"')),
        InstalledRelease.read(server.api(), new ReleaseOption()));
  }
}
