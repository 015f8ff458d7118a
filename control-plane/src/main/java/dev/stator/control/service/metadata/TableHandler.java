package dev.stator.control.service.metadata;

import static dev.stator.replication.ReplicatedLog.ANY_TERM;

import dev.stator.control.core.metadata.MapHistory;
import dev.stator.control.core.metadata.MetadataCommand;
import dev.stator.control.core.metadata.MetadataCommand.DeleteTable;
import dev.stator.control.core.metadata.MetadataCommand.UpdateTable;
import dev.stator.control.core.metadata.MetadataResult;
import dev.stator.control.core.nodes.IndexBuilds;
import dev.stator.control.data.pitr.PitrDefault;
import dev.stator.control.service.Leadership;
import dev.stator.control.service.Responder;
import dev.stator.model.Bytes;
import dev.stator.model.cluster.ClusterImage;
import dev.stator.model.cluster.ClusterProperties;
import dev.stator.model.cluster.PropertyChange;
import dev.stator.proto.cluster.NewTable;
import dev.stator.proto.cluster.TableChangeCodec;
import dev.stator.proto.log.SchemaCodec;
import dev.stator.proto.wire.CreateTableRequest;
import dev.stator.proto.wire.DeleteTableRequest;
import dev.stator.proto.wire.IndexBuildsReply;
import dev.stator.proto.wire.TableReply;
import dev.stator.proto.wire.UpdateTableRequest;
import io.grpc.Status;
import java.util.List;

/** Handles table RPCs on the leader: create, update, delete and backfill progress. */
final class TableHandler {
  private final Leadership leadership;
  private final MapHistory history;
  private final IndexBuilds builds;
  private final MetadataLimits limits;
  private final TableIdAllocator ids;

  TableHandler(
      Leadership leadership,
      MapHistory history,
      IndexBuilds builds,
      MetadataLimits limits,
      TableIdAllocator ids) {
    this.leadership = leadership;
    this.history = history;
    this.builds = builds;
    this.limits = limits;
    this.ids = ids;
  }

  TableReply create(CreateTableRequest request) throws InterruptedException {
    var table =
        new NewTable(
            request.getAccount(),
            request.getRegion(),
            request.getName(),
            SchemaCodec.fromMessage(request.getPartitionKey()),
            request.hasSortKey() ? SchemaCodec.fromMessage(request.getSortKey()) : null,
            SchemaCodec.fromMessage(request.getDerived()),
            request.getDefinition(),
            Math.max(1, request.getPartitions()),
            request.getPropertiesMap());
    MetadataLimits.checkSize(request);
    PropertyAccess.check(absoluteProperties(table), history.latest());
    return create(
        ANY_TERM,
        Bytes.wrap(request.getRequestId().toByteArray()),
        PitrDefault.applyTo(table, history.latest()));
  }

  TableReply create(long term, Bytes requestId, NewTable table) throws InterruptedException {
    MetadataResult result;
    do {
      var command = ids.createCommand(table);
      result = propose(term, requestId, command, limits.reserve(requestId, command));
    } while (result instanceof MetadataResult.TableIdTaken);
    if (result instanceof MetadataResult.Refused(var limit)) {
      throw Status.OUT_OF_RANGE.withDescription(limit).asRuntimeException();
    }
    return reply(result);
  }

  private static List<PropertyChange> absoluteProperties(NewTable table) {
    return table.properties().entrySet().stream()
        .filter(each -> each.getKey().startsWith(ClusterProperties.ABSOLUTE))
        .map(each ->
            PropertyChange.put(
                each.getKey().substring(ClusterProperties.ABSOLUTE.length()), each.getValue()))
        .toList();
  }

  TableReply update(UpdateTableRequest request) throws InterruptedException {
    MetadataLimits.checkSize(request);
    var requestId = Bytes.wrap(request.getRequestId().toByteArray());
    MetadataResult result;
    do {
      var command = updateCommand(request);
      result = propose(ANY_TERM, requestId, command, limits.reserve(requestId, command));
    } while (result instanceof MetadataResult.TableIdTaken);
    return reply(result);
  }

  /** Generates new random index IDs on every call. */
  private UpdateTable updateCommand(UpdateTableRequest request) {
    return new UpdateTable(
        ClusterImage.tableKey(request.getAccount(), request.getRegion(), request.getName()),
        request.getTableId(),
        request.getRevision(),
        ids.withIds(SchemaCodec.fromMessage(request.getDerived())),
        request.getDefinition(),
        request.getNextDefinition(),
        Math.max(1, request.getPartitions()));
  }

  TableReply delete(DeleteTableRequest request) throws InterruptedException {
    var command =
        new DeleteTable(
            ClusterImage.tableKey(request.getAccount(), request.getRegion(), request.getName()),
            request.getRevision(),
            request.getTableId());
    return reply(
        leadership.propose(ANY_TERM, Bytes.wrap(request.getRequestId().toByteArray()), command));
  }

  IndexBuildsReply indexBuilds() {
    var reply = IndexBuildsReply.newBuilder();
    builds
        .of(history.latest().tables().changing())
        .forEach(build -> reply.addBuilds(build.encode()));
    return reply.build();
  }

  private MetadataResult propose(
      long term, Bytes requestId, MetadataCommand command, MetadataLimits.Reservation reservation)
      throws InterruptedException {
    try {
      return leadership.propose(term, requestId, command);
    } finally {
      reservation.release();
    }
  }

  private static TableReply reply(MetadataResult result) {
    return TableChangeCodec.encode(Responder.expect(MetadataResult.Table.class, result).change());
  }
}
