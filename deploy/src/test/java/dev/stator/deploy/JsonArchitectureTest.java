package dev.stator.deploy;

import static com.tngtech.archunit.base.DescribedPredicate.describe;
import static com.tngtech.archunit.lang.SimpleConditionEvent.satisfied;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noCodeUnits;
import static java.nio.charset.StandardCharsets.ISO_8859_1;

import com.fasterxml.jackson.core.JsonFactory;
import com.tngtech.archunit.core.domain.AccessTarget;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.domain.JavaCodeUnit;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import com.tngtech.archunit.core.importer.Location;
import com.tngtech.archunit.lang.ArchCondition;
import com.tngtech.archunit.lang.ConditionEvents;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Set;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** Keeps the set-up of Jackson in {@code dev.stator.proto.json}. */
class JsonArchitectureTest {
  private static final Pattern SET_UP_TYPES =
      Pattern.compile(
          "com\\.fasterxml\\.jackson\\..*\\.((Mapping)?JsonFactory(Builder)?|ObjectMapper|JsonMapper)");
  private static final Set<String> CREATORS = Set.of("<init>", "builder", "rebuild", "copy");

  /** Importing only the classes that mention Jackson is much faster than importing all. */
  private static final JavaClasses JACKSON_USERS =
      new ClassFileImporter()
          .withImportOption(new ImportOption.DoNotIncludeTests())
          .withImportOption(JsonArchitectureTest::mentionsJackson)
          .importPackages("dev.stator");

  /**
   * {@code AuditJson} is in runtime, which depends on no other module. {@code LabServer} needs a
   * serializer of its own module. The test fixtures are not shipped.
   */
  @Test
  void onlyTheJsonPackageCreatesFactoriesAndMappers() {
    noClasses()
        .that()
        .resideOutsideOfPackages("dev.stator.proto.json", "dev.stator.testing..")
        .and()
        .haveNameNotMatching(".*\\.(AuditJson|LabServer)")
        .should()
        .accessTargetWhere(
            describe("it creates a factory or mapper", access -> creates(access.getTarget())))
        .because("JsonFactories and JsonMappers have the shared ones")
        .check(JACKSON_USERS);
  }

  /** Jackson's own constructors and builders cache names without a bound in bytes. */
  @Test
  void everyFactoryStartsFromTheBuilderWithoutANameCache() {
    noCodeUnits()
        .that()
        .areDeclaredInClassesThat()
        .resideInAPackage("dev.stator.proto.json")
        .should(
            new ArchCondition<JavaCodeUnit>("use Jackson's default factory") {
              @Override
              public void check(JavaCodeUnit unit, ConditionEvents events) {
                boolean isBuilder = unit.getFullName().endsWith(".JsonFactories.builder()");
                unit.getCallsFromSelf().stream()
                    .filter(call -> !isBuilder && creates(call.getTarget()))
                    .filter(call -> call.getTarget().getRawParameterTypes().isEmpty())
                    .forEach(call -> events.add(satisfied(call, call.getDescription())));
              }
            })
        .check(JACKSON_USERS);
  }

  @Test
  void onlyRequestParsersEnableTheNameCache() {
    noClasses()
        .that()
        .haveNameNotMatching(".*\\.(JsonFactories|RequestParsers)")
        .should()
        .accessField(JsonFactory.Feature.class, "CANONICALIZE_FIELD_NAMES")
        .check(JACKSON_USERS);
  }

  /** A mapper is slow to build, so start-up and item requests must not need one. */
  @Test
  void streamingCodeUsesNoMapper() {
    noClasses()
        .that()
        .resideInAnyPackage(
            "dev.stator.proto.json",
            "dev.stator.proto.definition",
            "dev.stator.runtime..",
            "dev.stator.router.request..")
        .and()
        .haveNameNotMatching(".*\\.JsonMappers(\\$.*)?")
        .should()
        .dependOnClassesThat()
        .haveNameMatching("com\\.fasterxml\\.jackson\\.databind\\..*|.*\\.JsonMappers")
        .check(JACKSON_USERS);
  }

  private static boolean creates(AccessTarget target) {
    return CREATORS.contains(target.getName())
        && SET_UP_TYPES.matcher(target.getOwner().getName()).matches();
  }

  private static boolean mentionsJackson(Location location) {
    if (!location.asURI().toString().endsWith(".class")) {
      return true;
    }
    try (var in = location.asURI().toURL().openStream()) {
      return new String(in.readAllBytes(), ISO_8859_1).contains("com/fasterxml/jackson");
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
