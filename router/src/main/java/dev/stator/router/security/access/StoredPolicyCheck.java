package dev.stator.router.security.access;

import dev.stator.model.cluster.ClusterImage;
import dev.stator.model.cluster.ClusterProperties;
import dev.stator.model.cluster.PropertyFamily;
import dev.stator.model.cluster.ResourcePolicyKeys;
import dev.stator.router.request.table.StoredResourcePolicy;
import dev.stator.router.security.identity.entity.EntityKind;
import dev.stator.router.security.identity.store.IdentityImage;
import dev.stator.router.security.policy.Policy;
import dev.stator.router.security.policy.PolicyKind;
import dev.stator.runtime.health.Finding;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Reports the stored trust and resource-based policies that could not be saved today, such as those
 * from an earlier release or a backup. Thread-safe.
 */
public final class StoredPolicyCheck {
  private record Checked(String stored, List<Finding> findings) {}

  private final Supplier<IdentityImage> identities;
  private final Supplier<ClusterImage> map;

  /** The results of the last run by subject, so that only changed policies are parsed. */
  private Map<String, Checked> checked = Map.of();

  public StoredPolicyCheck(Supplier<IdentityImage> identities, Supplier<ClusterImage> map) {
    this.identities = identities;
    this.map = map;
  }

  public synchronized List<Finding> findings() {
    var current = new LinkedHashMap<String, Checked>();
    for (var role : identities.get().all(EntityKind.ROLE)) {
      String subject = "role " + role.name();
      String text = role.role().trustPolicy().text();
      current.put(subject, check(subject, text, StoredPolicyCheck::trustPolicy));
    }
    resourcePolicies(map.get())
        .forEach((subject, stored) ->
            current.put(subject, check(subject, stored, StoredPolicyCheck::resourcePolicy)));
    checked = current;
    return current.values().stream().flatMap(each -> each.findings().stream()).toList();
  }

  private static Map<String, String> resourcePolicies(ClusterImage image) {
    var bySubject = new LinkedHashMap<String, String>();
    for (String key : image.propertySet().tableKeys(PropertyFamily.RESOURCE_POLICIES)) {
      var table = ClusterProperties.tableOf(image, key);
      var stored = image.properties().get(key);
      if (table != null && stored != null) {
        bySubject.put("table " + table.name(), stored);
      }
    }
    ClusterProperties.withPrefix(image, ResourcePolicyKeys.STREAM_PREFIX)
        .forEach((key, stored) ->
            bySubject.put(
                "stream " + key.substring(ResourcePolicyKeys.STREAM_PREFIX.length()), stored));
    return bySubject;
  }

  private Checked check(String subject, String stored, Function<String, Policy> parse) {
    var known = checked.get(subject);
    if (known != null && known.stored().equals(stored)) {
      return known;
    }
    var policy = parse.apply(stored);
    String advice =
        policy.kind() == PolicyKind.TRUST
            ? "Correct the trust policy with 'aws iam update-assume-role-policy', and revoke the role's sessions."
            : "Correct the policy with 'aws dynamodb put-resource-policy'.";
    return new Checked(
        stored,
        policy.problems().stream()
            .limit(1)
            .map(problem ->
                Finding.Check.POLICIES.warning(
                    List.of(subject), "The policy is unsafe. " + problem, advice))
            .toList());
  }

  private static Policy trustPolicy(String text) {
    return Policy.parseStored(text, PolicyKind.TRUST);
  }

  private static Policy resourcePolicy(String stored) {
    return Policy.parseStored(StoredResourcePolicy.decode(stored).document(), PolicyKind.RESOURCE);
  }
}
