package dev.stator.testing.soak;

import static org.junit.platform.commons.support.AnnotationSupport.isAnnotated;

import dev.stator.testing.ProductionJvm;
import dev.stator.testing.Soak;
import java.io.File;
import java.io.IOException;
import java.lang.annotation.Annotation;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.platform.engine.TestTag;
import org.junit.platform.engine.discovery.ClassNameFilter;
import org.junit.platform.engine.discovery.DiscoverySelectors;
import org.junit.platform.engine.support.descriptor.MethodSource;
import org.junit.platform.launcher.TestIdentifier;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;

/** Finds the tests of a compiled module, and groups them into tasks. */
final class SoakDiscovery {
  /** The settings of the execution one-partition in the POM of api-tests. */
  private static final List<String> ONE_PARTITION =
      List.of("-Dstator.test.splitNewTables=1", "-Dstator.test.secure=true");

  private SoakDiscovery() {}

  /**
   * @param only the value of {@code --only}, or empty for all tests
   */
  static List<SoakTask> tasks(Path module, String only) throws IOException {
    var testClasses = module.resolve("target/test-classes");
    if (!Files.isDirectory(testClasses)) {
      return List.of();
    }
    var classPath =
        String.join(
            File.pathSeparator,
            testClasses.toString(),
            module.resolve("target/classes").toString(),
            Files.readString(module.resolve("target/test-classpath")).strip());
    var urls = new ArrayList<URL>();
    for (var entry : classPath.split(File.pathSeparator)) {
      urls.add(Path.of(entry).toUri().toURL());
    }
    var previous = Thread.currentThread().getContextClassLoader();
    try (var loader = new URLClassLoader(urls.toArray(URL[]::new), previous)) {
      Thread.currentThread().setContextClassLoader(loader);
      var methods = methods(testClasses).filter(test -> matches(only, source(test))).toList();
      var tasks = group(methods, module, classPath, /* onePartition= */ false);
      var repeated = methods.stream().filter(SoakDiscovery::runsInBothLayouts).toList();
      tasks.addAll(group(repeated, module, classPath, /* onePartition= */ true));
      return tasks;
    } finally {
      Thread.currentThread().setContextClassLoader(previous);
    }
  }

  private static Stream<TestIdentifier> methods(Path testClasses) {
    var request =
        LauncherDiscoveryRequestBuilder.request()
            .selectors(DiscoverySelectors.selectClasspathRoots(Set.of(testClasses)))
            .filters(ClassNameFilter.includeClassNamePatterns("[^$]*Test"))
            .build();
    var plan = LauncherFactory.create().discover(request);
    return plan.getRoots().stream()
        .flatMap(root -> plan.getDescendants(root).stream())
        .filter(test -> test.getSource().orElse(null) instanceof MethodSource);
  }

  private static List<SoakTask> group(
      List<TestIdentifier> methods, Path module, String classPath, boolean onePartition) {
    var suffix = onePartition ? "-one-partition" : "";
    var options = onePartition ? ONE_PARTITION : List.<String>of();
    var byName = new TreeMap<String, List<TestIdentifier>>();
    for (var test : methods) {
      byName.computeIfAbsent(taskName(source(test)) + suffix, _ -> new ArrayList<>()).add(test);
    }
    var tasks = new ArrayList<SoakTask>();
    byName.forEach((name, tests) -> {
      var ids = tests.stream().map(TestIdentifier::getUniqueId).toList();
      boolean soakOnly = tests.stream().anyMatch(test -> hasTag(test, "soak"));
      boolean scenario = tests.stream().anyMatch(test -> isScenario(test.getTags(), onePartition));
      var testClass = source(tests.getFirst()).getJavaClass();
      var jvm =
          new SoakTask.Jvm(module, classPath, options, isMarked(testClass, ProductionJvm.class));
      tasks.add(
          new SoakTask(name, jvm, ids, soakOnly, scenario, isMarked(testClass, Isolated.class)));
    });
    return tasks;
  }

  /** Returns whether the class, a superclass or an enclosing class has the annotation. */
  static boolean isMarked(Class<?> testClass, Class<? extends Annotation> annotation) {
    var enclosing = testClass.getEnclosingClass();
    return isAnnotated(testClass, annotation)
        || (enclosing != null && isMarked(enclosing, annotation));
  }

  /** A scenario checks a fixed behaviour that CI does not check in this layout. */
  static boolean isScenario(Set<TestTag> tags, boolean onePartition) {
    var names = tags.stream().map(TestTag::getName).toList();
    if (names.contains("search") || names.contains("benchmark")) {
      return false;
    }
    return names.contains("soak")
        || names.contains("extended-in-soak")
        || (onePartition && (names.contains("slow") || names.contains("one-layout")));
  }

  /** The soak methods of one class can take hours together, so each is a task. */
  static String taskName(MethodSource test) {
    return isAnnotated(test.getJavaMethod(), Soak.class)
            && !isAnnotated(test.getJavaClass(), TestMethodOrder.class)
        ? test.getClassName() + "#" + test.getMethodName()
        : test.getClassName();
  }

  /** Selects whole tasks, so that a pass of some methods is never recorded for their class. */
  static boolean matches(String only, MethodSource test) {
    var patterns = Stream.of(only.split(",")).map(String::strip).filter(p -> !p.isEmpty()).toList();
    var included = patterns.stream().filter(p -> !p.startsWith("!")).toList();
    var name = taskName(test).replace('.', '/');
    return (included.isEmpty() || included.stream().anyMatch(p -> name.matches(regex(p))))
        && patterns.stream()
            .noneMatch(p -> p.startsWith("!") && name.matches(regex(p.substring(1))));
  }

  private static String regex(String pattern) {
    var path = pattern.replaceFirst("\\.java$", "").replace('.', '/');
    return "(.*/)?"
        + Pattern.quote(path).replace("**/", "\\E(.+/)?\\Q").replace("*", "\\E[^/#]*\\Q")
        + "(#.*)?";
  }

  private static boolean runsInBothLayouts(TestIdentifier test) {
    return source(test).getClassName().contains(".conformance.") && !hasTag(test, "open-cluster");
  }

  private static boolean hasTag(TestIdentifier test, String tag) {
    return test.getTags().contains(TestTag.create(tag));
  }

  private static MethodSource source(TestIdentifier test) {
    return (MethodSource) test.getSource().orElseThrow();
  }
}
