package dev.stator.chaos.fuzz.cost;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import dev.stator.chaos.fuzz.cost.CostCheck.Trial;
import dev.stator.chaos.fuzz.cost.Finding.Kind;
import dev.stator.chaos.fuzz.growth.GrowingRequest;
import dev.stator.chaos.fuzz.growth.Request;
import java.util.List;
import java.util.function.LongFunction;
import java.util.function.LongUnaryOperator;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class CostCheckTest {
  private final SimulatedServer server = new SimulatedServer();
  private final CostCheck check = new CostCheck(server, /* checksCpu= */ true, _ -> {});

  /** A server whose costs are functions of a request's size. */
  private static final class SimulatedServer implements Target {
    LongUnaryOperator allocation = bytes -> 100 * bytes;
    LongUnaryOperator cpuMillis = bytes -> bytes / 100;
    LongFunction<Response> response = _ -> new Response(400, "invalid");
    boolean exited;
    private Usage usage = new Usage(0, 0);
    private long liveBytes;
    private long accountedBytes;

    @Override
    public Response send(Request request) {
      var call = (Request.Api) request;
      long bytes = Long.parseLong(call.json());
      usage =
          new Usage(
              usage.allocatedBytes() + allocation.applyAsLong(bytes),
              usage.cpuMillis() + cpuMillis.applyAsLong(bytes));
      liveBytes += call.target().equals("plain") ? 0 : bytes;
      accountedBytes += call.target().equals("cached") ? bytes : 0;
      return response.apply(bytes);
    }

    @Override
    public Usage usage() {
      if (exited) {
        throw new IllegalStateException("connection refused");
      }
      return usage;
    }

    @Override
    public Heap heap() {
      return new Heap(liveBytes, accountedBytes);
    }

    @Override
    public void awaitIdle() {}

    @Override
    public boolean hasExited() {
      return exited;
    }

    @Override
    public void close() {}
  }

  @Test
  void linearCostsPass() throws InterruptedException {
    assertEquals(List.of(400, 4_000, 40_000, 400_000), trial("plain").sizes());
    assertNull(check.check(trial("plain")));
  }

  @Test
  void sixteenTimesTheAllocationIsFound() throws InterruptedException {
    server.allocation =
        bytes -> bytes == 400_000 ? 160 << 20 : bytes == 40_000 ? 10 << 20 : 1 << 20;
    assertFinds(Kind.ALLOCATION, 400_000);
  }

  @Test
  void quadraticCpuIsFoundAlsoIfTheLargestSizeIsRefused() throws InterruptedException {
    server.cpuMillis = bytes -> bytes > 100_000 ? 1 : bytes * bytes / 1_000_000;
    assertFinds(Kind.CPU, 40_000);
    assertNull(new CostCheck(server, /* checksCpu= */ false, _ -> {}).check(trial("plain")));
  }

  @Test
  void backgroundWorkInAllAttemptsButOneIsNoFinding() throws InterruptedException {
    int[] disturbed = {CostCheck.ATTEMPTS - 1};
    server.allocation = bytes -> bytes == 4_000 && disturbed[0]-- > 0 ? 1 << 30 : bytes;
    assertNull(check.check(trial("plain")));
  }

  @Test
  void responsesAreChecked() throws InterruptedException {
    server.response = bytes -> new Response(200, "a".repeat((int) bytes));
    assertNull(check.check(trial("plain")));
    server.response = bytes -> new Response(400, "a".repeat((int) bytes));
    assertFinds(Kind.LARGE_ERROR, 40_000);
    server.response = _ -> new Response(500, "InternalServerError");
    assertFinds(Kind.SERVER_ERROR, 400);
    server.response = _ -> Response.TIMEOUT;
    assertFinds(Kind.NO_RESPONSE, 400);
  }

  @Test
  void anExitIsFound() throws InterruptedException {
    server.response =
        bytes -> {
          server.exited = bytes == 4_000;
          return Response.CLOSED;
        };
    assertFinds(Kind.EXIT, 4_000);
  }

  @Test
  void onlyMemoryOutsideTheAccountsIsRetained() throws Exception {
    var names = Stream.of("plain", "cached", "plain", "leaking", "plain");
    var findings = check.findRetention(names.map(CostCheckTest::trial).toList());

    assertEquals(List.of("leaking/size"), findings.stream().map(Finding::request).toList());
  }

  private void assertFinds(Kind kind, int bytes) throws InterruptedException {
    var finding = check.check(trial("plain"));
    assertEquals(kind, finding.kind());
    assertEquals(bytes, finding.bytes());
  }

  private static Trial trial(String name) {
    var request =
        new GrowingRequest(
            name,
            "size",
            400_000,
            _ -> List.of(),
            size -> new Request.Api(name, Integer.toString(size.bytes())));
    return new Trial(request, 1, 400_000);
  }
}
