package dev.stator.chaos.fuzz.cost;

import dev.stator.chaos.fuzz.growth.GrowingRequest;
import java.nio.file.Path;
import java.util.Iterator;
import java.util.List;
import java.util.Random;
import java.util.regex.Pattern;

/**
 * The command line of {@link CostRun}.
 *
 * @param bytes the largest size of each request, or 0 to vary it by round
 */
record CostOptions(
    long seed,
    double minutes,
    Pattern only,
    int bytes,
    int firstRound,
    int rounds,
    String memory,
    Path output,
    boolean list) {
  static final String USAGE =
      """
      usage: ./build cost [OPTIONS]
      Sends requests of every operation and port, in which one dimension grows tenfold at a time, to a
      secure router and a single node. A request fails if ten times the size costs more than fifteen
      times the CPU or allocation, if memory remains in the heap, if the response is a 5xx, an error of
      more than 32 KiB or missing, or if a server exits. The run then continues, with new servers if needed.

      A round sends every request in a random order. Sizes end at 400 KB in round 1, and at a random
      size of up to 15 MB in later rounds.

        --minutes N   start no new request after N minutes (default: 10)
        --seed S      seed of the order, the variants and the sizes (default: random, printed)
        --only REGEX  send only the requests whose name contains a match
        --round N     start with round N (default: 1)
        --rounds N    stop after N rounds (default: no limit)
        --bytes N     end the sizes at N bytes in every round, from 1000 to 15000000
        --memory M    minimum (default): the smallest heaps, which refuse the largest requests;
                      small: the heaps of the setting memory=small
        --output DIR  directory for report.txt, measurements.tsv and the servers' logs
                      (default: target/cost/SEED)
        --list        print the names of the requests, and send nothing

      Exit codes: 0 no finding; 1 a finding; 2 invalid arguments.

      Example: ./build cost --minutes 60
      """;

  /**
   * @throws IllegalArgumentException if the arguments are invalid
   */
  static CostOptions read(List<String> arguments) {
    long seed = new Random().nextInt(1_000_000_000);
    double minutes = 10;
    var only = "";
    int bytes = 0;
    int firstRound = 1;
    int rounds = Integer.MAX_VALUE;
    var memory = "minimum";
    Path output = null;
    boolean list = false;
    for (var rest = arguments.iterator(); rest.hasNext(); ) {
      var option = rest.next();
      switch (option) {
        case "--seed" -> seed = Long.parseLong(value(option, rest));
        case "--minutes" -> minutes = Double.parseDouble(value(option, rest));
        case "--only" -> only = value(option, rest);
        case "--bytes" -> bytes = integer(option, rest, 1_000, GrowingRequest.BYTES_MAX);
        case "--round" -> firstRound = integer(option, rest, 1, 1_000_000);
        case "--rounds" -> rounds = integer(option, rest, 1, 1_000_000);
        case "--memory" -> memory = value(option, rest);
        case "--output" -> output = Path.of(value(option, rest));
        case "--list" -> list = true;
        default -> throw new IllegalArgumentException("unknown option " + option);
      }
    }
    if (!memory.equals("minimum") && !memory.equals("small")) {
      throw new IllegalArgumentException("--memory must be minimum or small");
    }
    output = output == null ? Path.of("target/cost/" + seed) : output;
    return new CostOptions(
        seed, minutes, Pattern.compile(only), bytes, firstRound, rounds, memory, output, list);
  }

  private static String value(String option, Iterator<String> rest) {
    if (!rest.hasNext()) {
      throw new IllegalArgumentException(option + " needs a value");
    }
    return rest.next();
  }

  private static int integer(String option, Iterator<String> rest, int min, int max) {
    int value = Integer.parseInt(value(option, rest));
    if (value < min || value > max) {
      throw new IllegalArgumentException(option + " must be from " + min + " to " + max);
    }
    return value;
  }

  Servers.Memory serverMemory() {
    return memory.equals("small")
        ? new Servers.Memory("small", "small")
        : new Servers.Memory("512m", "320m");
  }

  /** Returns the command that repeats one request of a round. */
  String replay(String request, int round) {
    return "./build cost --seed %d --round %d --rounds 1 --memory %s%s --only '^\\Q%s\\E$'"
        .formatted(seed, round, memory, bytes == 0 ? "" : " --bytes " + bytes, request);
  }
}
