package dev.stator.proto.item;

import dev.stator.proto.wire.CallBatch;
import java.util.ArrayList;
import java.util.List;

/** Encodes and decodes batches of calls. */
public final class CallBatchCodec {
  private CallBatchCodec() {}

  public static CallBatch toMessage(List<NumberedCall> calls) {
    return toMessage(calls, List.of());
  }

  /**
   * @param cancelled the numbers of earlier calls whose results are no longer needed
   */
  public static CallBatch toMessage(List<NumberedCall> calls, List<Long> cancelled) {
    var batch = CallBatch.newBuilder();
    cancelled.forEach(batch::addCancelled);
    for (NumberedCall call : calls) {
      batch.addCalls(StorageCallCodec.toMessage(call));
    }
    return batch.build();
  }

  public static List<NumberedCall> fromMessage(CallBatch batch) {
    var calls = new ArrayList<NumberedCall>(batch.getCallsCount());
    for (var message : batch.getCallsList()) {
      calls.add(
          new NumberedCall(
              message.getCall(),
              StorageCallCodec.fromMessage(message),
              message.getTimeoutMillis(),
              message.getUrgent(),
              message.getVoterTerm() == 0
                  ? null
                  : new VoterTerm(message.getVoter(), message.getVoterTerm())));
    }
    return calls;
  }
}
