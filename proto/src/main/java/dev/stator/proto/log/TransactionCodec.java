package dev.stator.proto.log;

import dev.stator.model.transaction.CommitRecord;
import dev.stator.model.transaction.LockRef;
import dev.stator.model.transaction.TokenClaim;
import dev.stator.model.transaction.TransactionId;
import dev.stator.model.write.ItemWrite;
import dev.stator.proto.wire.CommitRecordMessage;
import dev.stator.proto.wire.LockRefMessage;
import dev.stator.proto.wire.TokenClaimMessage;
import dev.stator.proto.wire.TransactionCommandMessage;
import java.util.List;

/** Converts transaction commands to and from their messages. */
public final class TransactionCodec {
  private TransactionCodec() {}

  /** Returns the size of a write inside a prepare, without encoding it. */
  public static long encodedBytes(ItemWrite write) {
    return Integer.toUnsignedLong(CommandCodec.toMessage(write).getSerializedSize());
  }

  static TransactionCommandMessage toMessage(TransactionCommand command) {
    return switch (command) {
      case TransactionCommand.Prepare(var id, var notAfter, var writes) ->
          header(id)
              .setNotAfterMillis(notAfter)
              .setPrepare(
                  TransactionCommandMessage.Prepare.newBuilder()
                      .addAllWrites(writes.stream().map(CommandCodec::toMessage).toList()))
              .build();
      case TransactionCommand.Decide(var id, var notAfter, var commit) -> {
        var decide = TransactionCommandMessage.Decide.newBuilder();
        yield header(id)
            .setNotAfterMillis(notAfter)
            .setDecide(commit == null ? decide : decide.setCommit(toMessage(commit)))
            .build();
      }
      case TransactionCommand.Finish(var id, var locks, var commitVersion) ->
          header(id)
              .setFinish(
                  TransactionCommandMessage.Finish.newBuilder()
                      .addAllLocks(toMessages(locks))
                      .setCommitVersion(commitVersion))
              .build();
      case TransactionCommand.Complete(var id) -> header(id).setComplete(true).build();
      case TransactionCommand.Execute(var id, var notAfter, var fingerprint, var writes) -> {
        var execute =
            TransactionCommandMessage.Execute.newBuilder().setFingerprint(Wire.string(fingerprint));
        writes.forEach(write -> execute.addWrites(CommandCodec.toMessage(write)));
        yield header(id).setNotAfterMillis(notAfter).setExecute(execute).build();
      }
      case TransactionCommand.Claim(var ledgerKey, var claim) ->
          TransactionCommandMessage.newBuilder()
              .setLedgerKey(Wire.string(ledgerKey))
              .setClaim(toMessage(claim))
              .build();
      case TransactionCommand.Release(var id) -> header(id).setRelease(true).build();
      case TransactionCommand.ExpireLedger(var keys) ->
          TransactionCommandMessage.newBuilder()
              .setExpireLedger(
                  TransactionCommandMessage.ExpireLedger.newBuilder()
                      .addAllLedgerKeys(keys.stream().map(Wire::string).toList()))
              .build();
    };
  }

  static TransactionCommand fromMessage(TransactionCommandMessage message) {
    var id = new TransactionId(Wire.bytes(message.getLedgerKey()), message.getAttempt());
    return switch (message.getStepCase()) {
      case PREPARE ->
          new TransactionCommand.Prepare(
              id,
              message.getNotAfterMillis(),
              message.getPrepare().getWritesList().stream()
                  .map(CommandCodec::fromMessage)
                  .toList());
      case DECIDE ->
          new TransactionCommand.Decide(
              id,
              message.getNotAfterMillis(),
              message.getDecide().hasCommit()
                  ? fromMessage(message.getDecide().getCommit())
                  : null);
      case FINISH ->
          new TransactionCommand.Finish(
              id,
              fromMessages(message.getFinish().getLocksList()),
              message.getFinish().getCommitVersion());
      case COMPLETE -> new TransactionCommand.Complete(id);
      case EXECUTE ->
          new TransactionCommand.Execute(
              id,
              message.getNotAfterMillis(),
              Wire.bytes(message.getExecute().getFingerprint()),
              message.getExecute().getWritesList().stream()
                  .map(CommandCodec::fromMessage)
                  .toList());
      case CLAIM -> new TransactionCommand.Claim(id.ledgerKey(), fromMessage(message.getClaim()));
      case RELEASE -> new TransactionCommand.Release(id);
      case EXPIRE_LEDGER ->
          new TransactionCommand.ExpireLedger(
              message.getExpireLedger().getLedgerKeysList().stream().map(Wire::bytes).toList());
      case STEP_NOT_SET -> throw UnreadableMessageException.unknownKind("transaction command");
    };
  }

  static CommitRecordMessage toMessage(CommitRecord commit) {
    return CommitRecordMessage.newBuilder()
        .setAttempt(commit.attempt())
        .setFingerprint(Wire.string(commit.fingerprint()))
        .addAllItemSizes(commit.itemSizes())
        .addAllLocks(toMessages(commit.locks()))
        .build();
  }

  static CommitRecord fromMessage(CommitRecordMessage message) {
    return new CommitRecord(
        message.getAttempt(),
        Wire.bytes(message.getFingerprint()),
        message.getItemSizesList(),
        fromMessages(message.getLocksList()));
  }

  static TokenClaimMessage toMessage(TokenClaim claim) {
    return TokenClaimMessage.newBuilder()
        .setDecisionKey(Wire.string(claim.decision().ledgerKey()))
        .setAttempt(claim.decision().attempt())
        .setNotAfterMillis(claim.notAfterMillis())
        .build();
  }

  static TokenClaim fromMessage(TokenClaimMessage message) {
    return new TokenClaim(
        new TransactionId(Wire.bytes(message.getDecisionKey()), message.getAttempt()),
        message.getNotAfterMillis());
  }

  private static TransactionCommandMessage.Builder header(TransactionId id) {
    return TransactionCommandMessage.newBuilder()
        .setLedgerKey(Wire.string(id.ledgerKey()))
        .setAttempt(id.attempt());
  }

  private static List<LockRefMessage> toMessages(List<LockRef> locks) {
    return locks.stream()
        .map(lock ->
            LockRefMessage.newBuilder()
                .setRowKey(Wire.string(lock.rowKey()))
                .setVersion(lock.version())
                .build())
        .toList();
  }

  private static List<LockRef> fromMessages(List<LockRefMessage> messages) {
    return messages.stream()
        .map(lock -> new LockRef(Wire.bytes(lock.getRowKey()), lock.getVersion()))
        .toList();
  }
}
