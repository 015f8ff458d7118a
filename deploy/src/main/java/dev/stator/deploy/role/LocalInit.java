package dev.stator.deploy.role;

import dev.stator.deploy.init.InitApi;
import dev.stator.deploy.init.InitPlan;
import dev.stator.deploy.init.InitRecord;
import dev.stator.deploy.init.Initializer;
import dev.stator.deploy.init.NamespaceTables;
import dev.stator.deploy.init.definition.Deployment;
import dev.stator.deploy.init.document.InitException;
import dev.stator.deploy.local.LocalCluster;
import dev.stator.deploy.role.check.StartException;
import dev.stator.deploy.settings.Environment;
import dev.stator.deploy.settings.Setting;
import dev.stator.deploy.settings.Settings;
import dev.stator.deploy.settings.SettingsException;
import dev.stator.deploy.settings.Values;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import org.slf4j.LoggerFactory;

/** The settings of {@code stator local --init}, and its steps within the start of the process. */
final class LocalInit {
  static final Setting<Map<String, String>> PARAMETERS =
      Setting.of(
          "init-parameters",
          "NAME=VALUE[,..]",
          LocalInit::assignments,
          "With --init, table names, and values for template parameters and Serverless variables.");

  static final Setting<Boolean> NAMESPACES =
      Setting.ofSwitch(
          "namespaces",
          "Give each access key its own tables, which a test can reset to those of --init. Needs --in-memory.");

  private static final long CLOSE_TIMEOUT_SECONDS = 20;
  private static final String INITIALIZING = "initializing tables";
  private static final String NOTHING_CREATED =
      "Nothing was created. Correct this and start again.";

  private final Deployment deployment;
  private final RoleProcess process;
  private final boolean namespaces;
  private final CompletableFuture<Void> closed = new CompletableFuture<>();
  private final Map<String, Path> directories = new HashMap<>();
  private InitPlan plan = InitPlan.EMPTY;

  static Setting<Path> setting(Environment environment) {
    return Setting.of(
        "init",
        "DIR",
        environment::path,
        "Create the tables and items that the files in DIR define, before reporting ready. Existing tables are not changed.");
  }

  /** Reads the definitions. With {@code --check-config}, it also checks the items. */
  LocalInit(
      Settings settings,
      Setting<Path> setting,
      List<String> regions,
      RoleProcess process,
      Consumer<String> warnings)
      throws IOException {
    this.deployment =
        new Deployment(
            settings.get(SharedSettings.ACCOUNT),
            regions,
            settings.find(PARAMETERS).orElse(Map.of()),
            System.getenv(),
            settings.isSet(SharedSettings.REGION) || settings.isSet(LocalRegionsMode.REGIONS));
    this.process = process;
    this.namespaces = settings.get(NAMESPACES);
    process.closing.add(() -> closed.complete(null));
    var path = settings.find(setting);
    if (path.isEmpty() && settings.isSet(PARAMETERS)) {
      throw new SettingsException("--init-parameters needs --init. Name the directory.");
    }
    if (path.isPresent()) {
      runStep(
          NOTHING_CREATED,
          () -> {
            plan = InitPlan.read(path.get(), deployment, warnings);
            if (settings.checkOnly()) {
              plan.checkItems(_ -> true, warnings);
            }
          });
    }
  }

  /** A comma starts the next assignment only if a name and "=" follow, so values can be lists. */
  private static Map<String, String> assignments(String text) {
    var values = new HashMap<String, String>();
    for (String assignment :
        Values.text(text).split(",\\s*(?=[\\w:./()~@-][\\w:./()~@\\[\\]\"-]*\\s*=)", -1)) {
      String[] parts = assignment.split("=", 2);
      if (parts.length < 2 || parts[0].isBlank()) {
        throw Values.expected("NAME=VALUE", assignment);
      }
      values.put(parts[0].strip(), parts[1].strip());
    }
    return values;
  }

  /**
   * Checks the items that will be loaded, and blocks clients. Call it before any port opens.
   *
   * @param directoryOf returns the data directory of a region
   */
  void beforeStart(Function<String, Path> directoryOf) throws IOException {
    deployment.regions().forEach(name -> directories.put(name, directoryOf.apply(name)));
    var record = readRecord();
    if (hasWork(record)) {
      process.health.blockClients(INITIALIZING);
      runStep(
          NOTHING_CREATED,
          () ->
              plan.checkItems(
                  table -> !record.wasLoaded(deployment.region(), table),
                  LoggerFactory.getLogger(Initializer.class)::warn));
    }
  }

  /** Any caller can reset a namespace, so they exist only where the data is disposable. */
  static void checkNamespaces(Settings settings, boolean durable, boolean hasRegions) {
    if (!settings.get(NAMESPACES)) {
      return;
    }
    if (settings.get(LocalSecurity.SECURE) || settings.isSet(SharedSettings.SECURITY_DIR)) {
      throw new SettingsException(
          "--namespaces lets any access key create and delete tables, so a secure server cannot have it. Remove one of the two settings.");
    }
    if (durable) {
      throw new SettingsException(
          "--namespaces is for test data, which a reset deletes. Add --in-memory, without --data.");
    }
    if (hasRegions) {
      throw new SettingsException("--namespaces works in one region. Remove it or --regions.");
    }
  }

  private InitRecord readRecord() throws IOException {
    try {
      return InitRecord.read(directories, deployment.account());
    } catch (InitException e) {
      throw new StartException(e.text(), "Correct the line and start again.");
    }
  }

  private boolean hasWork(InitRecord record) {
    return namespaces
        || !plan.tables().isEmpty()
        || deployment.regions().stream().anyMatch(name -> !record.unfinished(name).isEmpty());
  }

  /** Creates the tables in clusters that are ready, and then admits clients. */
  void run(SequencedMap<String, LocalCluster> clusters) throws IOException {
    // Until the clusters locked their directories, another process could change the record.
    var record = readRecord();
    if (hasWork(record)) {
      process.health.blockClients(INITIALIZING);
      var regions = new LinkedHashMap<String, InitApi>();
      clusters.forEach((name, cluster) -> regions.put(name, InitApi.of(cluster.router().api())));
      runStep(
          "Correct the cause and start again. The unfinished tables are then created again.",
          () -> new Initializer(regions, record, process.health::blockClients).run(plan));
    }
    if (namespaces) {
      NamespaceTables.enable(clusters.firstEntry().getValue().router().api(), plan);
    }
    process.health.blockClients(null);
  }

  void run(LocalCluster cluster) throws IOException {
    run(new LinkedHashMap<>(Map.of(deployment.region(), cluster)));
  }

  private interface Step {
    void run() throws IOException, InterruptedException;
  }

  /** A step can take long, so a signal interrupts it and waits for the process to clean up. */
  private void runStep(String remedy, Step step) throws IOException {
    var starting = Thread.currentThread();
    var hook =
        new Thread(
            () -> {
              starting.interrupt();
              closed.completeOnTimeout(null, CLOSE_TIMEOUT_SECONDS, TimeUnit.SECONDS).join();
            },
            "stop-init");
    Runtime.getRuntime().addShutdownHook(hook);
    StartException failure = null;
    try {
      step.run();
    } catch (InitException e) {
      failure = new StartException("Cannot initialize the tables:\n" + e.text(), remedy);
    } catch (InterruptedException e) {
      failure = stopped();
    } finally {
      if (!remove(hook)) {
        var _ = Thread.interrupted(); // The parts of the process must still be closed.
        failure = stopped();
      }
    }
    if (failure != null) {
      throw failure;
    }
  }

  private static boolean remove(Thread hook) {
    try {
      return Runtime.getRuntime().removeShutdownHook(hook);
    } catch (IllegalStateException alreadyExiting) {
      return false;
    }
  }

  private static StartException stopped() {
    return new StartException(
        "Stopped during the initialization.", "The next start removes the unfinished tables.");
  }
}
