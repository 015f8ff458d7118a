package dev.stator.rpc.diagnostics;

import dev.stator.model.settings.TableScope;
import dev.stator.model.version.VersionRange;
import dev.stator.proto.upgrade.VersionCodec;
import dev.stator.proto.wire.ProcessFactsMessage;
import dev.stator.runtime.diagnostics.DiskFacts;
import dev.stator.runtime.diagnostics.MachineFacts;
import dev.stator.runtime.diagnostics.PortFacts;
import dev.stator.runtime.diagnostics.TlsFacts;
import dev.stator.runtime.health.Finding;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * What a server process reports about itself.
 *
 * @param tls null on an open cluster
 * @param ports its connections to the other processes
 * @param findings what its features report
 * @param scope whose tables a router serves; null for other roles and earlier releases
 */
public record ProcessFacts(
    String release,
    VersionRange supported,
    MachineFacts machine,
    DiskFacts disk,
    @Nullable TlsFacts tls,
    PortFacts ports,
    List<Finding> findings,
    @Nullable TableScope scope) {
  ProcessFactsMessage encode() {
    var message =
        ProcessFactsMessage.newBuilder()
            .setRelease(release)
            .setSupportedVersions(VersionCodec.encode(supported))
            .setMachineId(machine.id())
            .setOpenFiles(machine.openFiles())
            .setOpenFilesMax(machine.openFilesMax())
            .setDisk(encodeDisk(disk))
            .addAllFindings(FindingCodec.encode(findings))
            .addAllReachable(ports.reachable())
            .putAllUnreachable(ports.unreachable());
    if (scope != null) {
      message.setAccount(scope.account()).setRegion(scope.region());
    }
    return (tls == null ? message : message.setTls(encodeTls(tls))).build();
  }

  static ProcessFacts decode(ProcessFactsMessage message) {
    return new ProcessFacts(
        message.getRelease(),
        VersionCodec.decode(message.getSupportedVersions()),
        new MachineFacts(message.getMachineId(), message.getOpenFiles(), message.getOpenFilesMax()),
        decodeDisk(message.getDisk()),
        message.hasTls() ? decodeTls(message.getTls()) : null,
        new PortFacts(message.getReachableList(), message.getUnreachableMap()),
        FindingCodec.decode(message.getFindingsList()),
        message.getAccount().isEmpty()
            ? null
            : new TableScope(message.getAccount(), message.getRegion()));
  }

  private static ProcessFactsMessage.Disk encodeDisk(DiskFacts disk) {
    return ProcessFactsMessage.Disk.newBuilder()
        .setPath(disk.path())
        .setFileSystem(disk.fileSystem())
        .setTotalBytes(disk.totalBytes())
        .setFreeBytes(disk.freeBytes())
        .setFreeBytesMin(disk.freeBytesMin())
        .setDurable(disk.durable())
        .setFsyncMedianMicros(TimeUnit.MICROSECONDS.convert(disk.fsyncMedian()))
        .setFsyncMaxMicros(TimeUnit.MICROSECONDS.convert(disk.fsyncMax()))
        .setError(disk.error())
        .build();
  }

  private static DiskFacts decodeDisk(ProcessFactsMessage.Disk disk) {
    return new DiskFacts(
        disk.getPath(),
        disk.getFileSystem(),
        disk.getTotalBytes(),
        disk.getFreeBytes(),
        disk.getFreeBytesMin(),
        disk.getDurable(),
        Duration.of(disk.getFsyncMedianMicros(), ChronoUnit.MICROS),
        Duration.of(disk.getFsyncMaxMicros(), ChronoUnit.MICROS),
        disk.getError());
  }

  private static ProcessFactsMessage.Tls encodeTls(TlsFacts tls) {
    var message =
        ProcessFactsMessage.Tls.newBuilder()
            .addAllApiNames(tls.apiNames())
            .setAuthority(tls.authority())
            .addAllTrusted(tls.trusted())
            .setMasterKey(tls.masterKey())
            .addAllExposedKeys(tls.exposedKeys())
            .setReloadFailing(tls.reloadFailing());
    tls.expiries()
        .forEach((name, expiry) ->
            message
                .addCertificatesBuilder()
                .setName(name)
                .setExpirySeconds(expiry.getEpochSecond()));
    return message.build();
  }

  private static TlsFacts decodeTls(ProcessFactsMessage.Tls tls) {
    var expiries = new TreeMap<String, Instant>();
    tls.getCertificatesList()
        .forEach(
            each -> expiries.put(each.getName(), Instant.ofEpochSecond(each.getExpirySeconds())));
    return new TlsFacts(
        expiries,
        tls.getApiNamesList(),
        tls.getAuthority(),
        tls.getTrustedList(),
        tls.getMasterKey(),
        tls.getExposedKeysList(),
        tls.getReloadFailing());
  }
}
