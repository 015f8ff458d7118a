package dev.stator.router.console.replicas;

import dev.stator.model.cluster.TableRecord;
import dev.stator.model.global.Replica;
import dev.stator.router.console.endpoint.ConsoleEndpoint;
import dev.stator.router.console.endpoint.ConsoleException;
import dev.stator.router.console.endpoint.ConsoleJson;
import dev.stator.router.console.endpoint.ConsoleServices;
import dev.stator.router.delivery.global.change.ReplicaStatuses;
import dev.stator.router.delivery.global.link.LinkStatus;
import dev.stator.router.delivery.global.settings.Disassociation;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Lists a table's replicas and their links. The console changes replicas with UpdateTable. */
public final class ReplicaEndpoints {
  private record ReplicaView(
      String region,
      String status,
      String failure,
      boolean disassociationProtected,
      String disassociation,
      @Nullable LinkStatus link) {}

  private record ReplicaList(
      String region, List<String> pairedRegions, List<ReplicaView> replicas) {}

  private final ConsoleServices services;

  private ReplicaEndpoints(ConsoleServices services) {
    this.services = services;
  }

  public static List<ConsoleEndpoint> of(ConsoleServices services) {
    var endpoints = new ReplicaEndpoints(services);
    return List.of(
        ConsoleEndpoint.read(
            "replicas/list",
            call ->
                ConsoleJson.of(
                    endpoints.list(call.principal().account(), call.body().text("table")))));
  }

  private ReplicaList list(String account, String name) {
    var image = services.image();
    var table = image.table(account, services.region(), name);
    if (table == null) {
      throw ConsoleException.notFound("Table " + name + " does not exist.");
    }
    var paired = services.operations().regions().regions().peers();
    var global = services.operations().globalTables().records().memberRecordOf(image, table);
    if (global == null) {
      return new ReplicaList(services.region(), paired, List.of());
    }
    var links = links(table);
    var replicas =
        ReplicaStatuses.listed(global).stream()
            .map(replica ->
                new ReplicaView(
                    replica.region(),
                    ReplicaStatuses.of(global, replica),
                    replica.status() == Replica.Status.CREATION_FAILED ? replica.failure() : "",
                    Disassociation.isProtected(replica),
                    Disassociation.describe(replica),
                    links.get(replica.region())))
            .toList();
    return new ReplicaList(services.region(), paired, replicas);
  }

  private Map<String, LinkStatus> links(TableRecord table) {
    var replica = services.operations().globalTables().records().replicaOf(table);
    if (replica == null) {
      return Map.of();
    }
    try {
      return services.links().status(replica).stream()
          .collect(Collectors.toMap(LinkStatus::region, link -> link));
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return Map.of();
    }
  }
}
