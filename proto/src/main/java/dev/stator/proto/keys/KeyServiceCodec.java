package dev.stator.proto.keys;

import dev.stator.model.encryption.KeyReport;
import dev.stator.model.encryption.KeySource;
import dev.stator.model.encryption.KeyStatus;
import dev.stator.model.encryption.KeyUsage;
import dev.stator.proto.wire.KeyStatusReply;
import dev.stator.proto.wire.PutCustomerKeyRequest;
import dev.stator.proto.wire.ReencryptionMessage;
import dev.stator.proto.wire.ReportKeysRequest;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Converts the records of key management to and from the messages of {@code keys.proto}. */
public final class KeyServiceCodec {
  private KeyServiceCodec() {}

  public static ReportKeysRequest encode(KeyReport report) {
    var keys = report.dataKeys();
    var message =
        ReportKeysRequest.newBuilder()
            .setRole(report.role())
            .setName(report.name())
            .setMapVersion(report.mapVersion())
            .addAllMasterKeyVersions(report.masterKeyVersions())
            .setLastKeyId(keys.lastKeyId())
            .addAllMissingKeyIds(keys.missing())
            .addAllUnneededKeyIds(keys.unneeded())
            .addAllReencrypting(encode(keys.reencrypting()))
            .addAllWaits(keys.waits());
    report
        .checks()
        .forEach((name, check) ->
            message
                .addChecksBuilder()
                .setCustomerKey(name)
                .setResult(check.result().name())
                .setProblem(check.problem())
                .setWarning(check.warning()));
    return message.build();
  }

  public static KeyReport decode(ReportKeysRequest message) {
    var checks = new HashMap<String, KeyReport.Check>();
    for (var check : message.getChecksList()) {
      checks.put(
          check.getCustomerKey(),
          new KeyReport.Check(
              KeyReport.Result.valueOf(check.getResult()), check.getProblem(), check.getWarning()));
    }
    return new KeyReport(
        message.getRole(),
        message.getName(),
        message.getMapVersion(),
        message.getMasterKeyVersionsList(),
        checks,
        new KeyReport.DataKeyUse(
            message.getLastKeyId(),
            Set.copyOf(message.getMissingKeyIdsList()),
            Set.copyOf(message.getUnneededKeyIdsList()),
            decode(message.getReencryptingList()),
            message.getWaitsList()));
  }

  public static KeyStatusReply encode(KeyStatus status) {
    var master = status.masterKey();
    return KeyStatusReply.newBuilder()
        .setMapVersion(status.mapVersion())
        .setActiveMasterKey(master.active())
        .addAllOlderMasterKeys(master.older())
        .addAllNewerMasterKeys(master.newer())
        .addAllMasterKeyWaitsFor(master.waitsFor())
        .addAllReencrypting(encode(status.reencrypting()))
        .setAllNodesReported(status.allNodesReported())
        .addAllProblems(status.problems())
        .build();
  }

  public static KeyStatus decode(KeyStatusReply message) {
    return new KeyStatus(
        message.getMapVersion(),
        new KeyStatus.MasterKeyStatus(
            message.getActiveMasterKey(),
            message.getOlderMasterKeysList(),
            message.getNewerMasterKeysList(),
            message.getMasterKeyWaitsForList()),
        decode(message.getReencryptingList()),
        message.getAllNodesReported(),
        message.getProblemsList());
  }

  public static PutCustomerKeyRequest encode(String name, KeySource source) {
    var request = PutCustomerKeyRequest.newBuilder().setName(name);
    switch (source) {
      case KeySource.Local local -> request.setFile(local.path());
      case KeySource.Vault vault ->
          request
              .getVaultBuilder()
              .setAddress(vault.address())
              .setMount(vault.mount())
              .setKey(vault.key())
              .setTokenFile(vault.tokenFile())
              .setCaFile(vault.caFile())
              .setNamespace(vault.namespace());
    }
    return request.build();
  }

  public static KeySource source(PutCustomerKeyRequest request) {
    if (!request.hasVault()) {
      return new KeySource.Local(request.getFile());
    }
    var vault = request.getVault();
    return new KeySource.Vault(
        vault.getAddress(),
        vault.getMount(),
        vault.getKey(),
        vault.getTokenFile(),
        vault.getCaFile(),
        vault.getNamespace());
  }

  private static List<ReencryptionMessage> encode(Map<Integer, KeyUsage.Progress> progress) {
    return progress.entrySet().stream()
        .map(table ->
            ReencryptionMessage.newBuilder()
                .setTableId(table.getKey())
                .setDone(table.getValue().done())
                .setTotal(table.getValue().total())
                .build())
        .toList();
  }

  private static Map<Integer, KeyUsage.Progress> decode(List<ReencryptionMessage> messages) {
    var progress = new HashMap<Integer, KeyUsage.Progress>();
    messages.forEach(each ->
        progress.put(each.getTableId(), new KeyUsage.Progress(each.getDone(), each.getTotal())));
    return progress;
  }
}
