package dev.stator.replication.ratis.leader;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class TermQuerySenderTest {
  private static final UUID A = new UUID(0, 1);
  private static final UUID B = new UUID(0, 2);

  private record Query(List<UUID> groups, CompletableFuture<long[]> reply) {}

  private final List<Query> sent = new ArrayList<>();
  private final List<String> answers = new ArrayList<>();
  private long nanos;
  private final TermQuerySender sender =
      new TermQuerySender(
          (_, groups) -> {
            sent.add(new Query(groups, new CompletableFuture<>()));
            return sent.getLast().reply;
          },
          () -> nanos);

  @Test
  void questionsThatArriveDuringAQueryShareTheNextAndNeverGetItsReply() {
    ask("n2", A, "first");
    ask("n2", A, "replaced");
    ask("n2", B, "b");
    ask("n2", A, "a");
    assertEquals(1, sent.size());

    sent.getFirst().reply.complete(new long[] {1});
    assertEquals(List.of("first=1"), answers);
    assertEquals(List.of(A, B), sent.getLast().groups);

    sent.getLast().reply.complete(new long[] {2, 3});
    assertEquals(List.of("first=1", "a=2", "b=3"), answers);
    assertEquals(2, sent.size());
  }

  @Test
  void aFailureOrAShortReplyConfirmsNothing() {
    ask("n2", A, "failed");
    sent.getLast().reply.completeExceptionally(new IOException("refused"));
    ask("n2", A, "short");
    sent.getLast().reply.complete(new long[0]);
    assertEquals(List.of("failed=0", "short=0"), answers);
  }

  @Test
  void silentAndFailedPeersComeLastUntilTheyAreMeasuredAgain() {
    ask("fast", A, "");
    ask("failed", A, "");
    ask("silent", A, "");
    nanos += 100;
    sent.get(0).reply.complete(new long[] {1});
    sent.get(1).reply.completeExceptionally(new IOException("down"));
    nanos += 100;
    assertEquals(100, sender.expectedNanos("fast"));
    assertEquals(200, sender.expectedNanos("silent"));
    assertTrue(sender.expectedNanos("failed") > 200);

    nanos += TimeUnit.MINUTES.toNanos(1);
    assertEquals(0, sender.expectedNanos("failed"));
    assertEquals(nanos, sender.expectedNanos("silent"));
  }

  private void ask(String peer, UUID group, String name) {
    sender.ask(peer, group, term -> answers.add(name + "=" + term));
  }
}
