package dev.stator.control.service.metadata;

import static dev.stator.replication.ReplicatedLog.ANY_TERM;

import dev.stator.control.core.metadata.MapHistory;
import dev.stator.control.core.metadata.MetadataCommand;
import dev.stator.control.core.metadata.MetadataResult;
import dev.stator.control.core.metadata.apply.PropertyRules;
import dev.stator.control.service.Leadership;
import dev.stator.control.service.Responder;
import dev.stator.model.cluster.ClusterProperties;
import dev.stator.proto.cluster.PropertyCodec;
import dev.stator.proto.cluster.WireBytes;
import dev.stator.proto.wire.ChangePropertiesReply;
import dev.stator.proto.wire.ChangePropertiesRequest;

/** Handles the RPC that changes cluster properties. */
final class PropertyHandler {
  private final Leadership leadership;
  private final MapHistory history;

  PropertyHandler(Leadership leadership, MapHistory history) {
    this.leadership = leadership;
    this.history = history;
  }

  static void requireSupported(MapHistory history) {
    if (history.latest().clusterVersion() < ClusterProperties.SINCE_VERSION) {
      throw Responder.refused(
          "This feature needs cluster version 2. Run 'stator upgrade finalize' first.");
    }
  }

  ChangePropertiesReply change(ChangePropertiesRequest request) throws InterruptedException {
    requireSupported(history);
    MetadataLimits.checkSize(request);
    PropertyAccess.check(PropertyCodec.decode(request.getChangesList()), history.latest());
    var command =
        new MetadataCommand.ChangeProperties(PropertyCodec.decode(request.getChangesList()));
    var result = leadership.propose(ANY_TERM, WireBytes.in(request.getRequestId()), command);
    if (result.equals(PropertyRules.CONFLICT)) {
      return ChangePropertiesReply.getDefaultInstance();
    }
    var _ = Responder.expect(MetadataResult.Done.class, result);
    return ChangePropertiesReply.newBuilder().setVersion(history.latest().version()).build();
  }
}
