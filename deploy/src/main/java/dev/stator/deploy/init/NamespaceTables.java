package dev.stator.deploy.init;

import dev.stator.client.support.http.DynamoReply;
import dev.stator.deploy.init.document.InitException;
import dev.stator.model.cluster.ClusterProperties;
import dev.stator.model.cluster.TableRecord;
import dev.stator.model.error.RequestException;
import dev.stator.router.InProcessApi;
import dev.stator.router.security.auth.Namespace;
import dev.stator.runtime.concurrent.Parallel;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Map;
import java.util.TreeSet;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executors;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/**
 * Returns the tables of one namespace to the state that {@code --init} defines.
 *
 * <p>A table whose settings are as this class left them only gets its items restored. Any other is
 * deleted and created again. So is a table with a stream, which has the previous test's records.
 */
public final class NamespaceTables implements Namespace.Contents {
  /** For all namespaces together. It bounds the memory of resets. */
  private static final int CONCURRENT_TABLES = 4;

  private final Shared shared;
  private final InProcessApi router;
  private final InitApi api;
  private final Map<String, TableState> initialStates = new ConcurrentHashMap<>();

  private record Shared(
      Map<String, InitPlan.Table> tables, String planAccount, Semaphore permits) {}

  /** Everything but the items. The properties include policies, scaling and recovery settings. */
  private record TableState(TableRecord table, Map<String, String> properties) {}

  /** Moves the ARNs in a definition, such as those of its policy, to the namespace's account. */
  private record NamespaceApi(InitApi api, String planAccount, String account) implements InitApi {
    @Override
    public DynamoReply call(String operation, String body) {
      return api.call(
          operation,
          operation.equals("CreateTable")
              ? body.replace(":" + planAccount + ":", ":" + account + ":")
              : body);
    }

    @Override
    public boolean enforcesCapacity() {
      return api.enforcesCapacity();
    }

    @Override
    public void awaitCurrentMap(Duration timeout) throws InterruptedException, TimeoutException {
      api.awaitCurrentMap(timeout);
    }
  }

  private NamespaceTables(Shared shared, InProcessApi router) {
    this.shared = shared;
    this.router = router;
    this.api = new NamespaceApi(InitApi.of(router), shared.planAccount(), router.account());
  }

  /** Gives each access key its own copy of the plan's tables. Clients must still be blocked. */
  public static void enable(InProcessApi router, InitPlan plan) {
    var tables = new HashMap<String, InitPlan.Table>();
    plan.tables().forEach(table -> tables.put(table.name(), table));
    var shared =
        new Shared(tables, router.account(), new Semaphore(CONCURRENT_TABLES, /* fair= */ true));
    router.enableNamespaces(namespace -> new NamespaceTables(shared, namespace));
  }

  @Override
  public void restore() throws InterruptedException {
    router.removeTriggers(); // They could deliver the previous test's records to the next test.
    var names = new TreeSet<>(shared.tables().keySet());
    router
        .image()
        .tables()
        .after(router.account(), router.region(), "")
        .forEach(table -> names.add(table.name()));
    var tasks = new ArrayList<Callable<String>>();
    for (String name : names) {
      tasks.add(() -> {
        restoreTable(name);
        return name;
      });
    }
    try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
      for (var result : threads.invokeAll(tasks)) {
        result.get();
      }
    } catch (ExecutionException e) {
      if (e.getCause() instanceof InitException cause) {
        throw RequestException.validation(
            "The namespace cannot get its initial tables. Correct this and try again: "
                + cause.text());
      }
      throw new IllegalStateException(e);
    }
  }

  @Override
  public void clear() throws InterruptedException {
    router.removeTriggers();
    initialStates.clear();
    var names = new ArrayList<String>();
    router
        .image()
        .tables()
        .after(router.account(), router.region(), "")
        .forEach(table -> names.add(table.name()));
    try {
      Parallel.run(names.size(), names.size(), i -> new TableCalls(api, names.get(i)).delete());
    } catch (InitException e) {
      throw RequestException.validation(e.text());
    }
  }

  private void restoreTable(String name) throws InterruptedException {
    var table = shared.tables().get(name);
    var state = stateOf(name);
    if (table != null && state != null && isReusable(state) && restoreItems(table)) {
      return;
    }
    initialStates.remove(name);
    if (state != null) {
      new TableCalls(api, name).delete();
    }
    if (table != null) {
      create(table);
      initialStates.compute(name, (_, _) -> stateOf(name));
    }
  }

  private boolean isReusable(TableState state) {
    return state.equals(initialStates.get(state.table().name()))
        && state.table().schema().stream() == null;
  }

  private boolean restoreItems(InitPlan.Table table) throws InterruptedException {
    shared.permits().acquire();
    try {
      return new ItemRestorer(api, table).restore();
    } finally {
      shared.permits().release();
    }
  }

  private void create(InitPlan.Table table) throws InterruptedException {
    var loader = new TableLoader(api, table);
    if (!loader.create()) {
      throw new InitException("Another request created " + table.name() + " during the reset.");
    }
    var description = new TableCalls(api, table.name()).awaitActive();
    shared.permits().acquire();
    try {
      loader.fill(description, _ -> {});
    } finally {
      shared.permits().release();
    }
  }

  private @Nullable TableState stateOf(String name) {
    var image = router.image();
    var table = image.table(router.account(), router.region(), name);
    return table == null
        ? null
        : new TableState(
            table,
            Map.copyOf(ClusterProperties.withPrefix(image, ClusterProperties.tableKey(table, ""))));
  }
}
