package dev.stator.testing;

import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.platform.engine.DiscoverySelector;
import org.junit.platform.engine.FilterResult;
import org.junit.platform.engine.TestDescriptor;
import org.junit.platform.engine.discovery.ClassSelector;
import org.junit.platform.engine.discovery.IterationSelector;
import org.junit.platform.engine.discovery.MethodSelector;
import org.junit.platform.engine.discovery.NestedClassSelector;
import org.junit.platform.engine.discovery.NestedMethodSelector;
import org.junit.platform.engine.discovery.UniqueIdSelector;
import org.junit.platform.launcher.LauncherDiscoveryListener;
import org.junit.platform.launcher.LauncherDiscoveryRequest;
import org.junit.platform.launcher.PostDiscoveryFilter;

/**
 * Limits a run that {@code ./build} did not start, such as an IDE's, to the quick tier, unless it
 * names one class or single methods. JUnit loads one instance as a listener and one as a filter.
 */
public final class DefaultTier implements LauncherDiscoveryListener, PostDiscoveryFilter {
  private static final ThreadLocal<Boolean> QUICK_ONLY = ThreadLocal.withInitial(() -> false);

  @Override
  public void launcherDiscoveryStarted(LauncherDiscoveryRequest request) {
    boolean chosenByProperty =
        Stream.of(ServerJars.TIER_PROPERTY, "test", "groups", "excludedGroups")
            .anyMatch(name -> System.getProperty(name) != null);
    QUICK_ONLY.set(!chosenByProperty && !namesItsTests(request));

    // These modules start servers in many ways, some of which do not use TestProcess.stator.
    var module = Path.of("").toAbsolutePath();
    if (module.endsWith("chaos-tests")
        || module.resolve("..").normalize().endsWith("chaos-tests")) {
      ServerJars.require();
    }
  }

  private static boolean namesItsTests(LauncherDiscoveryRequest request) {
    var selectors = request.getSelectorsByType(DiscoverySelector.class);
    return selectors.stream()
        .allMatch(selector ->
            switch (selector) {
              case ClassSelector _, NestedClassSelector _ -> selectors.size() == 1;
              case MethodSelector _,
                  NestedMethodSelector _,
                  IterationSelector _,
                  UniqueIdSelector _ ->
                  true;
              default -> false;
            });
  }

  @Override
  public FilterResult apply(TestDescriptor test) {
    return QUICK_ONLY.get()
            && test.getTags().stream().anyMatch(tag -> tag.getName().matches("slow|soak"))
        ? FilterResult.excluded("It is not in the quick tier. Run its class alone.")
        : FilterResult.included(null);
  }
}
