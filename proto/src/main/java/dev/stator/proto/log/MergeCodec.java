package dev.stator.proto.log;

import dev.stator.model.cluster.PartitionRecord;
import dev.stator.proto.wire.AdoptBeginCommand;
import dev.stator.proto.wire.AdoptCancelCommand;
import dev.stator.proto.wire.AdoptCommand;
import dev.stator.proto.wire.AdoptRowsCommand;
import dev.stator.proto.wire.CopiedFactsMessage;
import dev.stator.proto.wire.CopiedPartMessage;
import dev.stator.proto.wire.NeighbourMessage;
import dev.stator.proto.wire.RetireCommand;
import dev.stator.proto.wire.TableCountMessage;

/** Converts the merge commands and the data that they copy to and from protobuf messages. */
public final class MergeCodec {
  private MergeCodec() {}

  static AdoptBeginCommand toMessage(LogCommand.MergeBegin begin) {
    return AdoptBeginCommand.newBuilder()
        .setJobId(begin.jobId())
        .setNeighbour(toMessage(begin.neighbour()))
        .addAllOpeners(begin.openers())
        .build();
  }

  static LogCommand.MergeBegin fromMessage(AdoptBeginCommand message) {
    return new LogCommand.MergeBegin(
        message.getJobId(), fromMessage(message.getNeighbour()), message.getOpenersList());
  }

  static AdoptCancelCommand toMessage(LogCommand.MergeCancel cancel) {
    var message = AdoptCancelCommand.newBuilder().setJobId(cancel.jobId()).setWhy(cancel.why());
    var neighbour = cancel.neighbour();
    if (neighbour != null) {
      message.setNeighbour(toMessage(neighbour));
    }
    return message.build();
  }

  static LogCommand.MergeCancel fromMessage(AdoptCancelCommand message) {
    return new LogCommand.MergeCancel(
        message.getJobId(),
        message.getWhy(),
        message.hasNeighbour() ? fromMessage(message.getNeighbour()) : null);
  }

  static AdoptRowsCommand toMessage(LogCommand.MergeRows rows) {
    return AdoptRowsCommand.newBuilder()
        .setJobId(rows.jobId())
        .setN(rows.n())
        .setPart(toMessage(rows.part()))
        .build();
  }

  static LogCommand.MergeRows fromMessage(AdoptRowsCommand message) {
    return new LogCommand.MergeRows(
        message.getJobId(), message.getN(), fromMessage(message.getPart()));
  }

  static AdoptCommand toMessage(LogCommand.MergeCommit commit) {
    return AdoptCommand.newBuilder()
        .setJobId(commit.jobId())
        .setN(commit.n())
        .setDigest(Wire.string(commit.digest()))
        .setFacts(toMessage(commit.facts()))
        .addAllObsoleteTables(commit.obsoleteTables())
        .build();
  }

  static LogCommand.MergeCommit fromMessage(AdoptCommand message) {
    return new LogCommand.MergeCommit(
        message.getJobId(),
        message.getN(),
        Wire.bytes(message.getDigest()),
        fromMessage(message.getFacts()),
        message.getObsoleteTablesList());
  }

  static RetireCommand toMessage(LogCommand.Retire retire) {
    return RetireCommand.newBuilder()
        .setJobId(retire.jobId())
        .setSurvivor(toMessage(retire.survivor()))
        .build();
  }

  static LogCommand.Retire fromMessage(RetireCommand message) {
    return new LogCommand.Retire(message.getJobId(), fromMessage(message.getSurvivor()));
  }

  public static CopiedPartMessage toMessage(LogCommand.CopiedPart part) {
    var message =
        CopiedPartMessage.newBuilder()
            .setStart(Wire.string(part.start()))
            .setDigest(Wire.string(part.digest()));
    var end = part.end();
    if (end != null) {
      message.setEnd(Wire.string(end));
    }
    for (var row : part.rows()) {
      message.addRowsBuilder().setKey(Wire.string(row.key())).setValue(Wire.string(row.value()));
    }
    return message.build();
  }

  public static LogCommand.CopiedPart fromMessage(CopiedPartMessage message) {
    return new LogCommand.CopiedPart(
        Wire.bytes(message.getStart()),
        message.hasEnd() ? Wire.bytes(message.getEnd()) : null,
        Wire.bytes(message.getDigest()),
        message.getRowsList().stream()
            .map(row ->
                new LogCommand.CopiedRow(Wire.bytes(row.getKey()), Wire.bytes(row.getValue())))
            .toList());
  }

  public static CopiedFactsMessage toMessage(LogCommand.CopiedFacts facts) {
    var message =
        CopiedFactsMessage.newBuilder()
            .setClock(facts.clock())
            .setOutcomes(facts.outcomes())
            .addAllDroppedTables(facts.droppedTables());
    for (var count : facts.counts()) {
      message.addCounts(toMessage(count));
    }
    facts.tables().forEach(table -> message.addTables(SchemaCodec.toMessage(table)));
    facts
        .indexSources()
        .forEach(source -> message.addIndexSources(IndexRowsCodec.toMessage(source)));
    facts.shards().forEach(shard -> message.addShards(Wire.string(shard)));
    facts.feedConsumers().forEach(consumer -> message.addFeedConsumers(Wire.string(consumer)));
    facts.stampBounds().forEach(bounds -> message.addStampBounds(Wire.string(bounds)));
    facts.feedShards().forEach(shard -> message.addFeedShards(Wire.string(shard)));
    return message
        .setSkewPeriods(Wire.string(facts.skewPeriods()))
        .setUnshipped(facts.unshipped())
        .setSequence(facts.sequence())
        .setChangeBytes(facts.changeBytes())
        .setSemanticsVersion(facts.semanticsVersion() == 1 ? 0 : facts.semanticsVersion())
        .build();
  }

  public static LogCommand.CopiedFacts fromMessage(CopiedFactsMessage message) {
    return new LogCommand.CopiedFacts(
        message.getClock(),
        message.getOutcomes(),
        message.getCountsList().stream().map(MergeCodec::fromMessage).toList(),
        message.getTablesList().stream().map(SchemaCodec::fromMessage).toList(),
        message.getDroppedTablesList(),
        message.getIndexSourcesList().stream().map(IndexRowsCodec::fromMessage).toList(),
        message.getUnshipped(),
        message.getShardsList().stream().map(Wire::bytes).toList(),
        message.getSequence(),
        message.getChangeBytes(),
        Math.max(1, message.getSemanticsVersion()),
        message.getFeedConsumersList().stream().map(Wire::bytes).toList(),
        message.getFeedShardsList().stream().map(Wire::bytes).toList(),
        message.getStampBoundsList().stream().map(Wire::bytes).toList(),
        Wire.bytes(message.getSkewPeriods()));
  }

  static TableCountMessage toMessage(LogCommand.TableCount count) {
    return TableCountMessage.newBuilder()
        .setTableId(count.tableId())
        .setItems(count.items())
        .setBytes(count.bytes())
        .addAllIndexes(IndexCountCodec.toMessages(count.indexes()))
        .build();
  }

  static LogCommand.TableCount fromMessage(TableCountMessage message) {
    return new LogCommand.TableCount(
        message.getTableId(),
        message.getItems(),
        message.getBytes(),
        IndexCountCodec.fromMessages(message.getIndexesList()));
  }

  private static NeighbourMessage toMessage(PartitionRecord partition) {
    var message =
        NeighbourMessage.newBuilder()
            .setPartitionId(partition.partitionId())
            .setStart(Wire.string(partition.start()))
            .setRangeEpoch(partition.rangeEpoch())
            .addAllVoters(partition.replicas())
            .setLeader(partition.firstLeader());
    var end = partition.end();
    if (end != null) {
      message.setEnd(Wire.string(end));
    }
    return message.build();
  }

  private static PartitionRecord fromMessage(NeighbourMessage message) {
    return new PartitionRecord(
        message.getPartitionId(),
        Wire.bytes(message.getStart()),
        message.hasEnd() ? Wire.bytes(message.getEnd()) : null,
        message.getRangeEpoch(),
        message.getVotersList(),
        message.getLeader(),
        true);
  }
}
