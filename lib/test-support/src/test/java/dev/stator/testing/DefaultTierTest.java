package dev.stator.testing;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.platform.engine.discovery.DiscoverySelectors.selectClass;
import static org.junit.platform.engine.discovery.DiscoverySelectors.selectMethod;
import static org.junit.platform.engine.discovery.DiscoverySelectors.selectPackage;

import java.util.List;
import java.util.Properties;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Disabled;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.junit.platform.engine.DiscoverySelector;
import org.junit.platform.engine.discovery.ClassNameFilter;
import org.junit.platform.launcher.TestIdentifier;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;

class DefaultTierTest {
  private static final List<String> ALL = List.of("quick()", "slow()", "soak()");

  private final Properties original = System.getProperties();

  @Disabled("It is only discovered")
  static class TierSample {
    @Test
    void quick() {}

    @Slow
    @Test
    void slow() {}

    @Soak
    @Test
    void soak() {}
  }

  @BeforeEach
  void imitateAnIde() {
    var properties = (Properties) original.clone();
    List.of(ServerJars.TIER_PROPERTY, "test", "groups", "excludedGroups")
        .forEach(properties::remove);
    System.setProperties(properties);
  }

  @AfterEach
  void restore() {
    System.setProperties(original);
  }

  @Test
  void onlyNamedTestsGoBeyondTheQuickTier() {
    assertEquals(List.of("quick()"), discover(selectPackage("dev.stator.testing")));
    assertEquals(
        List.of("quick()"), discover(selectClass(TierSample.class), selectClass(Tier.class)));
    assertEquals(ALL, discover(selectClass(TierSample.class)));
    assertEquals(List.of("soak()"), discover(selectMethod(TierSample.class, "soak")));
  }

  @ParameterizedTest
  @ValueSource(strings = {"stator.test.tier", "test"})
  void theSelectionOfTheBuildIsNotChanged(String property) {
    System.setProperty(property, "any");
    assertEquals(ALL, discover(selectPackage("dev.stator.testing")));
  }

  private static List<String> discover(DiscoverySelector... selectors) {
    var request =
        LauncherDiscoveryRequestBuilder.request()
            .selectors(selectors)
            .filters(ClassNameFilter.includeClassNamePatterns(".*TierSample"))
            .build();
    var plan = LauncherFactory.create().discover(request);
    return plan.getRoots().stream()
        .flatMap(root -> plan.getDescendants(root).stream())
        .filter(TestIdentifier::isTest)
        .map(TestIdentifier::getDisplayName)
        .sorted()
        .toList();
  }
}
