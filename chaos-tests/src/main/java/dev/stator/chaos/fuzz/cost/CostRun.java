package dev.stator.chaos.fuzz.cost;

import dev.stator.chaos.fuzz.cost.CostCheck.Trial;
import dev.stator.chaos.fuzz.growth.GrowingRequest;
import dev.stator.chaos.fuzz.growth.GrowingRequests;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.List;
import java.util.Objects;
import java.util.SplittableRandom;

/** Checks the cost of growing requests from the command line. */
public final class CostRun {
  private static final int FIRST_ROUND_BYTES = 400_000;
  private static final int TRIALS_PER_HEAP_CHECK = 400;
  private static final Duration PROGRESS_INTERVAL = Duration.ofSeconds(15);

  private final CostOptions options;
  private final List<GrowingRequest> requests;
  private final PrintStream report;
  private final PrintStream measurements;
  private final long startNanos = System.nanoTime();
  private final Deque<Trial> pending = new ArrayDeque<>();
  private Duration nextProgress = PROGRESS_INTERVAL;
  private int round;
  private int checked;
  private int findings;

  private CostRun(
      CostOptions options,
      List<GrowingRequest> requests,
      PrintStream report,
      PrintStream measurements) {
    this.options = options;
    this.requests = requests;
    this.report = report;
    this.measurements = measurements;
    this.round = options.firstRound() - 1;
  }

  public static void main(String[] arguments) throws IOException, InterruptedException {
    if (List.of(arguments).contains("--help")) {
      System.out.print(CostOptions.USAGE);
      return;
    }
    CostOptions options;
    try {
      options = CostOptions.read(List.of(arguments));
    } catch (IllegalArgumentException e) {
      System.err.println(e.getMessage() + "\nRun './build cost --help' for the options.");
      System.exit(2);
      return;
    }
    System.exit(run(options));
  }

  private static int run(CostOptions options) throws IOException, InterruptedException {
    var requests =
        GrowingRequests.all().stream()
            .filter(request -> options.only().matcher(request.name()).find())
            .toList();
    if (requests.isEmpty()) {
      System.err.println("No request matches --only. Run './build cost --list' for the names.");
      return 2;
    }
    if (options.list()) {
      requests.forEach(request -> System.out.println(request.name()));
      return 0;
    }
    Files.createDirectories(options.output());
    try (var report = open(options, "report.txt");
        var measurements = open(options, "measurements.tsv")) {
      return new CostRun(options, requests, report, measurements).run();
    }
  }

  private static PrintStream open(CostOptions options, String name) throws IOException {
    return new PrintStream(options.output().resolve(name).toFile(), StandardCharsets.UTF_8);
  }

  private int run() throws IOException, InterruptedException {
    print("seed %d, %d requests, output in %s", options.seed(), requests.size(), options.output());
    measurements.println("request\tsize\tallocated bytes\tCPU ms\tresponse");
    for (int start = 1; hasNext(); start++) {
      var logs = options.output().resolve("servers-" + start).toAbsolutePath();
      try (var servers = Servers.start(options.serverMemory(), logs)) {
        print("Started the servers; their logs are in %s", logs);
        runUntilFatal(servers);
      }
    }
    print("Checked %d requests in %d s: %d findings", checked, elapsed().toSeconds(), findings);
    return findings == 0 ? 0 : 1;
  }

  private void runUntilFatal(Target target) throws IOException, InterruptedException {
    var check = new CostCheck(target, /* checksCpu= */ true, measurements::println);
    var batch = new ArrayList<Trial>();
    var heap = target.heap();
    while (hasNext()) {
      var trial = pending.remove();
      var finding = check.check(trial);
      checked++;
      if (finding == null) {
        batch.add(trial);
      } else {
        record(finding);
        if (finding.isFatal()) {
          return;
        }
      }
      if (batch.size() == TRIALS_PER_HEAP_CHECK || pending.isEmpty() || isOver()) {
        try {
          if (target.heap().growthSince(heap) > CostCheck.RETAINED_BYTES_MAX && !batch.isEmpty()) {
            print("The heap has grown; repeating the last %d requests", batch.size());
            check.findRetention(batch).forEach(this::record);
          }
          heap = target.heap();
        } catch (IOException | RuntimeException e) {
          if (!target.hasExited()) {
            throw e;
          }
          var detail = "a server exited while this or an earlier request was repeated";
          record(new Finding(Finding.Kind.EXIT, trial.request().name(), trial.bytes(), detail));
          return;
        }
        batch.clear();
      }
      showProgress(heap);
    }
  }

  /** Starts the next round if necessary. */
  private boolean hasNext() {
    if (pending.isEmpty() && round - options.firstRound() + 1 < options.rounds()) {
      round++;
      var trials = new ArrayList<>(requests.stream().map(this::trial).toList());
      Collections.shuffle(trials, new SplittableRandom(options.seed() + round));
      pending.addAll(trials);
    }
    return !pending.isEmpty() && !isOver();
  }

  /** Depends only on the request, the seed and the round, so that it can be repeated alone. */
  private Trial trial(GrowingRequest request) {
    var random = new SplittableRandom(Objects.hash(options.seed(), round, request.name()));
    long variant = random.nextLong();
    int bytes =
        options.bytes() > 0
            ? options.bytes()
            : round == 1
                ? FIRST_ROUND_BYTES
                : (int) (request.bytesMax() / Math.pow(10, random.nextDouble()));
    return new Trial(request, variant, Math.min(bytes, request.bytesMax()));
  }

  private void record(Finding finding) {
    findings++;
    print("FOUND %s%n  %s", finding, options.replay(finding.request(), round));
  }

  private void showProgress(Target.Heap heap) {
    if (elapsed().compareTo(nextProgress) >= 0) {
      nextProgress = elapsed().plus(PROGRESS_INTERVAL);
      print(
          "%d s: round %d, %d of %d requests, %d findings, %d MiB live",
          elapsed().toSeconds(),
          round,
          requests.size() - pending.size(),
          requests.size(),
          findings,
          heap.liveBytes() >> 20);
    }
  }

  private boolean isOver() {
    return elapsed().toSeconds() >= options.minutes() * 60;
  }

  private Duration elapsed() {
    return Duration.ofNanos(System.nanoTime() - startNanos);
  }

  private void print(String format, Object... arguments) {
    var line = format.formatted(arguments);
    System.out.println(line);
    report.println(line);
  }
}
