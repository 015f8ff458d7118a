package dev.stator.router.delivery.global.exchange;

import dev.stator.model.clusterbackup.ReplacedProperty;
import dev.stator.model.global.GlobalTable;
import dev.stator.model.global.Replica;
import dev.stator.proto.global.GlobalTableCodec;
import dev.stator.proto.wire.GlobalTableRecordMessage;
import dev.stator.proto.wire.GlobalTableServiceGrpc;
import dev.stator.proto.wire.InspectTableReply;
import dev.stator.proto.wire.InspectTableRequest;
import dev.stator.router.delivery.global.GlobalTables;
import dev.stator.router.delivery.region.RegionCaller;
import dev.stator.router.support.property.PropertyStore;
import dev.stator.runtime.health.UnexpectedExceptions;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.StreamObserver;
import java.util.List;
import java.util.function.Supplier;

/** Serves the metadata of global tables to paired regions. */
public final class GlobalTableService extends GlobalTableServiceGrpc.GlobalTableServiceImplBase {
  private final GlobalTables records;
  private final PropertyStore properties;
  private final TableInspector inspector;

  public GlobalTableService(
      GlobalTables records, PropertyStore properties, TableInspector inspector) {
    this.records = records;
    this.properties = properties;
    this.inspector = inspector;
  }

  @Override
  public void exchangeRecord(
      GlobalTableRecordMessage request, StreamObserver<GlobalTableRecordMessage> observer) {
    reply(
        observer,
        () -> {
          var merged = merge(GlobalTableCodec.decode(request.getJson()), RegionCaller.region());
          return GlobalTableRecordMessage.newBuilder()
              .setJson(GlobalTableCodec.encode(merged))
              .build();
        });
  }

  private GlobalTable merge(GlobalTable received, String caller) {
    var self = received.replica(records.region());
    if (self == null || received.replica(caller) == null) {
      throw Status.PERMISSION_DENIED
          .withDescription("Both regions must have an entry in the global table's record.")
          .asRuntimeException();
    }
    if (ReplacedProperty.isSet(properties.image())) {
      throw Status.UNAVAILABLE
          .withDescription("A restore has replaced the cluster of this region.")
          .asRuntimeException();
    }
    return properties.update(image -> {
      var known = records.record(image, received.id());
      var merged = known == null ? received : known.merge(received);
      boolean finished = known == null && self.status() == Replica.Status.REMOVED;
      return new PropertyStore.Edit<>(
          finished || merged.equals(known)
              ? List.of()
              : List.of(GlobalTables.replace(image, merged.id(), merged)),
          merged);
    });
  }

  @Override
  public void inspectTable(
      InspectTableRequest request, StreamObserver<InspectTableReply> observer) {
    var keyArn = request.getKeyArn().isEmpty() ? null : request.getKeyArn();
    reply(
        observer, () -> encode(inspector.inspect(request.getAccount(), request.getName(), keyArn)));
  }

  private static InspectTableReply encode(RegionFacts facts) {
    var reply =
        InspectTableReply.newBuilder()
            .addAllPairedRegions(facts.pairedRegions())
            .setClusterVersion(facts.clusterVersion())
            .setRefusal(facts.refusal());
    var table = facts.table();
    if (table != null) {
      reply
          .setTableUuid(table.uuid())
          .setJoinable(table.joinable())
          .setDeletionProtected(table.deletionProtected())
          .setKeyRevoked(table.keyRevoked())
          .setEmpty(table.empty())
          .setStreamView(table.streamView())
          .setShape(table.shape());
    }
    return reply.build();
  }

  private static <T> void reply(StreamObserver<T> observer, Supplier<T> handler) {
    T reply;
    try {
      reply = handler.get();
    } catch (StatusRuntimeException e) {
      observer.onError(e);
      return;
    } catch (RuntimeException e) {
      UnexpectedExceptions.check("global-table-call", e);
      observer.onError(Status.UNAVAILABLE.withDescription(e.getMessage()).asRuntimeException());
      return;
    }
    observer.onNext(reply);
    observer.onCompleted();
  }
}
