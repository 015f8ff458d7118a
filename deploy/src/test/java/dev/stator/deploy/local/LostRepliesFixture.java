package dev.stator.deploy.local;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.stator.runtime.lifecycle.Closing;
import dev.stator.testing.Await;
import dev.stator.testing.Slow;
import io.grpc.Channel;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.TestInfo;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;

/**
 * Runs real clusters under {@link ReplyLoss}, and enforces each test's {@link LosesReplies}. Each
 * test ends with a {@link LateDelivery} of its calls.
 */
@Slow
@Isolated
abstract class LostRepliesFixture {
  static final LocalConfig CONFIG = LocalConfig.onFreePort(1, /* durable= */ false);

  @TempDir Path data;
  private final Closing parts = new Closing();
  private final List<TcpCluster> clusters = new ArrayList<>();
  final ReplyLoss loss = parts.add(new ReplyLoss());

  TcpCluster start(LocalConfig config) throws IOException {
    var cluster =
        parts.add(new TcpCluster(Files.createDirectories(data.resolve(config.region())), config));
    clusters.add(cluster);
    return cluster;
  }

  void awaitLoss(String name) {
    Await.until("a lost reply of " + name, () -> loss.names().contains(name));
  }

  /** Late retries of a method's calls must get the replies that were lost. */
  void assertRepeatsReplies(String method, Channel channel) {
    loss.calls(method).forEach(call -> assertEquals(call.reply(), call.resend(channel), method));
  }

  static void assertContains(String text, String expected) {
    assertTrue(text.contains(expected), text);
  }

  @AfterEach
  void checkLossesAndLateCalls(TestInfo test) throws IOException {
    try (parts) {
      var lost = loss.names();
      var declared = test.getTestMethod().orElseThrow().getAnnotation(LosesReplies.class).value();
      assertEquals(
          List.of(),
          Stream.of(declared).filter(name -> !lost.contains(name)).toList(),
          "These lost no reply");
      assertEquals(
          List.of(),
          lost.stream().filter(InternalCalls.NEVER_SENT::contains).toList(),
          "These were sent");
      var calls = loss.stop();
      for (var cluster : clusters) {
        try (var late = new LateDelivery(cluster)) {
          late.run(calls, clusters);
        }
      }
    }
  }
}
