package dev.stator.deploy.init;

import dev.stator.client.CommandFailure;
import dev.stator.client.experiment.plan.Experiment;
import dev.stator.client.experiment.run.InitReader;
import dev.stator.client.support.discovery.Routers;
import dev.stator.client.support.http.DynamoClient;
import dev.stator.client.support.http.DynamoReply;
import dev.stator.deploy.init.definition.Deployment;
import dev.stator.deploy.init.document.InitException;
import dev.stator.model.settings.CapacitySettings;
import dev.stator.router.RouterConfig;
import dev.stator.runtime.file.DurableFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/** Initializes the temporary cluster of {@code stator experiment} over HTTP. */
public final class ExperimentInit implements InitReader {
  private static final Duration CALL_TIMEOUT = Duration.ofSeconds(30);

  private record HttpApi(DynamoClient client, boolean enforcesCapacity) implements InitApi {
    @Override
    public DynamoReply call(String operation, String body) {
      return client.call(operation, body);
    }

    @Override
    public void awaitCurrentMap(Duration timeout) {
      // A new cluster has no tables.
    }
  }

  @Override
  public InitialTables read(Path path, Experiment.Cluster cluster, Consumer<String> notes)
      throws InterruptedException {
    // The experiment adds the replicas in a second region itself.
    var deployment =
        new Deployment(
            RouterConfig.DEFAULT_ACCOUNT,
            List.of(cluster.regions().getFirst()),
            cluster.initParameters());
    boolean enforcesCapacity =
        Boolean.parseBoolean(cluster.settings().get(CapacitySettings.ENFORCE.name()));
    try {
      var plan = InitPlan.read(path, deployment, notes);
      plan.checkItems(_ -> true, notes);
      return routers -> create(plan, deployment, routers, enforcesCapacity);
    } catch (InitException e) {
      throw CommandFailure.usage(e.text(), "Nothing was started.");
    }
  }

  private static void create(
      InitPlan plan, Deployment deployment, Routers routers, boolean enforcesCapacity)
      throws IOException, InterruptedException {
    var regions = new LinkedHashMap<String, InitApi>();
    regions.put(
        deployment.region(),
        new HttpApi(routers.client(CALL_TIMEOUT, CALL_TIMEOUT), enforcesCapacity));
    Path records = Files.createTempDirectory("stator-init-");
    try {
      var record = InitRecord.read(Map.of(deployment.region(), records), deployment.account());
      new Initializer(regions, record, _ -> {}).run(plan);
    } catch (InitException e) {
      throw new CommandFailure(e.text(), "The load was not started.");
    } finally {
      DurableFile.delete(records);
    }
  }
}
