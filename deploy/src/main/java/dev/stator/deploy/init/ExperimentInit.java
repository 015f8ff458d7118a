package dev.stator.deploy.init;

import com.fasterxml.jackson.databind.JsonNode;
import dev.stator.client.CommandFailure;
import dev.stator.client.experiment.tables.InitReader;
import dev.stator.client.support.http.DynamoClient;
import dev.stator.client.support.http.DynamoReply;
import dev.stator.deploy.init.definition.Deployment;
import dev.stator.deploy.init.document.InitException;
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
import java.util.stream.Collectors;

/** Creates the tables of {@code stator experiment} and {@code stator workload} over HTTP. */
public final class ExperimentInit implements InitReader {
  private static final Duration CALL_TIMEOUT = Duration.ofSeconds(30);

  private record HttpApi(DynamoClient client, boolean enforcesCapacity, Consumer<JsonNode> created)
      implements InitApi {
    @Override
    public DynamoReply call(String operation, String body) {
      var reply = client.call(operation, body);
      if (operation.equals("CreateTable") && reply.ok()) {
        created.accept(reply.json().path("TableDescription"));
      }
      return reply;
    }

    @Override
    public void awaitCurrentMap(Duration timeout) {
      // If a router does not know a table yet, CreateTable finds it.
    }
  }

  @Override
  public InitialTables read(Source source, Consumer<String> notes) throws InterruptedException {
    // The experiment adds the replicas in a second region itself.
    var deployment =
        new Deployment(RouterConfig.DEFAULT_ACCOUNT, List.of(source.region()), source.parameters());
    try {
      var plan = InitPlan.read(source.path(), deployment, notes);
      plan.checkItems(_ -> true, notes);
      return new InitialTables(
          plan.tables().stream()
              .collect(Collectors.toMap(InitPlan.Table::name, table -> table.spec().schema())),
          (routers, mayThrottle, created) ->
              create(
                  plan,
                  deployment,
                  new HttpApi(routers.client(CALL_TIMEOUT, CALL_TIMEOUT), mayThrottle, created)));
    } catch (InitException e) {
      throw CommandFailure.usage(e.text(), "Nothing was started.");
    }
  }

  private static void create(InitPlan plan, Deployment deployment, InitApi api)
      throws IOException, InterruptedException {
    var regions = new LinkedHashMap<String, InitApi>();
    regions.put(deployment.region(), api);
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
