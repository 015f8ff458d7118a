package dev.stator.control.cluster.keys;

import static dev.stator.runtime.health.Finding.Check.KEYS;

import dev.stator.model.cluster.ClusterImage;
import dev.stator.model.encryption.CustomerKey;
import dev.stator.model.encryption.EncryptionState;
import dev.stator.model.encryption.KeyReport;
import dev.stator.runtime.health.Finding;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/** Derives the health findings about keys and Vault tokens from the servers' reports. */
final class KeyFindings {
  private KeyFindings() {}

  static List<Finding> of(ClusterImage image, EncryptionState state, KeyCensus census) {
    var findings = new ArrayList<Finding>();
    for (var key : state.customerKeys().values()) {
      if (!key.accessible() && !state.neededDataKeyIds(image, key).isEmpty()) {
        findings.add(
            KEYS.warning(
                List.of("key " + key.name()),
                "The key is revoked, so its tables are inaccessible. " + key.reason(),
                "Make the key accessible again, or delete its tables. 'stator keys status' lists them."));
      }
    }
    for (var server : census.servers()) {
      var report = server.report();
      if (report == null) {
        continue;
      }
      Set<String> lacking = state.lackingCustomerKeys(image, report.dataKeys().missing());
      report
          .checks()
          .forEach((name, check) -> {
            var key = state.customerKeys().get(name);
            if (key != null && key.accessible()) {
              add(findings, server.name(), key, check, lacking.contains(name));
            }
          });
    }
    return findings;
  }

  private static void add(
      List<Finding> findings,
      String server,
      CustomerKey key,
      KeyReport.Check check,
      boolean lacking) {
    var subjects = List.of(server);
    if (check.result() == KeyReport.Result.ACCEPTED) {
      if (!check.warning().isEmpty()) {
        findings.add(
            KEYS.warning(
                subjects,
                "Key %s: %s".formatted(key.name(), check.warning()),
                "Write a periodic Vault token with the default policy to the token file."));
      }
    } else if (lacking) {
      findings.add(
          KEYS.failure(
              subjects,
              "The node lacks the key %s, and is not ready. %s"
                  .formatted(key.name(), check.problem()),
              "Restore the key file, the Vault token or Vault, and restart no other node meanwhile. If the key is gone, run 'stator keys revoke' or delete its tables."));
    } else {
      findings.add(
          KEYS.warning(
              subjects,
              "A check of the key %s fails, so a restart would not load it. %s"
                  .formatted(key.name(), check.problem()),
              "Restore the key file, the Vault token or Vault before you restart a server. To revoke the key, run 'stator keys revoke'."));
    }
  }
}
