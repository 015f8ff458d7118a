package dev.stator.deploy.setup;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.net.httpserver.HttpServer;
import dev.stator.testing.Await;
import dev.stator.testing.Checkout;
import dev.stator.testing.Prerequisites;
import dev.stator.testing.Slow;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.security.MessageDigest;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * The copied scripts require JDK 99, so that they accept no JDK of this machine, and a local server
 * replaces Adoptium's host.
 */
class FindJdkTest extends ScriptFixture {
  private static final String FIND = ". deploy/bin/find-jdk; echo \"found $JAVA_HOME\"";
  private static final String SUMS = "deploy/packaging/temurin.sha256";
  private static final String CACHE = "my home/.cache/stator";

  private final List<String> requests = new CopyOnWriteArrayList<>();
  private HttpServer server;
  private String host;
  private volatile byte[] archive = {};
  private volatile int missingBytes;
  private volatile int concurrentRequests = 1;

  @BeforeEach
  void start() throws IOException {
    server = HttpServer.create(new InetSocketAddress(InetAddress.ofLiteral("127.0.0.1"), 0), 0);
    server.createContext(
        "/",
        exchange -> {
          try (exchange) {
            requests.add(exchange.getRequestURI().getRawPath());
            Await.until("all requests have arrived", () -> requests.size() >= concurrentRequests);
            exchange.sendResponseHeaders(200, archive.length);
            exchange.getResponseBody().write(archive, 0, archive.length - missingBytes);
            exchange.getResponseBody().flush();
          }
        });
    server.setExecutor(Thread::startVirtualThread);
    server.start();
    host = "127.0.0.1:" + server.getAddress().getPort();
    copy("deploy/bin/find-jdk", "stator_jdk_major=25", "stator_jdk_major=99");
    copy("deploy/packaging/download-jdk", "https://github.com", "http://" + host);
    copy("deploy/packaging/common.sh");
    copy(SUMS);
    platform("Linux", "x86_64");
    program("bin/ldd", "echo GNU libc");
  }

  @AfterEach
  void stop() {
    server.stop(0);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "jdk-25",
        ".jdks/temurin-25.0.3",
        "Library/Java/JavaVirtualMachines/temurin-25.0.3/Contents/Home",
        ".local/share/mise/installs/java/25.0.3",
        ".asdf/installs/java/temurin-25.0.3"
      })
  void anInstalledJdkIsFound(String place) throws IOException {
    jdk("my home/jdk-17", "17.0.2");
    jdk("my home/" + place, "99.0.1");
    assertEquals("found " + directory.resolve("my home/" + place) + "\n", run(FIND, 0));
  }

  @Test
  void aLaterJdkIsAccepted() throws IOException {
    jdk("my home/jdk-100", "100");
    assertEquals("found " + directory.resolve("my home/jdk-100") + "\n", run(FIND, 0));
  }

  @Test
  void theBuildSkipsAJre() throws IOException {
    jdk("my home/jdk-a", "99");
    jdk("my home/jdk-b", "99");
    Files.delete(directory.resolve("my home/jdk-a/bin/javac"));
    assertContains(run(FIND, 0), "jdk-a");
    assertContains(run("stator_needs_compiler=1; " + FIND, 0), "jdk-b");
  }

  @Test
  void theDownloadCanBeTurnedOff() {
    variables.put("STATOR_NO_JDK_DOWNLOAD", "1");
    assertContains(run(FIND, 1), "set JAVA_HOME");
    assertEquals(List.of(), requests);
  }

  @Test
  void muslGetsNoJdkForGlibc() throws IOException {
    program("bin/ldd", "echo musl libc >&2; exit 1");
    assertContains(run(FIND, 1), "no download is available for alpine-linux on x64");
  }

  @Slow
  @ParameterizedTest
  @CsvSource({
    "Linux, x86_64, x64_linux, ''",
    "Linux, aarch64, aarch64_linux, ''",
    "Darwin, x86_64, x64_mac, /Contents/Home",
    "Darwin, arm64, aarch64_mac, /Contents/Home"
  })
  void theJdkIsDownloadedOnce(String system, String machine, String name, String home)
      throws Exception {
    platform(system, machine);
    publish(home);
    String first = run(FIND, 0);
    assertContains(first, "No JDK 99 was found.\nDownloading Eclipse Temurin");
    String second = run(FIND, 0);
    assertTrue(second.startsWith("found " + directory.resolve(CACHE)), second);
    assertTrue(first.endsWith(second) && second.endsWith(home + "\n"), first);
    assertEquals(1, cached().size());
    assertEquals(1, requests.size());
    assertTrue(
        requests
            .getFirst()
            .matches(
                "/adoptium/temurin25-binaries/releases/download/jdk-([\\d.]+)%2B(\\d+)/OpenJDK25U-jdk_"
                    + name
                    + "_hotspot_\\1_\\2\\.tar\\.gz"),
        requests.getFirst());
  }

  @Slow
  @Test
  void aDownloadOfAnEarlierPinIsNotUsed() throws Exception {
    publish("");
    jdk(CACHE + "/temurin-25.0.1_8-linux-x64", "99");
    assertFalse(run(FIND, 0).contains("25.0.1_8"));
    assertEquals(1, requests.size());
  }

  @Slow
  @Test
  void aMirrorIsUsedAndItsPasswordIsNotPrinted() throws Exception {
    publish("");
    variables.put("STATOR_JDK_MIRROR", "http://user:secret@" + host + "/mirror/");
    String output = run(FIND, 0);
    assertFalse(output.contains("secret"), output);
    assertTrue(requests.getFirst().startsWith("/mirror/OpenJDK25U-"), requests::toString);
  }

  @Slow
  @Test
  void anArchiveWithAnotherChecksumIsNotUnpacked() throws Exception {
    publish("");
    archive = Arrays.copyOf(archive, archive.length + 512); // tar would still accept it
    assertContains(run(FIND, 1), "has the SHA-256 checksum");
    assertEquals(List.of(), cached());
  }

  @Slow
  @Test
  void anInterruptedDownloadLeavesNothingAndCanBeRepeated() throws Exception {
    publish("");
    missingBytes = 20;
    assertContains(run(FIND, 1), "the download failed");
    assertEquals(List.of(), cached());
    missingBytes = 0;
    assertContains(run(FIND, 0), "found " + directory.resolve(CACHE));
  }

  @Slow
  @Test
  void wgetIsUsedWithoutCurl() throws Exception {
    Prerequisites.program("wget");
    publish("");
    String programs =
        "bash dirname grep gzip ldd mkdir mktemp mv rm sha256sum shasum tar uname wget";
    run("mkdir path; ln -s $(command -v " + programs + ") path", 0);
    assertContains(run("PATH=$PWD/path; " + FIND, 0), "found " + directory.resolve(CACHE));
  }

  @Slow
  @Test
  void concurrentDownloadsInstallOneJdk() throws Exception {
    publish("");
    concurrentRequests = 2;
    try (var first = start(FIND)) {
      assertContains(run(FIND, 0), "found " + directory.resolve(CACHE));
      var result = first.awaitExit(Await.TIMEOUT);
      assertEquals(0, result.exitCode(), result.output());
    }
    assertEquals(1, cached().size());
  }

  private void platform(String system, String machine) throws IOException {
    program("bin/uname", "[ $1 = -s ] && echo " + system + " || echo " + machine);
  }

  /** Serves an archive with a fake JDK, and pins its checksum. */
  private void publish(String home) throws Exception {
    Prerequisites.program("curl");
    jdk("release/jdk" + home, "99");
    run("tar -czf jdk.tar.gz -C release jdk", 0);
    archive = Files.readAllBytes(directory.resolve("jdk.tar.gz"));
    String sum = HexFormat.of().formatHex(MessageDigest.getInstance("SHA-256").digest(archive));
    write(SUMS, Files.readString(Checkout.ROOT.resolve(SUMS)).replaceAll("\\p{XDigit}{64}", sum));
  }

  private List<String> cached() throws IOException {
    try (var entries = Files.list(directory.resolve(CACHE))) {
      return entries.map(entry -> entry.getFileName().toString()).toList();
    }
  }
}
