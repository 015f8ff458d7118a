package dev.stator.router.delivery.trigger;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.stator.model.Bytes;
import dev.stator.model.stream.SequenceNumber;
import dev.stator.model.trigger.TriggerOptions;
import dev.stator.model.trigger.TriggerRecord;
import dev.stator.model.trigger.TriggerSpec;
import dev.stator.model.trigger.TriggerTarget;
import dev.stator.router.delivery.trigger.Destination.Refused;
import dev.stator.router.delivery.trigger.Destination.Taken;
import dev.stator.router.delivery.trigger.Destination.Unreachable;
import dev.stator.router.support.memory.FairMemory;
import dev.stator.runtime.memory.MemoryAccount;
import dev.stator.testing.Await;
import dev.stator.testing.Prerequisites;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.Arrays;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** Tests the command and folder destinations with real processes and files. */
@Execution(ExecutionMode.CONCURRENT)
class LocalDestinationsTest {
  @TempDir Path folder;
  private final MemoryAccount account = new MemoryAccount(30 << 20);
  private final ResponseBuffer response =
      new ResponseBuffer(new FairMemory(account).newShare().open(), 1, true);

  private static EventBatch batch(long... numbers) {
    var spec =
        new TriggerSpec(
            "0", "r", "t", "l", new TriggerTarget.Command("true"), TriggerOptions.DEFAULT);
    return new EventBatch(
        TriggerRecord.of(1, spec, 0),
        FakeStream.id(1),
        Arrays.stream(numbers)
            .mapToObj(number ->
                new PlacedEvent(
                    SequenceNumber.of(number),
                    SequenceNumber.of(number + 1),
                    0,
                    Bytes.utf8("{\"number\":" + number + "}")))
            .toList());
  }

  private static CommandDestination command(String line, int seconds) {
    return new CommandDestination(line, Duration.ofSeconds(seconds));
  }

  @Test
  void aCommandGetsTheEventAndItsExitCodeCounts() throws Exception {
    assertInstanceOf(Taken.class, command("cat", 60).deliver(batch(1, 2), response, () -> true));
    assertEquals(
        "{\"Records\":[{\"number\":1},{\"number\":2}]}",
        new String(response.content().open().readAllBytes(), StandardCharsets.UTF_8));
    assertInstanceOf(Taken.class, command("exit 0", 60).deliver(batch(1), response, () -> true));
    var refused =
        assertInstanceOf(
            Refused.class,
            command("echo it is full >&2; exit 3", 60).deliver(batch(1), response, () -> true));
    assertEquals("exit code 3: it is full", refused.why());
  }

  @Test
  void aCommandThatTakesTooLongIsEndedWithAllThatItStarted() throws Exception {
    Prerequisites.processList();
    var mark = folder.resolve("mark");
    var slow = command("sleep 600 & echo $! > " + mark + "; wait", 1);
    // The lease check precedes the timeout check, so the command cannot be killed too early.
    var verdict =
        slow.deliver(
            batch(1),
            response,
            () -> {
              Await.until("the child process starts", () -> mark.toFile().length() > 0);
              return true;
            });
    assertInstanceOf(Refused.class, verdict);
    long pid = Long.parseLong(Files.readString(mark).strip());
    Await.until(
        "what it started is ended",
        () -> ProcessHandle.of(pid).map(ProcessHandle::isAlive).orElse(false).equals(false));
  }

  /**
   * If reading a pipe blocked the carriers of virtual threads, none would be left for the timeout.
   */
  @Test
  void commandsThatHangLeaveVirtualThreadsTheirProcessors() throws Exception {
    var slow = command("sleep 600", 1);
    var refused = new CountDownLatch(2 * Runtime.getRuntime().availableProcessors());
    for (long i = refused.getCount(); i > 0; i--) {
      Thread.ofVirtual()
          .start(() -> {
            try {
              assertInstanceOf(Refused.class, slow.deliver(batch(1), response, () -> true));
              refused.countDown();
            } catch (InterruptedException e) {
              Thread.currentThread().interrupt();
            }
          });
    }
    assertTrue(refused.await(Await.TIMEOUT.toSeconds(), TimeUnit.SECONDS));
  }

  @Test
  void aCommandIsEndedWhenAnotherRouterMayRunTheTrigger() throws Exception {
    var mark = folder.resolve("mark");
    var slow = command("echo begun > " + mark + "; exec sleep 600", 900);
    var verdict = slow.deliver(batch(1), response, () -> Files.notExists(mark));
    assertInstanceOf(Unreachable.class, verdict);
  }

  @Test
  void anAnswerThatIsTooLongToBeReadIsNoAnswer() throws Exception {
    var taken = command("head -c 5000000 /dev/zero", 60).deliver(batch(1), response, () -> true);
    assertInstanceOf(Taken.class, taken);
    assertEquals(ResponseBuffer.State.TRUNCATED, response.state());
    assertEquals(0, account.usedBytes());
  }

  @Test
  void longOutputIsCountedUntilTheResponseIsClosed() throws Exception {
    command("head -c 1000000 /dev/zero", 60).deliver(batch(1), response, () -> true);
    assertTrue(account.usedBytes() > 900_000);
    response.close();
    assertEquals(0, account.usedBytes());
  }

  @Test
  void onlyTheEndOfStandardErrorIsKept() throws Exception {
    var chatty = command("head -c 5000000 /dev/zero | tr '\\0' x >&2; echo end >&2; exit 1", 60);
    var refused = assertInstanceOf(Refused.class, chatty.deliver(batch(1), response, () -> true));
    assertEquals("exit code 1: " + "x".repeat(496) + "end", refused.why());
  }

  @Test
  void aFileHasALineForEachChange() throws IOException {
    var target = new FolderDestination(folder.resolve("new/changes"));
    assertInstanceOf(Taken.class, target.deliver(batch(1, 2), response, () -> true));
    assertInstanceOf(Taken.class, target.deliver(batch(3), response, () -> true));
    var file = folder.resolve("new/changes/t1-" + FakeStream.id(1) + ".jsonl");
    assertEquals("{\"number\":1}\n{\"number\":2}\n{\"number\":3}\n", Files.readString(file));
    // as a crash leaves it
    Files.writeString(file, "{\"num", StandardOpenOption.APPEND);
    assertInstanceOf(
        Taken.class,
        new FolderDestination(folder.resolve("new/changes"))
            .deliver(batch(4), response, () -> true));
    assertTrue(Files.readString(file).endsWith("3}\n{\"number\":4}\n"));
  }

  @Test
  void aFolderThatCannotBeWrittenIsWaitedFor() throws IOException {
    var file = Files.writeString(folder.resolve("file"), "x");
    assertInstanceOf(
        Unreachable.class, new FolderDestination(file).deliver(batch(1), response, () -> true));
  }
}
