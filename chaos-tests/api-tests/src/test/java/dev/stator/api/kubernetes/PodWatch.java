package dev.stator.api.kubernetes;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.EOFException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * Records what happens to the pods of a namespace, and saves each container's log, because
 * Kubernetes deletes a log with its pod.
 */
final class PodWatch implements AutoCloseable {
  static final List<String> SERVERS = List.of("control-plane", "storage-node", "router");

  /** The API server ends every watch after some time. An error ends the loop. */
  private static final String WATCH =
      "while :; do kubectl get pods --watch --output-watch-events -o json; done";

  private final Function<String, ProcessBuilder> shell;
  private final Path logs;
  private final List<Process> processes = new ArrayList<>();
  private final List<Event> events = new ArrayList<>();
  private final Map<String, JsonNode> podsByUid = new HashMap<>();
  private final Map<String, JsonNode> labelsByAddress = new HashMap<>();
  private final Set<String> followed = new HashSet<>();
  private final Set<String> failed = new HashSet<>();
  private boolean closed;

  enum Change {
    READY,
    UNREADY,
    STOPPING,
    /** A server crashed, was killed, or has no image. */
    FAILED
  }

  record Event(Instant time, String pod, Change change, String detail) {
    @Override
    public String toString() {
      return "%tT %s %s %s".formatted(time.toEpochMilli(), pod, change, detail);
    }
  }

  PodWatch(Function<String, ProcessBuilder> shell, Path logs) throws IOException {
    this.shell = shell;
    this.logs = Files.createDirectories(logs);
    var watch = shell.apply(WATCH).redirectError(logs.resolve("watch.txt").toFile()).start();
    processes.add(watch);
    Thread.ofPlatform().daemon().name("pod-watch").start(() -> read(watch));
  }

  static String component(JsonNode pod) {
    return pod.at("/metadata/labels").path("app.kubernetes.io/component").asText();
  }

  static boolean isReady(JsonNode pod) {
    return !isStopping(pod)
        && pod.at("/status/conditions")
            .valueStream()
            .anyMatch(each ->
                each.path("type").asText().equals("Ready")
                    && each.path("status").asText().equals("True"));
  }

  private static boolean isStopping(JsonNode pod) {
    return pod.path("metadata").has("deletionTimestamp");
  }

  synchronized List<Event> eventsSince(int first) {
    return List.copyOf(events.subList(first, events.size()));
  }

  synchronized int eventCount() {
    return events.size();
  }

  synchronized List<JsonNode> pods(String component) {
    return podsByUid.values().stream().filter(pod -> component(pod).equals(component)).toList();
  }

  /** Includes the pods that no longer exist. */
  synchronized Map<String, JsonNode> labelsByAddress() {
    return Map.copyOf(labelsByAddress);
  }

  /** Returns the output of all pods, present or deleted, whose name starts with the prefix. */
  String logs(String prefix) {
    try (var files = Files.list(logs)) {
      return files
          .filter(file -> file.getFileName().toString().startsWith(prefix))
          .map(PodWatch::text)
          .collect(Collectors.joining());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static String text(Path file) {
    try {
      return Files.readString(file);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private void read(Process watch) {
    try (var changes =
        new ObjectMapper().readerFor(JsonNode.class).<JsonNode>readValues(watch.getInputStream())) {
      while (changes.hasNextValue()) {
        var change = changes.nextValue();
        record(change.path("object"), change.path("type").asText().equals("DELETED"));
      }
      throw new EOFException("kubectl has exited; see " + logs.resolve("watch.txt"));
    } catch (IOException e) {
      synchronized (this) {
        if (!closed) {
          add("the watch", Change.FAILED, e.toString());
        }
      }
    }
  }

  private synchronized void record(JsonNode pod, boolean deleted) throws IOException {
    String name = pod.at("/metadata/name").asText();
    String uid = pod.at("/metadata/uid").asText();
    var before = deleted ? podsByUid.remove(uid) : podsByUid.put(uid, pod);
    boolean wasReady = before != null && isReady(before);
    if (isStopping(pod) && (before == null || !isStopping(before))) {
      add(name, Change.STOPPING, "");
    } else if (isReady(pod) != wasReady) {
      String place = pod.at("/spec/nodeName").asText() + " " + pod.at("/status/podIP").asText();
      add(name, wasReady ? Change.UNREADY : Change.READY, place);
    }
    labelsByAddress.put(pod.at("/status/podIP").asText(), pod.at("/metadata/labels"));
    for (var container : pod.at("/status/containerStatuses")) {
      if (container.path("name").asText().equals("stator")) {
        recordFailures(name, pod, container);
        follow(name, container);
      }
    }
  }

  private void recordFailures(String name, JsonNode pod, JsonNode container) {
    var waiting = container.at("/state/waiting");
    if (waiting.path("reason").asText().startsWith("ErrImage") && failed.add(name)) {
      add(name, Change.FAILED, waiting.toString());
    }
    for (String state : List.of("/state/terminated", "/lastState/terminated")) {
      var end = container.at(state);
      int code = end.path("exitCode").asInt();
      boolean stoppedOnRequest = isStopping(pod) && (code == 0 || code == 143);
      if (SERVERS.contains(component(pod))
          && end.has("containerID")
          && !stoppedOnRequest
          && failed.add(end.path("containerID").asText())) {
        add(name, Change.FAILED, end.toString());
      }
    }
  }

  private void follow(String name, JsonNode container) throws IOException {
    if (!closed
        && container.has("containerID")
        && !container.path("state").has("waiting")
        && followed.add(container.path("containerID").asText())) {
      var file = logs.resolve("%s.%03d.log".formatted(name, followed.size())).toFile();
      var command = shell.apply("exec kubectl logs --follow --timestamps -c stator " + name);
      processes.add(command.redirectErrorStream(true).redirectOutput(file).start());
    }
  }

  private void add(String pod, Change change, String detail) {
    events.add(new Event(Instant.now(), pod, change, detail));
    System.out.println(events.getLast());
  }

  @Override
  public synchronized void close() {
    closed = true;
    for (var process : processes) {
      var descendants = process.descendants().toList();
      process.destroy();
      descendants.forEach(ProcessHandle::destroy);
    }
  }
}
