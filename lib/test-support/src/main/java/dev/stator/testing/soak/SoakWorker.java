package dev.stator.testing.soak;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.util.stream.Stream;
import org.junit.platform.engine.TestExecutionResult;
import org.junit.platform.engine.discovery.DiscoverySelectors;
import org.junit.platform.launcher.TestExecutionListener;
import org.junit.platform.launcher.TestIdentifier;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;

/**
 * The main class of a test JVM. Each line of its input has the tab-separated test IDs of a task. It
 * reports each test at once, so a failure counts even if the task is interrupted later.
 */
final class SoakWorker implements TestExecutionListener {
  static final String TEST_PASSED = "[soak] Passed: ";
  static final String TEST_FAILED = "[soak] Failed: ";
  static final String TEST_SKIPPED = "[soak] Skipped: ";
  static final String TASK_ENDED = "[soak] The task has ended.";

  public static void main(String[] arguments) throws IOException {
    // If the runner is killed, the shutdown hooks of this JVM must still stop the servers.
    ProcessHandle.current().parent().ifPresent(SoakWorker::exitAfter);
    var input = new BufferedReader(new InputStreamReader(System.in, UTF_8));
    int status = 1;
    try (var session = LauncherFactory.openSession()) {
      for (var line = input.readLine(); line != null; line = input.readLine()) {
        var tests = Stream.of(line.split("\t")).map(DiscoverySelectors::selectUniqueId).toList();
        var request = LauncherDiscoveryRequestBuilder.request().selectors(tests).build();
        session.getLauncher().execute(request, new SoakWorker());
        System.out.println(TASK_ENDED);
      }
      status = 0;
    } catch (RuntimeException | Error e) {
      e.printStackTrace(System.out);
    } finally {
      System.exit(status); // Tests may have left threads running.
    }
  }

  private static void exitAfter(ProcessHandle runner) {
    Thread.ofPlatform()
        .daemon()
        .start(() -> {
          runner.onExit().join();
          System.exit(1);
        });
  }

  @Override
  public void executionSkipped(TestIdentifier test, String reason) {
    System.out.println(TEST_SKIPPED + test.getDisplayName() + ": " + reason);
  }

  @Override
  public void executionFinished(TestIdentifier test, TestExecutionResult result) {
    if (result.getStatus() == TestExecutionResult.Status.FAILED) {
      System.out.println(TEST_FAILED + test.getDisplayName());
    } else if (result.getStatus() == TestExecutionResult.Status.ABORTED) {
      System.out.println(TEST_SKIPPED + test.getDisplayName());
    } else if (test.isTest()) {
      System.out.println(TEST_PASSED + test.getDisplayName());
    }
    result.getThrowable().ifPresent(cause -> cause.printStackTrace(System.out));
  }
}
