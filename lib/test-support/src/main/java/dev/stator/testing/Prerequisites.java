package dev.stator.testing;

import static org.junit.jupiter.api.Assertions.fail;
import static org.junit.jupiter.api.Assumptions.abort;

import java.io.File;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;

/** Skips a test whose outside prerequisite is missing, except in CI, where the test fails. */
public final class Prerequisites {
  private Prerequisites() {}

  /** Returns the path of a program on PATH or in the system directories. */
  public static Path program(String name) {
    var directories = System.getenv().getOrDefault("PATH", "").split(File.pathSeparator);
    var found =
        Stream.concat(Stream.of(directories), Stream.of("/usr/sbin", "/sbin"))
            .map(directory -> Path.of(directory, name))
            .filter(Files::isExecutable)
            .findFirst();
    require(found.isPresent(), name + " is not installed");
    return found.orElseThrow();
  }

  /** Continues only if these loopback addresses exist. By default, macOS has only 127.0.0.1. */
  public static void loopbackAddresses(String... addresses) {
    for (String address : addresses) {
      try {
        new ServerSocket(0, 1, InetAddress.ofLiteral(address)).close();
      } catch (IOException e) {
        require(false, "cannot listen on " + address + " (" + e.getMessage() + ")");
      }
    }
  }

  /** Continues only if {@link ProcessHandle} can find processes. On Linux, that needs /proc. */
  public static void processList() {
    require(
        ProcessHandle.of(ProcessHandle.current().pid()).isPresent(),
        "the JDK cannot list processes");
  }

  /** Continues only if {@code available}; {@code problem} says what is missing otherwise. */
  public static void require(boolean available, String problem) {
    if (available) {
      return;
    }
    if (System.getenv("CI") != null) {
      fail(problem + "; .ci/run must provide it");
    }
    // For the summary of ./build, because Surefire does not report a class that is skipped whole.
    System.out.println("Prerequisite missing: " + problem);
    abort(problem);
  }
}
