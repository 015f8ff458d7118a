package dev.stator.client.support.discovery;

import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.net.httpserver.HttpServer;
import dev.stator.client.CommandFailure;
import dev.stator.client.HostPort;
import dev.stator.client.support.http.ClientSecurity;
import dev.stator.runtime.security.ProcessRole;
import dev.stator.runtime.security.SecurityFiles;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RoutersTest {
  @AfterEach
  void clearCredentials() {
    System.clearProperty("aws.accessKeyId");
    System.clearProperty("aws.secretAccessKey");
  }

  @Test
  void theControlPlaneIsLookedUpWithTheChosenCredentials(@TempDir Path directory)
      throws IOException {
    System.setProperty("aws.accessKeyId", "OTHER");
    System.setProperty("aws.secretAccessKey", "test");
    var admin = Files.createDirectories(SecurityFiles.directoryOf(directory, ProcessRole.ADMIN));
    Files.writeString(
        admin.resolve(SecurityFiles.CREDENTIALS),
        "[default]\naws_access_key_id = ADMIN\naws_secret_access_key = test\n");
    var authorization = new AtomicReference<>("");
    var router = HttpServer.create(new InetSocketAddress(InetAddress.ofLiteral("127.0.0.1"), 0), 0);
    router.createContext(
        "/",
        exchange -> {
          authorization.set(exchange.getRequestHeaders().getFirst("Authorization"));
          exchange.sendResponseHeaders(403, -1);
          exchange.close();
        });
    router.start();
    try {
      var endpoint = HostPort.parse("127.0.0.1:" + router.getAddress().getPort());
      var routers = new Routers(List.of(endpoint), ClientSecurity.administrator(directory));

      assertThrows(CommandFailure.class, routers::connectAdmin);

      assertTrue(authorization.get().contains("Credential=ADMIN/"), authorization.get());
    } finally {
      router.stop(0);
    }
  }
}
