package dev.stator.control.service;

import com.google.protobuf.ByteString;
import dev.stator.control.cluster.keys.KeyAdministration;
import dev.stator.control.cluster.keys.KeyCoordinator;
import dev.stator.model.cluster.ClusterImage;
import dev.stator.proto.cluster.WireBytes;
import dev.stator.proto.keys.KeyServiceCodec;
import dev.stator.proto.wire.KeyChangeReply;
import dev.stator.proto.wire.KeyServiceGrpc;
import dev.stator.proto.wire.KeyStatusReply;
import dev.stator.proto.wire.KeyStatusRequest;
import dev.stator.proto.wire.PutCustomerKeyRequest;
import dev.stator.proto.wire.RemoveCustomerKeyRequest;
import dev.stator.proto.wire.ReportKeysReply;
import dev.stator.proto.wire.ReportKeysRequest;
import dev.stator.proto.wire.RevokeCustomerKeyRequest;
import dev.stator.proto.wire.RotateKeyRequest;
import dev.stator.runtime.grpc.RpcCaller;
import io.grpc.stub.StreamObserver;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The gRPC service for key management. Only the leader answers. */
public final class KeyEndpoint extends KeyServiceGrpc.KeyServiceImplBase {
  private final Responder responder;
  private final Leadership leadership;
  private final Supplier<ClusterImage> map;
  private final @Nullable KeyCoordinator keys;

  /**
   * @param keys null on an open cluster
   */
  public KeyEndpoint(
      Responder responder,
      Leadership leadership,
      Supplier<ClusterImage> map,
      @Nullable KeyCoordinator keys) {
    this.responder = responder;
    this.leadership = leadership;
    this.map = map;
    this.keys = keys;
  }

  @Override
  public void reportKeys(ReportKeysRequest request, StreamObserver<ReportKeysReply> observer) {
    responder.onLeader(
        observer,
        () -> {
          var role = RpcCaller.role();
          if (role != null && !role.id().equals(request.getRole())) {
            throw Responder.refused("A server can report only for its own role.");
          }
          keys().accept(KeyServiceCodec.decode(request));
          var image = map.get();
          return ReportKeysReply.newBuilder()
              .setClusterId(image.clusterId())
              .setMapVersion(image.version())
              .build();
        });
  }

  @Override
  public void keyStatus(KeyStatusRequest request, StreamObserver<KeyStatusReply> observer) {
    responder.onLeader(observer, () -> KeyServiceCodec.encode(keys().status()));
  }

  @Override
  public void putCustomerKey(
      PutCustomerKeyRequest request, StreamObserver<KeyChangeReply> observer) {
    RpcCaller.auditResource("customer key " + request.getName());
    change(
        observer,
        request.getRequestId(),
        admin -> admin.putCustomerKey(request.getName(), KeyServiceCodec.source(request)));
  }

  @Override
  public void removeCustomerKey(
      RemoveCustomerKeyRequest request, StreamObserver<KeyChangeReply> observer) {
    RpcCaller.auditResource("customer key " + request.getName());
    change(observer, request.getRequestId(), admin -> admin.removeCustomerKey(request.getName()));
  }

  @Override
  public void revokeCustomerKey(
      RevokeCustomerKeyRequest request, StreamObserver<KeyChangeReply> observer) {
    RpcCaller.auditResource("customer key " + request.getName());
    change(observer, request.getRequestId(), admin -> admin.revokeCustomerKey(request.getName()));
  }

  @Override
  public void rotateKey(RotateKeyRequest request, StreamObserver<KeyChangeReply> observer) {
    RpcCaller.auditResource(
        switch (request.getKeyCase()) {
          case TABLE_UUID -> "table key " + request.getTableUuid();
          case CUSTOMER_KEY -> "customer key " + request.getCustomerKey();
          case CLUSTER_KEY -> "cluster key";
          case MASTER_KEY -> "master key";
          case KEY_NOT_SET -> "no key";
        });
    change(observer, request.getRequestId(), admin -> rotate(admin, request));
  }

  private static long rotate(KeyAdministration keys, RotateKeyRequest request)
      throws InterruptedException {
    return switch (request.getKeyCase()) {
      case TABLE_UUID -> keys.rotateTableKey(request.getTableUuid());
      case CUSTOMER_KEY -> keys.rotateCustomerKey(request.getCustomerKey());
      case CLUSTER_KEY -> keys.rotateClusterKey();
      case MASTER_KEY -> keys.rotateMasterKey();
      case KEY_NOT_SET -> throw new IllegalArgumentException("Name the key to rotate.");
    };
  }

  private void change(
      StreamObserver<KeyChangeReply> observer,
      ByteString requestId,
      KeyCoordinator.Request change) {
    responder.onLeader(
        observer,
        () ->
            KeyChangeReply.newBuilder()
                .setMapVersion(
                    keys().administer(leadership.servingTerm(), WireBytes.in(requestId), change))
                .build());
  }

  private KeyCoordinator keys() {
    if (keys == null) {
      throw Responder.refused(
          "This cluster has no keys, because it is not secure. See 'stator init --help'.");
    }
    return keys;
  }
}
