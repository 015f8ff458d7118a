package dev.stator.testing.soak;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assertions.fail;

import dev.stator.testing.Await;
import dev.stator.testing.Prerequisites;
import dev.stator.testing.Soak;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Disabled;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.platform.engine.support.descriptor.MethodSource;

class WorkerProcessTest {
  @TempDir Path directory;
  private WorkerProcess worker;
  private Instant now = Instant.EPOCH;
  private boolean production;

  /** Runs only in the worker. */
  @EnabledIfSystemProperty(named = "sample", matches = "true")
  static class Sample {
    @Test
    void passes() {
      assertTrue(Boolean.getBoolean("sample"));
    }

    @Test
    void fails() {
      fail("the reason");
    }

    @Test
    void skips() {
      Assumptions.abort();
    }

    @Disabled("The worker must report it")
    @Test
    void isDisabled() {
      fail("a disabled test ran");
    }

    @Test
    void describesItsJvm() throws IOException {
      var servers = System.getenv().getOrDefault("STATOR_JAVA_OPTS", "");
      Files.writeString(
          Path.of("quick"),
          Boolean.getBoolean("quick") + " " + servers.startsWith("-Dquick.server"));
      Files.writeString(Path.of("jvm"), Long.toString(ProcessHandle.current().pid()));
    }

    @Test
    void exits() {
      Runtime.getRuntime().halt(0);
    }

    @Soak
    @Test
    void hangs() throws Exception {
      var child = new ProcessBuilder("sleep", "600").start();
      Files.move(Files.writeString(Path.of("new"), Long.toString(child.pid())), Path.of("pid"));
      child.waitFor();
    }
  }

  @BeforeEach
  void start() {
    var quickStart = new WorkerProcess.QuickStart("-Dfirst=1 -Dquick=true", "-Dquick.server");
    worker =
        new WorkerProcess(
            List.of("-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC"),
            quickStart,
            () -> now,
            directory);
  }

  @AfterEach
  void stop() {
    worker.close();
  }

  @Test
  void onlyATaskThatEndsWithoutAFailurePasses() throws Exception {
    assertEquals(SoakResult.PASSED, run("passes"));
    assertEquals(SoakResult.SKIPPED, run("skips"));
    assertEquals(SoakResult.SKIPPED, run("passes", "skips"));
    assertEquals(SoakResult.SKIPPED, run("passes", "isDisabled"));
    assertEquals(SoakResult.FAILED, run("passes", "fails"));
    assertTrue(Files.readString(directory.resolve("task.log")).contains("the reason"));
    assertEquals(SoakResult.FAILED, run("passes", "exits"));
  }

  @Test
  void theTimeLimitEndsTheTestAndItsProcesses() throws Exception {
    Prerequisites.processList();
    assertEquals(SoakResult.INTERRUPTED, run("hangs"));

    long pid = Long.parseLong(Files.readString(directory.resolve("pid")));
    Await.until(
        "the child has ended",
        () -> ProcessHandle.of(pid).flatMap(child -> child.info().command()).isEmpty());
  }

  @Test
  void onlyAProductionJvmOmitsTheQuickStartOptions() throws Exception {
    assertEquals("true true", describeJvm("quick"));
    production = true;
    assertEquals("false false", describeJvm("quick"));
  }

  @Test
  void tasksShareAJvmUntilItIsOld() throws Exception {
    String first = describeJvm("jvm");
    assertEquals(first, describeJvm("jvm"));
    now = now.plus(Duration.ofHours(1));
    assertNotEquals(first, describeJvm("jvm"));
  }

  @Isolated
  static class Marked {
    static class Enclosed {}
  }

  static class Subclass extends Marked {}

  @Test
  void aMarkAlsoAppliesToSubclassesAndEnclosedClasses() {
    assertTrue(SoakDiscovery.isMarked(Subclass.class, Isolated.class));
    assertTrue(SoakDiscovery.isMarked(Marked.Enclosed.class, Isolated.class));
    assertFalse(SoakDiscovery.isMarked(Sample.class, Isolated.class));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "''|passes|true",
        "Other,Worker*|hangs|true",
        "Process*|hangs|false",
        "dev/stator/**/*Sample|passes|true",
        "dev/stator/*Sample|passes|false",
        "*Sample#hangs|hangs|true",
        "*Sample#passes|passes|false",
        "!*Sample#hangs|hangs|false",
        "!*Sample#hangs|passes|true"
      })
  void patternsSelectWholeTasks(String only, String method, boolean selected) throws Exception {
    var source = MethodSource.from(Sample.class.getDeclaredMethod(method));
    assertEquals(selected, SoakDiscovery.matches(only, source));
  }

  private String describeJvm(String file) throws Exception {
    assertEquals(SoakResult.PASSED, run("describesItsJvm"));
    return Files.readString(directory.resolve(file));
  }

  private SoakResult run(String... methods) throws Exception {
    var prefix = "[engine:junit-jupiter]/[class:" + Sample.class.getName() + "]/[method:";
    var ids = Stream.of(methods).map(method -> prefix + method + "()]").toList();
    var jvm = new SoakTask.Jvm(directory, ".", List.of("-Dsample=true"), production);
    return worker.run(
        new SoakTask("task", jvm, ids, true, true, false),
        () -> Files.exists(directory.resolve("pid")));
  }
}
