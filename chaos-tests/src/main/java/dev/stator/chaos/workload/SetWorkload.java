package dev.stator.chaos.workload;

import dev.stator.chaos.check.History;
import dev.stator.chaos.check.HistoryWriter;
import dev.stator.chaos.check.RegisterAction;
import dev.stator.chaos.check.SetChecker;
import dev.stator.chaos.check.Verdict;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Map;
import java.util.Queue;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Puts items under ever new keys. At the end, each acknowledged one must exist, and no throttled
 * one.
 */
public final class SetWorkload implements Workload<NumberStore> {
  private static final long PRESENT = 1;
  private static final int FINAL_READERS = 8;

  private final OutcomeCounts tally = new OutcomeCounts();
  private final AtomicLong lastElement = new AtomicLong();
  private final Queue<String> acknowledged = new ConcurrentLinkedQueue<>();
  private final Queue<String> unknown = new ConcurrentLinkedQueue<>();
  private final Queue<String> notApplied = new ConcurrentLinkedQueue<>();
  private final Map<String, History<RegisterAction>> histories = new ConcurrentHashMap<>();

  @Override
  public String name() {
    return "set";
  }

  @Override
  public void call(NumberStore store, int client, Random random) {
    var _ = add(store, client);
  }

  /** Puts a new item, and returns whether the put was acknowledged. */
  public boolean add(NumberStore store, int client) {
    var element = "element-" + lastElement.incrementAndGet();
    long invoked = History.now();
    var answer = tally.count(store.write(element, PRESENT));
    switch (answer) {
      case Answer.Known<Long> _ -> {
        history(element).returned(client, invoked, new RegisterAction.Write(PRESENT));
        acknowledged.add(element);
      }
      case Answer.Unknown<Long> _ -> {
        history(element).unknown(client, invoked, new RegisterAction.Write(PRESENT));
        unknown.add(element);
      }
      case Answer.NotApplied<Long> _ -> notApplied.add(element);
    }
    return answer instanceof Answer.Known<Long>;
  }

  private History<RegisterAction> history(String element) {
    return histories.computeIfAbsent(element, _ -> new History<>());
  }

  @Override
  public Verdict judge(NumberStore store) {
    var asked = new ArrayList<>(acknowledged);
    asked.addAll(unknown);
    asked.addAll(notApplied);
    Set<String> found = ConcurrentHashMap.newKeySet();
    Queue<String> unread = new ConcurrentLinkedQueue<>();
    var waiting = new ConcurrentLinkedQueue<>(asked);
    try (var readers = Executors.newVirtualThreadPerTaskExecutor()) {
      for (int i = 0; i < FINAL_READERS; i++) {
        readers.execute(() -> readAll(store, waiting, found, unread));
      }
    }
    if (!unread.isEmpty()) {
      return new Verdict.Undecided("final reads failed: " + unread.peek());
    }
    return SetChecker.check(acknowledged, unknown, found);
  }

  private void readAll(
      NumberStore store, Queue<String> waiting, Set<String> found, Queue<String> unread) {
    for (var element = waiting.poll();
        element != null && unread.isEmpty();
        element = waiting.poll()) {
      long invoked = History.now();
      switch (store.read(element)) {
        case Answer.Known<Long>(var value) -> {
          history(element).returned(History.FINAL_READER, invoked, new RegisterAction.Read(value));
          if (value == PRESENT) {
            found.add(element);
          }
        }
        case Answer.Failed<Long> failed -> unread.add(element + ": " + failed.why());
      }
    }
  }

  @Override
  public void export(HistoryWriter out) throws IOException {
    for (var element : histories.entrySet()) {
      out.write(name(), element.getKey(), element.getValue().operations());
    }
  }

  @Override
  public OutcomeCounts tally() {
    return tally;
  }
}
