package dev.stator.deploy;

import static com.tngtech.archunit.base.DescribedPredicate.describe;
import static com.tngtech.archunit.core.domain.JavaCall.Predicates.target;
import static com.tngtech.archunit.core.domain.properties.HasName.Predicates.name;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;

import com.tngtech.archunit.ArchConfiguration;
import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import com.tngtech.archunit.library.GeneralCodingRules;
import dev.stator.testing.Checkout;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Enforces the module dependencies and library boundaries described in ARCHITECTURE.md. */
class ArchitectureTest {
  private static final String GENERATED = "dev.stator.proto.wire..";

  private static final List<String> STORAGE_CORE =
      List.of("row", "store", "table", "range", "read", "partition", "serving", "replica");
  private static final List<String> STORAGE_FEATURES =
      List.of(
          "dedup",
          "ttl",
          "lsi",
          "gsi",
          "split",
          "merge",
          "stream",
          "transaction",
          "cachetail",
          "heat",
          "ingest",
          "bulkput.receipt",
          "globaltable",
          "vector");

  /**
   * The server's handwritten classes, imported once for all architecture tests. Of a library or
   * generated class only the name is known, so a rule cannot test its supertypes or annotations.
   */
  static final JavaClasses STATOR = importClasses();

  /** The root package of each module, and those of the modules that it may use. */
  private static final Map<String, List<String>> MODULES =
      Map.ofEntries(
          Map.entry("model", List.of()),
          Map.entry("proto", List.of("model")),
          Map.entry("coordination", List.of("model", "proto")),
          Map.entry("runtime", List.of()),
          Map.entry("expression", List.of("model", "runtime")),
          Map.entry("rpc", List.of("model", "proto", "runtime")),
          Map.entry("admin", List.of("model", "proto", "coordination", "runtime", "rpc")),
          Map.entry("archive", List.of("model", "proto", "runtime", "rpc")),
          Map.entry("replication", List.of("runtime")),
          Map.entry(
              "storage",
              List.of(
                  "model",
                  "proto",
                  "coordination",
                  "runtime",
                  "expression",
                  "rpc",
                  "archive",
                  "replication")),
          Map.entry(
              "control",
              List.of(
                  "model", "proto", "coordination", "runtime", "rpc", "archive", "replication")),
          Map.entry(
              "router",
              List.of(
                  "model",
                  "proto",
                  "coordination",
                  "runtime",
                  "expression",
                  "rpc",
                  "admin",
                  "archive")),
          Map.entry(
              "client",
              List.of("model", "proto", "coordination", "runtime", "rpc", "archive", "admin")),
          Map.entry(
              "deploy",
              List.of(
                  "model",
                  "proto",
                  "coordination",
                  "runtime",
                  "expression",
                  "rpc",
                  "admin",
                  "archive",
                  "replication",
                  "storage",
                  "control",
                  "router",
                  "client")));

  @Test
  void modulesDependOnlyOnLowerLayers() {
    MODULES.forEach((module, allowed) -> {
      var forbidden =
          MODULES.keySet().stream()
              .filter(other -> !other.equals(module) && !allowed.contains(other))
              .map(other -> "dev.stator." + other + "..")
              .toArray(String[]::new);
      noClasses()
          .that()
          .resideInAPackage("dev.stator." + module + "..")
          .should()
          .dependOnClassesThat(inPackages(forbidden))
          .check(STATOR);
    });
  }

  @Test
  void theModelAndTheCodecsUseNoFilesOrNetwork() {
    noClasses()
        .that()
        .resideInAnyPackage(
            "dev.stator.model..",
            "dev.stator.proto..",
            "dev.stator.coordination..",
            "dev.stator.expression..")
        .and()
        .resideOutsideOfPackage(GENERATED)
        .should()
        .dependOnClassesThat()
        .haveNameMatching(
            "(io\\.grpc|java\\.nio\\.(file|channels)|java\\.net\\.http)\\..*|java\\.io\\.\\w*File\\w*|java\\.net\\.\\w*Socket")
        .check(STATOR);
  }

  @Test
  void administrationNeitherParsesOptionsNorPrints() {
    noClasses()
        .that()
        .resideInAPackage("dev.stator.admin..")
        .should(GeneralCodingRules.ACCESS_STANDARD_STREAMS)
        .orShould()
        .callMethodWhere(target(name("printStackTrace")))
        .orShould()
        .dependOnClassesThat()
        .resideInAPackage("picocli..")
        .check(STATOR);
  }

  /**
   * A few exceptions are outside rpc and proto, because they need classes of their own modules: the
   * router's batching client, its calls between regions, and the control plane's codecs.
   */
  @Test
  void generatedProtobufClassesStayInCodecsClientsAndEndpoints() {
    noClasses()
        .that()
        .resideOutsideOfPackages(
            "dev.stator.proto..",
            "dev.stator.rpc..",
            "dev.stator.router.delivery.global.link.rpc",
            "dev.stator.control.service..",
            "dev.stator.storage.service..",
            "dev.stator.storage.snapshot..")
        .and()
        .haveNameNotMatching(
            ".*\\.(ItemExchangeClient|GlobalTable(Client|Service)|control\\.core\\.metadata\\.\\w+Codec)(\\$.*)?")
        .should()
        .dependOnClassesThat(inPackages(GENERATED))
        .check(STATOR);
  }

  @Test
  void theModelUsesNoLibraryExceptPersistentCollections() {
    noClasses()
        .that()
        .resideInAPackage("dev.stator.model..")
        .should()
        .dependOnClassesThat()
        .resideOutsideOfPackages(
            "dev.stator.model..", "java..", "org.jspecify..", "org.pcollections..")
        .check(STATOR);
  }

  @Test
  void onlyReplicationImportsRatis() {
    assertImportedOnlyBy("org.apache.ratis..", "dev.stator.replication..", "org.apache.ratis..");

    // The bridges are Stator's classes in Ratis's packages.
    var bridges =
        new ClassFileImporter()
            .importPath(Checkout.ROOT.resolve("lib/replication/target/classes/org/apache/ratis"));
    noClasses()
        .that()
        .resideOutsideOfPackage("dev.stator.replication.ratis")
        .should()
        .dependOnClassesThat(describe("are bridges", target -> bridges.contain(target.getName())))
        .check(STATOR);
    assertImportedOnlyBy(
        "dev.stator.replication.ratis.internals",
        "dev.stator.replication.ratis.internals",
        "dev.stator.replication.ratis");
    var reflection = "java\\.lang\\.reflect\\..*|java\\.lang\\.invoke\\.MethodHandles.*";
    noClasses().should().dependOnClassesThat().haveNameMatching(reflection).check(bridges);
    noClasses()
        .that()
        .resideInAPackage("dev.stator.replication..")
        .and()
        .doNotHaveSimpleName("RatisField")
        .should()
        .dependOnClassesThat()
        .haveNameMatching(reflection)
        .check(STATOR);
  }

  @Test
  void onlyTheStoreImportsRocksDb() {
    assertImportedOnlyBy("org.rocksdb..", "dev.stator.storage.store..");
  }

  @Test
  void onlyTheHttpPackageImportsTheHttpDecoder() {
    assertImportedOnlyBy("io.netty.handler.codec.http..", "dev.stator.router.request.http..");
  }

  @Test
  void onlyTheParsersImportAntlr() {
    assertImportedOnlyBy(
        "org.antlr..",
        "dev.stator.expression..",
        "dev.stator.router.request.partiql.grammar",
        "dev.stator.router.request.partiql.syntax");
  }

  @Test
  void onlyTheHeatPackageImportsDataSketches() {
    assertImportedOnlyBy("org.apache.datasketches..", "dev.stator.storage.heat..");
  }

  @Test
  void onlyTheVectorIndexFilesAndGraphsImportLucene() {
    assertImportedOnlyBy(
        "org.apache.lucene..",
        "dev.stator.storage.vector.index",
        "dev.stator.storage.vector.graph");
  }

  @Test
  void onlyTheTracingPackageImportsOpenTelemetry() {
    assertImportedOnlyBy("io.opentelemetry..", "dev.stator.router.support.tracing..");
  }

  @Test
  void onlyTheWebIdentityPackageImportsNimbus() {
    assertImportedOnlyBy("com.nimbusds..", "dev.stator.router.security.webidentity");
  }

  @Test
  void onlyTheFilterPackageImportsEventRuler() {
    assertImportedOnlyBy("software.amazon.event.ruler..", "dev.stator.coordination.filter..");
  }

  @Test
  void theCodecsUseNeitherQuartzNorEventRuler() {
    noClasses()
        .that()
        .resideInAPackage("dev.stator.proto..")
        .should()
        .dependOnClassesThat(inPackages("org.quartz..", "software.amazon.event.ruler.."))
        .check(STATOR);
  }

  @Test
  void packagesFormNoCyclesWithinAModule() {
    for (var module : MODULES.keySet()) {
      slices()
          .assignedFrom(new PackageSlices(module))
          .should()
          .beFreeOfCycles()
          .allowEmptyShould(module.equals("expression")) // it has one handwritten package
          .check(STATOR);
    }
  }

  @Test
  void theStorageCoreImportsNoFeature() {
    assertStorageDoesNotImport(STORAGE_CORE, STORAGE_FEATURES);
  }

  @Test
  void storageFeaturesDoNotImportEachOther() {
    for (var feature : STORAGE_FEATURES) {
      assertStorageDoesNotImport(
          List.of(feature),
          STORAGE_FEATURES.stream().filter(other -> !other.equals(feature)).toList());
    }
  }

  /** The launcher's roles parse the flag that names a planted bug. No server imports the bugs. */
  @Test
  void onlyTheNodePackageImportsPlantedBugs() {
    assertImportedOnlyBy(
        "dev.stator.storage.planted..",
        "dev.stator.storage.planted..",
        "dev.stator.storage.node..",
        "dev.stator.deploy.local..",
        "dev.stator.deploy.role..",
        "dev.stator.chaos.planted..");
    assertImportedOnlyBy("dev.stator.chaos.planted..", "dev.stator.chaos.planted..");
  }

  private static void assertStorageDoesNotImport(List<String> packages, List<String> forbidden) {
    noClasses()
        .that()
        .resideInAnyPackage(storagePackages(packages))
        .should()
        .dependOnClassesThat(inPackages(storagePackages(forbidden)))
        .check(STATOR);
  }

  private static String[] storagePackages(List<String> names) {
    return names.stream().map(name -> "dev.stator.storage." + name + "..").toArray(String[]::new);
  }

  private static void assertImportedOnlyBy(String library, String... packages) {
    noClasses()
        .that()
        .resideOutsideOfPackages(packages)
        .and()
        .resideInAPackage("dev.stator..")
        .should()
        .dependOnClassesThat(inPackages(library))
        .check(STATOR);
  }

  private static JavaClasses importClasses() {
    ArchConfiguration.get().setResolveMissingDependenciesFromClassPath(false);
    return new ClassFileImporter()
        .withImportOption(new ImportOption.DoNotIncludeTests())
        .withImportOption(file -> !file.contains("/dev/stator/proto/wire/"))
        .withImportOption(file -> !file.contains("/grammar/"))
        .importPackages("dev.stator");
  }

  /** Like {@code resideInAnyPackage}, but matches each package once instead of each reference. */
  static DescribedPredicate<JavaClass> inPackages(String... patterns) {
    var predicate = JavaClass.Predicates.resideInAnyPackage(patterns);
    var byPackage = new HashMap<String, Boolean>();
    return DescribedPredicate.describe(
        predicate.getDescription(),
        type -> byPackage.computeIfAbsent(type.getPackageName(), _ -> predicate.test(type)));
  }
}
