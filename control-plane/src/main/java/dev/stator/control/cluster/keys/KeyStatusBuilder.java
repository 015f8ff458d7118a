package dev.stator.control.cluster.keys;

import dev.stator.model.cluster.ClusterImage;
import dev.stator.model.encryption.EncryptionState;
import dev.stator.model.encryption.KeyAccess;
import dev.stator.model.encryption.KeyRing;
import dev.stator.model.encryption.KeyStatus;
import dev.stator.model.encryption.KeyUsage;
import dev.stator.model.encryption.TableKeys;
import dev.stator.model.encryption.WrappedKey;
import dev.stator.rpc.keys.MasterKeyWatch;
import dev.stator.runtime.security.MasterKey;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** Summarizes the servers' key reports for operators. Thread-safe. */
final class KeyStatusBuilder {
  private static final int LISTED_MAX = 50;

  private final MasterKey masterKey;

  /** The active version, and the first map version that was seen to use no other. */
  private String resealedWith = "";

  private long resealedVersion;

  /** The revision of the keys, and the first map version that was seen to have it. */
  private String knownRevision = "";

  private long revisionVersion;

  KeyStatusBuilder(MasterKey masterKey) {
    this.masterKey = masterKey;
  }

  synchronized KeyStatus build(
      ClusterImage image, EncryptionState state, KeyCensus census, String writeProblem) {
    var progress = new HashMap<Integer, KeyUsage.Progress>();
    for (var node : census.nodes()) {
      var report = node.report();
      if (report != null) {
        report
            .dataKeys()
            .reencrypting()
            .forEach((table, part) -> progress.merge(table, part, KeyUsage.Progress::plus));
      }
    }
    String revision = Objects.toString(state.property(EncryptionState.REVISION), "");
    if (!revision.equals(knownRevision)) {
      knownRevision = revision;
      revisionVersion = image.version();
    }
    boolean allReported =
        census.nodes().stream()
            .allMatch(node -> node.reports(report -> report.mapVersion() >= revisionVersion));
    String active = Objects.toString(MasterKeyWatch.activeVersion(image), "");
    var problems =
        Stream.concat(
            Stream.of(writeProblem),
            census.servers().stream().flatMap(server -> problems(server, state, active)));
    return new KeyStatus(
        image.version(),
        masterKey(image, state, census, active),
        progress,
        allReported,
        problems.filter(problem -> !problem.isEmpty()).limit(LISTED_MAX).toList());
  }

  private static Stream<String> problems(
      KeyCensus.Server server, EncryptionState state, String active) {
    var report = server.report();
    if (report == null) {
      return Stream.of(
          server.label()
              + " has not reported. Old key versions are kept until it runs or is removed.");
    }
    var problems = new ArrayList<String>();
    report.dataKeys().waits().forEach(wait -> problems.add(server.label() + ": " + wait));
    if (!report.masterKeyVersions().contains(active)) {
      problems.add(
          server.label()
              + " lacks the active version in its master key file, and could not start again.");
    }
    new TreeMap<>(report.checks())
        .forEach((name, check) -> {
          var key = state.customerKeys().get(name);
          // The key's own status shows the reason of a revocation.
          if (key != null
              && !check.problem().isEmpty()
              && (key.access() == KeyAccess.RESTORING || !check.problem().equals(key.reason()))) {
            problems.add(server.label() + " cannot use the key " + name + ": " + check.problem());
          }
          if (key != null && !check.warning().isEmpty()) {
            problems.add(server.label() + ", key " + name + ": " + check.warning());
          }
        });
    return problems.stream();
  }

  private KeyStatus.MasterKeyStatus masterKey(
      ClusterImage image, EncryptionState state, KeyCensus census, String active) {
    var versions = masterKey.versionsInFile();
    int position = versions.indexOf(active);
    var waitsFor = sealedWithOthers(image, state, active).limit(LISTED_MAX).toList();
    if (!waitsFor.isEmpty()) {
      resealedWith = "";
    } else {
      if (!resealedWith.equals(active)) {
        resealedWith = active;
        resealedVersion = image.version();
      }
      // A server restarts from its saved map, so that map must not need an older version either.
      waitsFor = census.failing(report -> report.mapVersion() >= resealedVersion);
    }
    return new KeyStatus.MasterKeyStatus(
        active,
        versions.subList(0, Math.max(0, position)),
        versions.subList(position + 1, versions.size()),
        waitsFor);
  }

  /** Returns the properties that another version of the master key encrypts. */
  private static Stream<String> sealedWithOthers(
      ClusterImage image, EncryptionState state, String active) {
    Predicate<String> other =
        text -> {
          var version = MasterKey.versionOf(text);
          return version != null && !version.equals(active);
        };
    Predicate<KeyRing> ring =
        keys -> keys.versions().stream().map(WrappedKey::ciphertext).anyMatch(other);
    return Stream.of(
            image.properties().entrySet().stream()
                .filter(each -> other.test(each.getValue()))
                .map(Map.Entry::getKey),
            state.tables().values().stream()
                .filter(table -> ring.test(table.ring()))
                .map(TableKeys::property),
            Stream.of(EncryptionState.CLUSTER_KEY).filter(_ -> ring.test(state.clusterKey())))
        .flatMap(names -> names.map(name -> "property " + name));
  }
}
