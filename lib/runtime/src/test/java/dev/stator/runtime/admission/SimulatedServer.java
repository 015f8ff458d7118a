package dev.stator.runtime.admission;

import java.util.ArrayList;
import java.util.List;
import java.util.Random;

/** A server whose admitted requests share its CPU equally, in steps of one millisecond. */
final class SimulatedServer {
  private static final long MILLISECOND = 1_000_000;

  /** Clients of one table. Their requests take 0.5 to 1.5 times the estimated cost. */
  static final class Load {
    final long cost;
    double perSecond;
    long timeoutMillis = 2_000;

    /** Time that a request waits without using the CPU. */
    long ioMillis = 1;

    /** Clients that send their next request as soon as they have a response. */
    int closedLoopClients;

    int attemptsMax = 1;
    int outstanding;
    int failedFirstAttempts;
    int answered;
    int failed;
    long slowestMillis;

    Load(long cost) {
      this.cost = cost;
    }
  }

  private final class Request {
    final Load load;
    final int attempt;
    final AdmissionController.Ticket ticket;
    final long sentMillis = nowMillis;
    long runnableMillis;
    double work;

    Request(Load load, int attempt) {
      this.attempt = attempt;
      this.load = load;
      this.ticket = controller.submit(load, load.cost, attempt > 1);
      this.work = load.cost * (0.5 + random.nextDouble());
    }

    boolean isLate() {
      return nowMillis - sentMillis > load.timeoutMillis;
    }
  }

  double costPerSecond;
  boolean othersUseAllCpu;

  /** Locks and garbage collection can leave cores idle at full load. */
  double busyShareMax = 1;

  int cpuSamples;
  final AdmissionController controller;

  private final Random random;
  private final List<Load> loads = new ArrayList<>();
  private final List<Request> waiting = new ArrayList<>();
  private final List<Request> running = new ArrayList<>();
  private final List<Request> toRetry = new ArrayList<>();
  private long nowMillis;
  private long sampledMillis;
  private double busyMillis;
  private Runnable timer;
  private long timerMillis;

  SimulatedServer(long seed, double costPerSecond) {
    this.random = new Random(seed);
    this.costPerSecond = costPerSecond;
    this.controller =
        new AdmissionController(
            2,
            () -> nowMillis * MILLISECOND,
            this::busyShare,
            task -> {
              timer = task;
              timerMillis = nowMillis + AdmissionController.TICK_NANOS / MILLISECOND;
            });
  }

  Load add(long cost, double perSecond) {
    var load = new Load(cost);
    load.perSecond = perSecond;
    loads.add(load);
    return load;
  }

  boolean hasTimer() {
    return timer != null;
  }

  /** Resets the results of each load, and runs. */
  void run(int seconds) {
    for (var load : loads) {
      load.answered = 0;
      load.failed = 0;
      load.failedFirstAttempts = 0;
      load.slowestMillis = 0;
    }
    for (long end = nowMillis + seconds * 1_000L; nowMillis < end; nowMillis++) {
      if (timer != null && nowMillis >= timerMillis) {
        var due = timer;
        timer = null;
        due.run();
      }
      loads.forEach(this::send);
      toRetry.forEach(each -> waiting.add(new Request(each.load, each.attempt + 1)));
      toRetry.clear();
      while (waiting.removeIf(this::startIfDecided)) {
        // An abandoned request makes room for another.
      }
      compute();
    }
  }

  private void send(Load load) {
    int arrivals = (int) (load.perSecond / 1_000 + random.nextDouble());
    for (int i = Math.max(arrivals, load.closedLoopClients - load.outstanding); i > 0; i--) {
      load.outstanding++;
      waiting.add(new Request(load, 1));
    }
  }

  private boolean startIfDecided(Request request) {
    if (!request.ticket.isDecided()) {
      return false;
    }
    if (request.isLate()) {
      request.ticket.abandon();
      finish(request, false);
    } else if (!request.ticket.await()) {
      finish(request, false);
    } else {
      request.runnableMillis = nowMillis + request.load.ioMillis;
      running.add(request);
    }
    return true;
  }

  private void compute() {
    var runnable = new ArrayList<>(running);
    runnable.removeIf(request -> request.runnableMillis > nowMillis);
    double available = costPerSecond / 1_000;
    double left = available;
    int remaining = runnable.size();
    for (var request : runnable) {
      double used = Math.min(request.work, left / remaining--);
      left -= used;
      request.work -= used;
      if (request.work <= 0) {
        running.remove(request);
        if (request.isLate()) {
          request.ticket.markAbandoned();
        }
        finish(request, !request.isLate());
      }
    }
    busyMillis += 1 - left / available;
  }

  private void finish(Request request, boolean answered) {
    request.ticket.close();
    var load = request.load;
    load.failedFirstAttempts += !answered && request.attempt == 1 ? 1 : 0;
    if (!answered && request.attempt < load.attemptsMax) {
      toRetry.add(request);
      return;
    }
    load.outstanding--;
    load.answered += answered ? 1 : 0;
    load.failed += answered ? 0 : 1;
    load.slowestMillis = Math.max(load.slowestMillis, nowMillis - request.sentMillis);
  }

  private double busyShare() {
    double busy = busyMillis / (double) (nowMillis - sampledMillis);
    cpuSamples++;
    busyMillis = 0;
    sampledMillis = nowMillis;
    return othersUseAllCpu ? 1 : busy * busyShareMax;
  }
}
