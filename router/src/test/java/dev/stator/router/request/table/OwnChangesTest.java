package dev.stator.router.request.table;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.stator.model.cluster.ClusterImage;
import dev.stator.model.cluster.PropertyChange;
import dev.stator.model.cluster.TableRecord;
import dev.stator.model.table.Derived;
import dev.stator.model.table.KeyAttribute;
import dev.stator.model.table.KeyType;
import dev.stator.model.table.TableSchema;
import dev.stator.proto.cluster.ImageChunks;
import dev.stator.proto.cluster.NewTable;
import dev.stator.proto.cluster.TableChange;
import dev.stator.proto.cluster.TableChangeCodec;
import dev.stator.proto.wire.ChangePropertiesReply;
import dev.stator.proto.wire.ChangePropertiesRequest;
import dev.stator.proto.wire.ControlPlaneServiceGrpc;
import dev.stator.proto.wire.CreateTableRequest;
import dev.stator.proto.wire.DeleteTableRequest;
import dev.stator.proto.wire.MapUpdate;
import dev.stator.proto.wire.TableReply;
import dev.stator.proto.wire.WatchRequest;
import dev.stator.router.support.property.ControlPlaneProperties;
import dev.stator.rpc.control.ControlPlaneClient;
import dev.stator.runtime.grpc.GrpcChannels;
import dev.stator.runtime.grpc.GrpcServer;
import io.grpc.stub.StreamObserver;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** A router answers a change only when its own map shows it, even if the map is seconds late. */
class OwnChangesTest {
  private static final long VERSION = 7;
  private static final KeyAttribute KEY = new KeyAttribute("p", KeyType.S);
  private static final TableRecord TABLE =
      new TableRecord(
          "a",
          "r",
          new TableSchema(0x02000000, 1, "Music", KEY, null),
          TableRecord.Status.ACTIVE,
          0,
          "u",
          "{}");

  /** Accepts every change. Its first map stream stays silent until the router gives up on it. */
  private static final class SilentStream
      extends ControlPlaneServiceGrpc.ControlPlaneServiceImplBase {
    private final AtomicInteger streams = new AtomicInteger();

    @Override
    public void watch(WatchRequest request, StreamObserver<MapUpdate> updates) {
      if (streams.incrementAndGet() > 1) {
        var image =
            new ClusterImage("c", VERSION, Map.of(), new TreeMap<>(), Map.of(), Map.of(), 0);
        updates.onNext(MapUpdate.newBuilder().setImage(new ImageChunks(image).next()).build());
      }
    }

    @Override
    public void createTable(CreateTableRequest request, StreamObserver<TableReply> reply) {
      accept(reply);
    }

    @Override
    public void deleteTable(DeleteTableRequest request, StreamObserver<TableReply> reply) {
      accept(reply);
    }

    private static void accept(StreamObserver<TableReply> reply) {
      reply.onNext(TableChangeCodec.encode(new TableChange.Accepted(TABLE, VERSION)));
      reply.onCompleted();
    }

    @Override
    public void changeProperties(
        ChangePropertiesRequest request, StreamObserver<ChangePropertiesReply> reply) {
      reply.onNext(ChangePropertiesReply.newBuilder().setVersion(VERSION).build());
      reply.onCompleted();
    }
  }

  @Test
  void changesWaitForTheMap() throws Exception {
    try (var server = GrpcServer.start("127.0.0.1", 0, new SilentStream());
        var channels = new GrpcChannels();
        var client = new ControlPlaneClient(List.of("127.0.0.1:" + server.port()), channels::to);
        var map = client.watch("router", null, _ -> {});
        var threads = Executors.newVirtualThreadPerTaskExecutor()) {
      var tables = new ControlPlaneTables(client, map);
      var properties = new ControlPlaneProperties(client, map);
      var versions =
          Stream.<Runnable>of(
                  () ->
                      tables.create(
                          new NewTable("a", "r", "Music", KEY, null, Derived.NOTHING, "{}", 1)),
                  () -> tables.delete(TableArn.of(TABLE), 0, TABLE.schema().tableId()),
                  () ->
                      properties.write(
                          map.image(), List.of(PropertyChange.replace("k", null, "v"))))
              .map(change ->
                  threads.submit(() -> {
                    change.run();
                    return map.image().version();
                  }))
              .toList();
      for (var version : versions) {
        assertEquals(VERSION, version.get());
      }
    }
  }
}
