package dev.stator.rpc.diagnostics;

import dev.stator.model.timing.SlowRequest;
import dev.stator.model.timing.SlowRequestPage;
import dev.stator.model.timing.SlowRequestQuery;
import dev.stator.proto.wire.SlowRequestMessage;
import dev.stator.proto.wire.SlowRequestPageMessage;
import dev.stator.proto.wire.SlowRequestQueryMessage;
import java.util.LinkedHashMap;

/** Encodes and decodes the queries and pages of the slow-request log. */
final class SlowRequestCodec {
  private SlowRequestCodec() {}

  static SlowRequestQueryMessage encode(SlowRequestQuery query) {
    return SlowRequestQueryMessage.newBuilder()
        .setRequestId(query.requestId())
        .setTable(query.table())
        .setLimit(query.limit())
        .build();
  }

  static SlowRequestQuery decode(SlowRequestQueryMessage query) {
    return new SlowRequestQuery(query.getRequestId(), query.getTable(), query.getLimit());
  }

  static SlowRequestPageMessage encode(SlowRequestPage page) {
    return SlowRequestPageMessage.newBuilder()
        .addAllRequests(page.requests().stream().map(SlowRequestCodec::encodeRequest).toList())
        .setThresholdMillis(page.thresholdMillis())
        .setDropped(page.dropped())
        .build();
  }

  static SlowRequestPage decode(SlowRequestPageMessage page) {
    return new SlowRequestPage(
        page.getRequestsList().stream().map(SlowRequestCodec::decodeRequest).toList(),
        page.getThresholdMillis(),
        page.getDropped());
  }

  private static SlowRequestMessage encodeRequest(SlowRequest request) {
    var message =
        SlowRequestMessage.newBuilder()
            .setRequestId(request.requestId())
            .setStartMillis(request.startMillis())
            .setDurationMicros(request.durationMicros())
            .setRouter(request.router())
            .setOperation(request.operation())
            .setTable(request.table())
            .setIndex(request.index())
            .setCaller(request.caller())
            .setSourceIp(request.sourceIp())
            .setError(request.error())
            .setThrottleReason(request.throttleReason())
            .setTraceId(request.traceId())
            .setCallCount(request.callCount())
            .setRetryCount(request.retryCount());
    request
        .stageMicros()
        .forEach((name, micros) -> message.addStagesBuilder().setName(name).setMicros(micros));
    for (var call : request.calls()) {
      message
          .addCallsBuilder()
          .setPartitionId(call.partitionId())
          .setNode(call.node())
          .setOutcome(call.outcome())
          .setOffsetMicros(call.offsetMicros())
          .setDurationMicros(call.durationMicros());
    }
    return message.build();
  }

  private static SlowRequest decodeRequest(SlowRequestMessage message) {
    var stages = new LinkedHashMap<String, Long>();
    message.getStagesList().forEach(stage -> stages.put(stage.getName(), stage.getMicros()));
    return new SlowRequest(
        message.getRequestId(),
        message.getStartMillis(),
        message.getDurationMicros(),
        message.getRouter(),
        message.getOperation(),
        message.getTable(),
        message.getIndex(),
        message.getCaller(),
        message.getSourceIp(),
        message.getError(),
        message.getThrottleReason(),
        message.getTraceId(),
        stages,
        message.getCallCount(),
        message.getRetryCount(),
        message.getCallsList().stream().map(SlowRequestCodec::decodeCall).toList());
  }

  private static SlowRequest.Call decodeCall(SlowRequestMessage.Call call) {
    return new SlowRequest.Call(
        call.getPartitionId(),
        call.getNode(),
        call.getOutcome(),
        call.getOffsetMicros(),
        call.getDurationMicros());
  }
}
