package dev.stator.testing;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

/**
 * A child process with captured output. It ends on close, or when the test JVM exits. Closing it
 * fails the test if it has logged an unexpected exception.
 */
public final class TestProcess implements AutoCloseable {
  private static final Path FAKETIME =
      Path.of("/usr/lib/x86_64-linux-gnu/faketime/libfaketimeMT.so.1");

  /** A report of {@code UnexpectedExceptions}, and the start of its stack trace. */
  private static final Pattern UNEXPECTED_EXCEPTION =
      Pattern.compile("Unexpected exception in the task .*(\n\t.*){0,30}");

  private static final Set<TestProcess> OPEN = ConcurrentHashMap.newKeySet();

  private final Process process;
  private final Path outputFile;
  private final Thread killAtExit = new Thread(this::kill);
  private int reportedExceptions;

  /** The exit code of a finished process, and its standard output and error in one text. */
  public record Result(int exitCode, String output) {}

  private TestProcess(Process process, Path outputFile) {
    this.process = process;
    this.outputFile = outputFile;
  }

  /** Prepares a command with test credentials and none of the user's AWS or Stator settings. */
  public static ProcessBuilder command(List<String> command) {
    var builder = new ProcessBuilder(command);
    var environment = builder.environment();
    environment
        .keySet()
        .removeIf(name -> name.matches("AWS_.*|STATOR_.*") && !name.equals("STATOR_JAVA_OPTS"));
    environment.put("AWS_ACCESS_KEY_ID", "test");
    environment.put("AWS_SECRET_ACCESS_KEY", "test");
    environment.put("AWS_DEFAULT_REGION", "us-east-1");
    environment.put("AWS_EC2_METADATA_DISABLED", "true");
    environment.put("JAVA_HOME", System.getProperty("java.home"));
    environment.put("STATOR_NO_BUILD", "1");
    environment.put("STATOR_MEMORY", "small"); // the same heaps on every machine
    environment.put("STATOR_BALANCER", "false"); // a test that needs it passes --balancer
    // A TLS handshake is slow while three test JVMs run. Soak tests wait for paused servers.
    environment.put("STATOR_CONNECT_TIMEOUT", Tier.choose("60s", "10s"));
    // A command without an endpoint must not find the routers of another test JVM.
    var registry = Checkout.ROOT.resolve("target/run/" + ProcessHandle.current().pid());
    environment.put("STATOR_RUN_DIR", registry.toString());
    // Each command is a new machine, whose member record stays out of the user's home directory.
    environment.put(
        "XDG_STATE_HOME", Checkout.ROOT.resolve("target/state/" + UUID.randomUUID()).toString());
    return builder;
  }

  /** Prepares a {@code stator} command that runs the distribution built from this checkout. */
  public static ProcessBuilder stator(String... arguments) {
    ServerJars.require();
    var command = new ArrayList<>(List.of(arguments));
    command.addFirst(Checkout.LAUNCHER.toString());
    return command(command);
  }

  /**
   * Shifts the wall clock of a command with libfaketime, or skips the test if that is missing.
   *
   * @param offset in libfaketime's format, such as +90s
   */
  public static ProcessBuilder withClock(String offset, ProcessBuilder command) {
    Prerequisites.require(Files.exists(FAKETIME), "libfaketime is not installed");
    var environment = command.environment();
    environment.put("LD_PRELOAD", FAKETIME.toString());
    environment.put("FAKETIME", offset);
    environment.put("FAKETIME_DONT_FAKE_MONOTONIC", "1");
    environment.put("FAKETIME_FORCE_MONOTONIC_FIX", "0"); // or a JVM's timed waits end at once
    environment.put("NO_FAKE_STAT", "1"); // the AOT cache needs the jars' real times
    return command;
  }

  public static TestProcess start(ProcessBuilder builder) {
    try {
      var outputFile = Files.createTempFile("stator-test-", ".log");
      var process = builder.redirectErrorStream(true).redirectOutput(outputFile.toFile()).start();
      var started = new TestProcess(process, outputFile);
      Runtime.getRuntime().addShutdownHook(started.killAtExit);
      OPEN.add(started);
      return started;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Runs a command to its end. */
  public static Result run(ProcessBuilder builder) {
    try (var started = start(builder)) {
      return started.awaitExit(Await.TIMEOUT);
    }
  }

  public Result awaitExit(Duration timeout) {
    if (!exitsWithin(timeout)) {
      throw new AssertionError("The process did not exit:\n" + output());
    }
    return new Result(process.exitValue(), output());
  }

  /** Waits for the first match of a regular expression in the output. */
  public MatchResult awaitOutput(String regex) {
    var pattern = Pattern.compile(regex);
    Await.until("output " + regex, () -> !process.isAlive() || pattern.matcher(output()).find());
    return pattern
        .matcher(output())
        .results()
        .findFirst()
        .orElseThrow(() -> new AssertionError("The process exited early:\n" + output()));
  }

  public long pid() {
    return process.pid();
  }

  public String output() {
    try {
      return new String(Files.readAllBytes(outputFile), UTF_8);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Ends the standard input of the process. */
  public void closeInput() {
    try {
      process.getOutputStream().close();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Sends SIGTERM without waiting. */
  public void terminate() {
    process.destroy();
  }

  /** Sends SIGKILL to the process and its descendants. */
  public void kill() {
    var descendants = process.descendants().toList();
    process.destroyForcibly();
    descendants.forEach(ProcessHandle::destroyForcibly);
    process.onExit().join();
  }

  /** Sends SIGTERM, and SIGKILL to whatever is left after the process has exited or timed out. */
  @Override
  public void close() {
    var descendants = process.descendants().toList();
    process.destroy();
    if (!exitsWithin(Await.TIMEOUT)) {
      kill();
    }
    descendants.forEach(ProcessHandle::destroyForcibly);
    Runtime.getRuntime().removeShutdownHook(killAtExit);
    try {
      failOnUnexpectedExceptions();
    } finally {
      deleteOutput();
    }
  }

  /** Fails if a process that is not closed yet has logged a new unexpected exception. */
  public static void checkOpenProcesses() {
    OPEN.forEach(TestProcess::failOnUnexpectedExceptions);
  }

  private synchronized void failOnUnexpectedExceptions() {
    if (!OPEN.contains(this)) {
      return;
    }
    var reports =
        UNEXPECTED_EXCEPTION
            .matcher(output())
            .results()
            .skip(reportedExceptions)
            .map(MatchResult::group)
            .toList();
    reportedExceptions += reports.size();
    if (!reports.isEmpty()) {
      throw new AssertionError("Process " + pid() + " logged:\n" + String.join("\n", reports));
    }
  }

  private synchronized void deleteOutput() {
    OPEN.remove(this);
    try {
      Files.deleteIfExists(outputFile);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private boolean exitsWithin(Duration timeout) {
    try {
      return process.waitFor(timeout);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return false;
    }
  }
}
