package dev.stator.client.operate.kubernetes;

import com.fasterxml.jackson.databind.JsonNode;
import dev.stator.model.item.BoundedNumbers;
import java.math.BigDecimal;
import java.math.RoundingMode;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * Finds the reasons to refuse a new revision of a release. Helm applies objects one by one and
 * continues after an error, so a change that Kubernetes rejects would be applied in part.
 *
 * <p>The chart's {@code hooks/before.yaml} renders the description of the revision.
 */
final class UpgradeCheck {
  private static final int ZONES_MIN = 3;
  private static final Pattern QUANTITY = Pattern.compile("([0-9.]+)(?:([kKMGTPE])(i?)|(m))?");

  /** Unlike Argo CD and Flux, these do not force conflicts in a server-side apply by default. */
  private static final Set<String> NON_FORCING_MANAGERS = Set.of("helm", "kubectl");

  private final List<String> problems = new ArrayList<>();

  private UpgradeCheck() {}

  /** Returns one message for each problem. Each says how to correct it. */
  static List<String> problems(JsonNode wanted, InstalledRelease installed) {
    var check = new UpgradeCheck();
    check.values(wanted.path("values"), installed);
    // Another name changes every StatefulSet, so their differences would only repeat the problem.
    if (check.problems.isEmpty()) {
      check.statefulSets(wanted.path("statefulSets"), installed);
    }
    return check.problems.stream().distinct().toList();
  }

  private void values(JsonNode wanted, InstalledRelease installed) {
    wanted.forEachEntry((name, value) -> {
      var current = installed.values().get(name);
      if (current != null && !current.contains(value.asText())) {
        problems.add(
            "%s cannot change after the installation. It is %s, but the new revision has %s. Restore the installed value."
                .formatted(name, String.join(" or ", current), value.asText()));
      }
    });
  }

  private void statefulSets(JsonNode wanted, InstalledRelease installed) {
    var removedWithData = new ArrayList<String>();
    int keptZones = 0;
    for (var live : installed.statefulSets()) {
      var next = wanted.get(live.at("/metadata/name").asText());
      if (next != null) {
        keptZones += zone(live).isEmpty() ? 0 : 1;
        zoneName(next, live);
        claimTemplate(next, live);
        replicasOwner(next, live);
      } else if (hasVolume(installed, zone(live))) {
        removedWithData.add(zone(live));
      }
    }
    if (!removedWithData.isEmpty() && keptZones < ZONES_MIN) {
      problems.add(
          "The new revision removes %s from zones, and keeps fewer than three installed zones for the replicas. Add new zones in one upgrade, and remove old ones in the next."
              .formatted(String.join(", ", removedWithData)));
    }
  }

  /** Returns an empty string for the control plane's objects. */
  private static String zone(JsonNode object) {
    return object.at("/metadata/labels/stator-zone").asText();
  }

  /** The claims of a misspelt zone stay pending. */
  private static boolean hasVolume(InstalledRelease installed, String zone) {
    return installed.claims().stream()
        .anyMatch(
            claim -> zone(claim).equals(zone) && !claim.at("/spec/volumeName").asText().isEmpty());
  }

  private void zoneName(JsonNode next, JsonNode live) {
    String wanted = next.path("zone").asText();
    if (!wanted.equals(zone(live))) {
      problems.add(
          "The zone %s cannot be renamed to %s. Restore its spelling in zones."
              .formatted(zone(live), wanted));
    }
  }

  private void claimTemplate(JsonNode next, JsonNode live) {
    String role = zone(live).isEmpty() ? "controlPlane" : "storage";
    var spec = live.at("/spec/volumeClaimTemplates/0/spec");
    String size = spec.at("/resources/requests/storage").asText();
    String wantedSize = next.path("size").asText();
    if (!bytes(size).equals(bytes(wantedSize))) {
      problems.add(
          "%s.volume.size is %s, and Kubernetes would refuse %s. Restore the installed value, or follow 'Grow the volumes' in docs/operate/deploy/kubernetes.md."
              .formatted(role, size, wantedSize));
    }
    String storageClass = spec.path("storageClassName").asText();
    String wantedClass = next.path("storageClass").asText();
    if (!storageClass.equals(wantedClass)) {
      problems.add(
          "%s.volume.storageClass is '%s', and Kubernetes would refuse '%s'. Restore the installed value."
              .formatted(role, storageClass, wantedClass));
    }
  }

  /** The API server stores a quantity in its canonical form, such as 1536Mi for 1.5Gi. */
  private static String bytes(String quantity) {
    var matcher = QUANTITY.matcher(quantity);
    if (!matcher.matches()) {
      return quantity;
    }
    var number = BoundedNumbers.decimal(matcher.group(1));
    if (matcher.group(2) != null) {
      int exponent = 1 + Math.max(0, "KMGTPE".indexOf(matcher.group(2)));
      number =
          number.multiply(
              BigDecimal.valueOf(matcher.group(3).isEmpty() ? 1000 : 1024).pow(exponent));
    } else if (matcher.group(4) != null) {
      number = number.movePointLeft(3);
    }
    return number.setScale(0, RoundingMode.CEILING).toPlainString();
  }

  /** A server-side apply fails if it changes a field that another manager owns. */
  private void replicasOwner(JsonNode next, JsonNode live) {
    if (next.path("replicas").asInt() == live.at("/spec/replicas").asInt()) {
      return;
    }
    var managers = live.at("/metadata/managedFields");
    if (managers.valueStream().noneMatch(UpgradeCheck::appliesTheRelease)) {
      return;
    }
    for (int index = managers.size() - 1; index >= 0; index--) {
      var entry = managers.get(index);
      if (entry.at("/fieldsV1/f:spec").has("f:replicas") && !appliesTheRelease(entry)) {
        problems.add(
            """
            The replicas of %1$s belong to the field manager '%2$s', as after 'kubectl scale', so they cannot be applied. Release the field:
              kubectl -n %3$s patch statefulset %1$s --type=json -p '[{"op":"remove","path":"/metadata/managedFields/%4$d/fieldsV1/f:spec/f:replicas"}]'\
            """
                .formatted(
                    live.at("/metadata/name").asText(),
                    entry.path("manager").asText(),
                    live.at("/metadata/namespace").asText(),
                    index));
      }
    }
  }

  private static boolean appliesTheRelease(JsonNode entry) {
    return entry.path("operation").asText().equals("Apply")
        && NON_FORCING_MANAGERS.contains(entry.path("manager").asText())
        && entry.at("/fieldsV1/f:spec").has("f:selector");
  }
}
