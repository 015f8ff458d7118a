package dev.stator.chaos.proxy;

import dev.stator.chaos.ClusterUnderTest;
import dev.stator.chaos.fault.Program;
import dev.stator.runtime.security.ProcessRole;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A load balancer on loopback that runs with the shipped configuration. Only addresses, paths and
 * the user are changed. For an open cluster, the TLS settings are removed.
 */
public final class LoadBalancer implements AutoCloseable {
  public static final int ROUTERS_MAX = 3;

  private static final Duration START_TIMEOUT = Duration.ofMinutes(1);

  /** Every router's certificate lists this name. */
  private static final String HOST = "localhost";

  private static final Pattern SERVER = Pattern.compile("db([123]):8000");

  private final Process process;
  private final URI endpoint;

  /**
   * Starts the proxy, and waits until it listens.
   *
   * @param routers at most {@link #ROUTERS_MAX}
   * @param security the output of {@code stator init}, or null for an open cluster
   * @param directory receives the configuration and the proxy's log
   */
  public LoadBalancer(
      ProxyKind kind, int port, List<URI> routers, @Nullable Path security, Path directory)
      throws IOException {
    Files.createDirectories(directory);
    var shipped = Program.distribution().resolve("../../examples/proxy").resolve(kind.fileName);
    String config = relocate(withRouters(Files.readString(shipped), routers), port, directory);
    if (security == null) {
      config = withoutTls(config);
    } else {
      copyCertificates(security.resolve(ProcessRole.ROUTER.id()), directory);
    }
    var log = directory.resolve(kind.program() + ".log");
    endpoint = URI.create("%s://%s:%d".formatted(security == null ? "http" : "https", HOST, port));
    process =
        new ProcessBuilder(
                kind.command(Files.writeString(directory.resolve(kind.fileName), config)))
            .redirectErrorStream(true)
            .redirectOutput(log.toFile())
            .start();
    try {
      ClusterUnderTest.await(
          kind.program() + " to listen", START_TIMEOUT, () -> !process.isAlive() || listens(port));
    } catch (RuntimeException e) {
      close();
      throw e;
    }
    if (!process.isAlive()) {
      throw new IOException(kind.program() + " has exited: " + Files.readString(log));
    }
  }

  private static String withRouters(String config, List<URI> routers) {
    return config
        .lines()
        .flatMap(line -> {
          var server = SERVER.matcher(line);
          if (!server.find()) {
            return Stream.of(line);
          }
          return routers.stream()
              .skip(Integer.parseInt(server.group(1)) - 1L)
              .limit(1)
              .map(router -> server.replaceFirst(router.getAuthority()));
        })
        .collect(Collectors.joining("\n", "", "\n"));
  }

  private static String relocate(String config, int port, Path directory) {
    String temporary =
        Stream.of("client_body", "proxy", "fastcgi", "uwsgi", "scgi")
            .map(use -> "    %s_temp_path %s;\n".formatted(use, directory.resolve(use)))
            .collect(Collectors.joining());
    return config
        .replaceAll("(?m)^ *(chroot|group|worker_rlimit_nofile|error_log) .*\n", "")
        .replace("user haproxy", "")
        // As root, nginx gives its temporary directories to this user.
        .replace("www-data", System.getProperty("user.name") + " root")
        .replaceAll("(maxconn|worker_connections) \\d+", "$1 400")
        .replace("/dev/log", "stdout format short")
        .replace("stator.example.com", HOST)
        .replace("bind :8443", "bind 127.0.0.1:" + port)
        .replace("listen 8443", "listen 127.0.0.1:" + port)
        .replace("/run/nginx.pid", directory.resolve("nginx.pid").toString())
        .replace("/etc/haproxy/", directory + "/")
        .replace("/etc/nginx/", directory + "/")
        .replace("\nhttp {\n", "\nerror_log stderr warn;\nhttp {\n" + temporary);
  }

  private static String withoutTls(String config) {
    return config
        .replaceAll("(?m)^ *(proxy_ssl_|ssl_|default-server ssl).*\n", "")
        .replaceAll(" ssl( crt \\S+|(?=;))", "")
        .replace("https", "http");
  }

  /** The proxy presents the routers' certificate, which the clients already trust. */
  private static void copyCertificates(Path router, Path directory) throws IOException {
    Files.writeString(
        directory.resolve("stator-ca.crt"), Files.readString(router.resolve("ca.crt")));
    Files.writeString(
        directory.resolve("stator.pem"),
        Files.readString(router.resolve("tls.crt")) + Files.readString(router.resolve("tls.key")));
  }

  private static boolean listens(int port) {
    try (var _ = new Socket(InetAddress.getLoopbackAddress(), port)) {
      return true;
    } catch (IOException e) {
      return false;
    }
  }

  public URI endpoint() {
    return endpoint;
  }

  @Override
  public void close() {
    var _ = process.destroyForcibly().onExit().join();
  }
}
