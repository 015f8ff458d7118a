package dev.stator.router.console.advisor;

import dev.stator.admin.AdminException;
import dev.stator.admin.advisor.AdviceScope;
import dev.stator.admin.advisor.AdvisorJson;
import dev.stator.admin.advisor.CostEstimate;
import dev.stator.admin.advisor.Findings;
import dev.stator.admin.advisor.MeasurementReader;
import dev.stator.admin.advisor.cost.PriceFile;
import dev.stator.model.cluster.TableRecord;
import dev.stator.router.console.endpoint.ConsoleAction;
import dev.stator.router.console.endpoint.ConsoleCall;
import dev.stator.router.console.endpoint.ConsoleEndpoint;
import dev.stator.router.console.endpoint.ConsoleException;
import dev.stator.router.console.endpoint.ConsoleJson;
import dev.stator.router.console.endpoint.ConsoleServices;
import dev.stator.router.request.json.JsonOutput;
import java.util.List;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Serves {@code advisor/report}, which takes the optional {@code table}, {@code fromMillis}, {@code
 * toMillis} and {@code scale}.
 */
public final class AdvisorEndpoints {
  private static final int FINDINGS_MAX = 100;
  private static final int TABLES_MAX = 500;

  /** A report holds the usage of every table in memory, so only a few are built at a time. */
  private static final int CONCURRENT_REPORTS_MAX = 2;

  private static final long QUEUE_TIMEOUT_SECONDS = 10;

  private record Response(JsonOutput report, @Nullable String priceError) {}

  private final ConsoleServices services;
  private final Semaphore permits = new Semaphore(CONCURRENT_REPORTS_MAX);

  private AdvisorEndpoints(ConsoleServices services) {
    this.services = services;
  }

  public static List<ConsoleEndpoint> of(ConsoleServices services) {
    return List.of(ConsoleEndpoint.read("advisor/report", new AdvisorEndpoints(services)::report));
  }

  private JsonOutput report(ConsoleCall call) {
    if (!acquirePermit()) {
      throw ConsoleException.unavailable("The router is busy with other reports. Try again.");
    }
    try {
      return build(call);
    } finally {
      permits.release();
    }
  }

  private boolean acquirePermit() {
    try {
      return permits.tryAcquire(QUEUE_TIMEOUT_SECONDS, TimeUnit.SECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return false;
    }
  }

  /** Reads the price file for every call, so that an edit needs no restart. */
  private JsonOutput build(ConsoleCall call) {
    var body = call.body();
    var name = body.optionalText("table");
    var scope =
        new AdviceScope(
            name == null ? null : table(call, name),
            body.number("fromMillis", 0),
            body.number("toMillis", 0),
            body.has("scale") ? body.decimal("scale", 1) : null);
    var measurements = new MeasurementReader(services.admin()).read(scope);
    CostEstimate cost = null;
    String priceError = null;
    try {
      cost = CostEstimate.of(measurements, PriceFile.read(services.config().prices()), TABLES_MAX);
    } catch (AdminException e) {
      priceError = e.getMessage();
    }
    String report =
        AdvisorJson.format(
            measurements,
            Findings.of(measurements, FINDINGS_MAX),
            cost,
            table -> call.allows(ConsoleAction.VIEW_KEYS, table));
    return ConsoleJson.of(new Response(ConsoleJson.raw(report), priceError));
  }

  private TableRecord table(ConsoleCall call, String name) {
    var table = services.image().table(call.principal().account(), services.region(), name);
    if (table == null) {
      throw ConsoleException.notFound("There is no table " + name + ". Choose another table.");
    }
    return table;
  }
}
