package dev.stator.api.kubernetes;

import static dev.stator.api.kubernetes.ChartRelease.CHART;
import static dev.stator.api.kubernetes.ChartRelease.EXAMPLES;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.stator.api.compatibility.Fixtures;
import dev.stator.testing.Checkout;
import dev.stator.testing.Prerequisites;
import dev.stator.testing.Slow;
import dev.stator.testing.TestProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

/** Renders the chart without a cluster. */
@Slow
class ChartTemplateTest {
  private static final String ZONES = "--set=zones={a,b,c}";

  @Test
  void passesLintAndHasTheVersionOfTheBuild() throws IOException {
    succeed("helm", "lint", "--strict", CHART.toString(), ZONES);
    succeed("helm", "lint", "--strict", CHART.toString(), "-f", CHART + "/values-trial.yaml");
    String pom = Files.readString(Checkout.ROOT.resolve("pom.xml"));
    String version = pom.split("</?version>", -1)[1];
    assertContains(render(), "image: \"stator:" + version + "\"");
    assertContains(
        Files.readString(Checkout.ROOT.resolve("deploy/kubernetes/stator-local.yaml")),
        "image: stator:" + version + "\n");
    assertContains(Files.readString(CHART.resolve("Chart.yaml")), "\nversion: " + version + "\n");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          storage.nodesPerzone=2                            | nodesPerzone
          storage.nodesPerZone=0                            | nodesPerZone
          storage.memory=4G                                 | memory
          storage.memory=256Mi                              | storage.memory must be at least 512Mi
          account=123456789012                              | account
          zones={a,b}                                       | at least three
          zones={a_1,A-1,b}                                 | differ only in case or punctuation
          fullnameOverride=a-name-that-is-too-long-for-its-statefulsets | shorter fullnameOverride
          router.settings.insecure=true                     | The chart sets 'insecure'
          security.secrets.router=mine                      | security.generate=false
          security.enabled=false,security.webIdentity.issuer=https://k8s.example | security.enabled=true
          router.ingress.enabled=true                       | router.ingress.hosts
          objectStore.url=s3://b,objectStore.volumeClaim=c  | only one of
          volumeReplacer.nodeLabel=topology.ebs.csi.aws.com/zone | must identify one machine
          router.autoscaling.minPerZone=9                   | must not exceed
          security.enabled=false,router.service.type=NodePort | networkPolicy.clients
          router.service.externalTrafficPolicy=Local        | type LoadBalancer or NodePort
          router.service.loadBalancerSourceRanges={::/0}    | type LoadBalancer.
          storage.serviceAccount.annotations.a=b            | serviceAccount.create=true
          admin.serviceAccount.create=true,admin.serviceAccount.name=stator-rollout | already creates
          objectStore.url=s3://b,objectStore.credentials=instance,objectStore.credentialsSecret=s | only one of
          """)
  void rejectsInvalidValues(String values, String message) {
    var result = run("helm", "template", "stator", CHART.toString(), ZONES, "--set=" + values);
    assertNotEquals(0, result.exitCode());
    assertContains(result.output(), message);
  }

  @Test
  void needsZonesOrAnotherPlacement() {
    assertContains(run("helm", "template", CHART.toString()).output(), "Name your zones");
    for (String placement : List.of("hosts", "none")) {
      String text = succeed("helm", "template", CHART.toString(), "--set=placement=" + placement);
      assertContains(text, "--az=a", "--az=b", "--az=c");
      assertFalse(text.contains("topology.kubernetes.io/zone"), text);
      assertEquals(placement.equals("hosts"), text.contains("requiredDuringScheduling"));
    }
  }

  @Test
  void opensTheRegionPortOnlyOnRequest() {
    assertFalse(render().contains("7400"));
    assertFalse(render("--set=router.regions.enabled=true").contains("--region-address"));
    assertContains(
        render("--set=router.regions.enabled=true,router.regions.address=us.example.com:7400"),
        "--region-port=7400",
        "--region-address=us.example.com:7400",
        "name: stator-regions",
        "- ports: [{port: 7400}]");
  }

  @Test
  void opensTheDaxPortOnlyOnRequest() {
    assertFalse(render().contains("--dax-"));
    assertContains(
        render("--set=router.daxPort=9111,router.daxAdvertisedEndpoint=db.example.com"),
        "--dax-port=9111",
        "--dax-advertised-endpoint=db.example.com",
        "- {name: dax, port: 9111, targetPort: dax}",
        "- ports: [{port: 8000}, {port: 9111}]");
  }

  @Test
  void givesOnlyRoutersATokenForWebIdentity() {
    assertFalse(render().contains("web-identity"));
    String text =
        render(
            "--set=security.webIdentity.issuer=https://k8s.example",
            "--set=router.volumes[0].name=mine,router.volumes[0].emptyDir.medium=Memory");
    for (String part :
        List.of(
            "--web-identity=issuer=https://k8s.example,audience=stator,keys=https://kubernetes.default.svc/",
            "mountPath: /web-identity",
            "- serviceAccountToken:",
            "name: kube-root-ca.crt",
            "name: mine")) {
      assertEquals(3, count(text, Pattern.quote(part)), part);
    }
  }

  @Test
  void passesSettingsLiterally() {
    assertContains(
        render(
            "--set-json=storage.settings={\"min-free-disk-bytes\": 50000000000, \"log\": \"plain\"}",
            "--set-json=controlPlane.settings={\"balancer\": false, \"set\": \"a=$(POD_IP): #b\"}"),
        "\"--min-free-disk-bytes=50000000000\"",
        "\"--log=plain\"",
        "\"--balancer=false\"",
        "\"--set=a=$$(POD_IP): #b\"");
  }

  @Test
  void mountsOnlyTheFilesOfItsRoleFromSuppliedSecrets() {
    String supplied =
        "--set=security.generate=false,security.keysSecret=keys,security.secrets.storage=mine";
    String storage = render(supplied, "--show-only=templates/storage.yaml");
    assertContains(storage, "name: \"mine\"", "key: master.key");
    assertFalse(storage.matches("(?s).*(admin.bootstrap|credentials).*"), storage);
    assertFalse(render(supplied, "--show-only=templates/admin.yaml").contains("master.key"));
    assertFalse(render(supplied).contains("- secrets"), "no hook may access Secrets");
  }

  @Test
  void onlyMembersAndNodesGetTheObjectStore() {
    String s3 =
        "--set=objectStore.url=s3://b/p,objectStore.credentialsSecret=s,objectStore.caConfigMap=c";
    for (String file : List.of("storage.yaml", "control-plane.yaml")) {
      assertContains(
          render(s3, "--show-only=templates/" + file),
          "--object-store=s3://b/p",
          "--object-store-credentials=/object-store-access/credentials",
          "mountPath: /object-store-access",
          "secret: {name: \"s\"",
          "configMap: {name: \"c\"");
    }
    assertFalse(render(s3, "--show-only=templates/routers.yaml").contains("object-store"));
    assertContains(
        render("--set=objectStore.volumeClaim=shared", "--set-json=objectStore.buckets=[]"),
        "--object-store=/object-store",
        "--object-store-buckets=none",
        "claimName: \"shared\"");
  }

  @Test
  void theExamplesGiveOnlyMembersAndNodesAnAccount() {
    String eks = "--values=" + EXAMPLES.resolve("eks.yaml");
    String text = render(eks, "--values=" + EXAMPLES.resolve("vault.yaml"));
    assertContains(
        text,
        "--object-store-credentials=web-identity",
        "externalTrafficPolicy: Local",
        "loadBalancerSourceRanges: [\"10.0.0.0/16\"]");
    assertEquals(2, count(text, "eks.amazonaws.com/role-arn"));
    assertEquals(1, count(text, "Token: true\\s+serviceAccountName: \"stator-control-plane\""));
    assertEquals(3, count(text, "Token: true\\s+serviceAccountName: \"stator-storage-node\""));
    assertEquals(4 + 4, count(text, "serviceAccountName"), "with the four hooks");
    assertEquals(4, count(render(eks), "automountServiceAccountToken: true"), "only the hooks");
  }

  @Test
  void hooksGetNoSidecarAndArgoCdRunsTheRolloutDuringTheSync() {
    String container = "[{\"name\": \"extra\", \"image\": \"extra\"}]";
    String text =
        render(
            "--set-json=admin.sidecars=" + container + ",router.initContainers=" + container,
            "--set=admin.serviceAccount.name=mine,router.autoscaling.enabled=true");
    assertEquals(1 + 3, count(text, "image: extra"));
    assertEquals(1, count(text, "serviceAccountName: \"mine\""));
    assertEquals(3, count(text, "type: ContainerResource"));
    assertEquals(3, count(text, "safe-to-evict-local-volumes: tmp,data"));
    assertEquals(6, count(text, "argocd.argoproj.io/hook: PreSync"));
    assertEquals(1, count(text, "argocd.argoproj.io/hook: Sync\\s+\\S+/sync-wave: \"0\""));
  }

  @Test
  void theFirstHookGetsThePermanentValuesAndNeedsNoSecret() {
    String text =
        render(
            "--set-string=account=111122223333",
            "--set=storage.nodesPerZone=2,storage.volume.storageClass=ssd");
    String check =
        Stream.of(text.split("\n---\n"))
            .filter(object -> object.contains("name: stator-check\n"))
            .findAny()
            .orElseThrow();
    assertContains(
        check.replace("\\\"", "'"),
        "helm.sh/hook: pre-upgrade,pre-rollback",
        "helm.sh/hook-weight: \"1\"",
        "'stator-control-plane':{'replicas':3,'size':'10Gi','storageClass':''}",
        "'stator-storage-c':{'replicas':2,'size':'100Gi','storageClass':'ssd','zone':'c'}",
        "{'account':'111122223333','clusterDomain':'cluster.local','fullnameOverride':'stator','region':'us-east-1','security.enabled':'true'}");
    assertFalse(check.contains("secret"), check);
    assertEquals(1, count(text, "hook-weight: \"1\""), "the other hooks come later");
  }

  @Test
  void anotherAccountOrRegionChangesOnlyAnImmutableObjectOfTheServers() {
    String changed = "--set-string=account=111122223333,region=eu-west-1";
    String routers = "--show-only=templates/routers.yaml";
    String storage = "--show-only=templates/storage.yaml";
    assertEquals(render(routers, storage), render(routers, storage, changed));
    assertContains(render(changed), "immutable: true\ndata:\n  account: \"111122223333\"");
  }

  @Test
  void everyStoragePodHasExactlyOneBudget() {
    String text = render("--set=storage.nodesPerZone=2", "--show-only=templates/storage.yaml");
    String pods =
        Stream.of("a-0", "a-1", "b-0", "b-1", "c-0", "c-1")
            .map(pod -> "\"stator-storage-" + pod + "\"")
            .collect(Collectors.joining(",", "values: [", "]"));
    var budgets =
        Stream.of(text.split("\n---\n")).filter(each -> each.contains("minAvailable")).toList();
    assertEquals(2, budgets.size());
    assertContains(budgets.get(0), "minAvailable: 100%", "operator: NotIn, " + pods);
    assertContains(budgets.get(1), "minAvailable: 5\n", "operator: In, " + pods);
  }

  @Test
  void anInstallationWaitsForTheServersUnlessTheyAwaitARestore() {
    assertContains(render(), "helm.sh/hook: post-install,post-upgrade,post-rollback");
    assertFalse(render("--set=controlPlane.awaitRestore=true").contains("post-install"));
  }

  @Test
  void onlyTheVolumeReplacerNeedsClusterRights() {
    assertFalse(render().contains("ClusterRole"));
    String text =
        render(
            "--set=volumeReplacer.enabled=true,volumeReplacer.delaySeconds=0",
            "--show-only=templates/volume-replacer.yaml");
    assertContains(
        text, "--delay=0", "resources: [nodes], verbs: [list]", "- data-stator-control-plane-2");
    assertEquals(2, count(text, "- delete"));
    assertEquals(2, count(text, "resourceNames"));
  }

  @Test
  void everyPodGetsThePriorityClassAndOpenShiftAssignsTheUser() {
    String text = render("--set=priorityClassName=high,admin.priorityClassName=low,openShift=true");
    assertEquals(1 + 3 + 3, count(text, "priorityClassName: \"high\""));
    assertEquals(count(text, "runAsNonRoot: true"), count(text, "priorityClassName"));
    assertEquals(0, count(text, "runAsUser|runAsGroup|fsGroup:"));
    assertContains(render(), "runAsUser: 10001");
  }

  /** "helm upgrade --reuse-values" renders the templates with the earlier chart's defaults. */
  @ParameterizedTest
  @MethodSource("releasesWithAChart")
  void theValuesOfEarlierChartsStillWork(String release, @TempDir Path dir) throws IOException {
    succeed("helm", "package", CHART.toString(), "--destination", dir.toString());
    try (var files = Files.list(dir)) {
      succeed("tar", "-xf", files.findAny().orElseThrow().toString(), "-C", dir.toString());
    }
    Path earlier = Fixtures.DIRECTORY.resolve(release, "chart.tgz");
    succeed("tar", "-xf", earlier.toString(), "-C", dir.toString(), "stator/values.yaml");
    String notes =
        succeed(
            "helm",
            "install",
            "stator",
            dir.resolve("stator").toString(),
            "--dry-run=client",
            ZONES,
            "--set=security.enabled=false,router.service.type=LoadBalancer,router.regions.enabled=true",
            "--set=networkPolicy.clients[0].ipBlock.cidr=10.0.0.0/8,controlPlane.cpu=0m");
    assertContains(notes, "accepts every source", "Set router.service.externalTrafficPolicy=Local");
    assertEquals(3 + 3, count(notes, "STATOR_CPU, value: \"1\""));
    assertEquals(3 + 3, count(notes, "STATOR_CPU"));
    assertEquals(1, count(notes, "STATOR_AUTO_REJOIN, value: \"true\""));
    assertEquals(1 + 3, count(notes, "initialDelaySeconds: 30"));
    assertContains(notes, "Set priorityClassName");
  }

  static List<String> releasesWithAChart() throws IOException {
    return Fixtures.with("chart.tgz");
  }

  @Test
  void anOpenClusterMountsNoSecretAndProbesOverHttp() {
    String text = render("--set=security.enabled=false");
    assertContains(text, "--insecure", "scheme: HTTP}");
    assertEquals(
        text.split("kind: StatefulSet\\s+metadata", -1).length,
        text.split("STATOR_INSECURE", -1).length);
    assertFalse(text.matches("(?si).*(secret|https).*"), text);
  }

  @Test
  void thePackageHasTheAlertRulesAndDashboards(@TempDir Path dir) throws IOException {
    succeed("helm", "package", CHART.toString(), "--destination", dir.toString());
    Path archive;
    try (var files = Files.list(dir)) {
      archive = files.findAny().orElseThrow();
    }
    String text =
        succeed(
            "helm",
            "template",
            "db",
            archive.toString(),
            ZONES,
            "--namespace=data",
            "--show-only=templates/monitoring.yaml",
            "--set=monitoring.rules.enabled=true,monitoring.dashboards.enabled=true",
            "--set=monitoring.serviceMonitor.enabled=true,storage.nodesPerZone=2");
    assertContains(
        text,
        "stator-overview.json",
        "keySecret: {name: \"db-stator-monitor\"",
        "replacement: \"stator/data/db\"");
    String rules =
        text.split("kind: PrometheusRule", -1)[1].split("\nspec:\n", -1)[1].split("\n---", -1)[0];
    assertContains(rules, "job=\"stator/data/db\"");
    assertEquals(3, count(rules, "record: stator_expected_processes"));
    assertEquals(
        1, count(rules, "vector\\(6\\)\\s+labels: .*namespace: \"data\", role: storage-node"));
    assertFalse(rules.contains("job=~"), rules);
    succeed("promtool", "check", "rules", Files.writeString(dir.resolve("rules"), rules) + "");
  }

  private static String render(String... options) {
    var words = new ArrayList<>(List.of("helm", "template", "stator", CHART.toString(), ZONES));
    words.addAll(List.of(options));
    return succeed(words.toArray(String[]::new));
  }

  private static String succeed(String... words) {
    var result = run(words);
    assertEquals(0, result.exitCode(), result.output());
    return result.output();
  }

  private static TestProcess.Result run(String... words) {
    Prerequisites.program(words[0]);
    return TestProcess.run(TestProcess.command(List.of(words)));
  }

  private static long count(String text, String regex) {
    return Pattern.compile(regex).matcher(text).results().count();
  }

  private static void assertContains(String text, String... parts) {
    for (String part : parts) {
      assertTrue(text.contains(part), () -> part + " is not in:\n" + text);
    }
  }
}
