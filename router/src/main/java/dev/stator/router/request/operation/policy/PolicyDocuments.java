package dev.stator.router.request.operation.policy;

import dev.stator.model.cluster.ResourcePolicyKeys;
import dev.stator.model.error.ErrorCode;
import dev.stator.model.error.RequestException;
import dev.stator.model.fault.StrictMode;
import dev.stator.model.fault.StrictRule;
import dev.stator.router.request.definition.rules.InvalidParameter;
import dev.stator.router.request.definition.rules.TagRules;
import dev.stator.router.request.operation.Call;
import dev.stator.router.request.table.StoredResourcePolicy;
import dev.stator.router.request.table.TableArn;
import dev.stator.router.security.access.AccessCheck;
import dev.stator.router.security.access.Resource;
import dev.stator.router.security.policy.CanonicalPolicy;
import dev.stator.router.security.policy.MalformedPolicyException;
import dev.stator.router.security.policy.Policy;
import dev.stator.router.security.policy.PolicyKind;
import dev.stator.router.security.policy.condition.PolicyText;
import dev.stator.router.support.property.PropertyStore;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.Map;
import java.util.stream.Collectors;

/** Validates the resource-based policies in PutResourcePolicy and CreateTable requests. */
public final class PolicyDocuments {
  /** Includes whitespace. */
  private static final int BYTES_MAX = 20 << 10;

  private PolicyDocuments() {}

  /**
   * Returns the cluster properties to store with a new table: its ResourcePolicy, if it has one.
   */
  public static Map<String, String> ofNewTable(Call call, TableArn table) {
    var document = call.members().text("ResourcePolicy");
    if (document == null) {
      return Map.of();
    }
    var policy = validate(call, document, false);
    var tags = TagRules.read(call.members().list("Tags"));
    var arn = table.toString();
    requireNoLockout(call, new Resource(arn, arn, () -> tags, null), policy);
    PropertyStore.requireSupported(call.services().properties().image());
    return Map.of(ResourcePolicyKeys.TABLE_SUFFIX, policy.encode());
  }

  static StoredResourcePolicy validate(Call call, String document, boolean stream) {
    if (isTooLarge(document)) {
      throw invalid("The maximum policy size of " + BYTES_MAX + " bytes is exceeded.");
    }
    Policy policy;
    try {
      policy = Policy.parse(document, PolicyKind.RESOURCE);
    } catch (MalformedPolicyException e) {
      throw invalid(String.valueOf(e.getMessage()));
    }
    var actions = ResourceActions.invalid(policy, stream);
    if (!actions.isEmpty()) {
      throw invalid(
          "The following action names are invalid: "
              + actions.stream().map(PolicyText::quote).collect(Collectors.joining(",")));
    }
    if (StrictMode.rules(call.services().properties().image()).has(StrictRule.REFUSALS)
        && policy.grantsPublicAccess()) {
      throw RequestException.validation(
          "Resource-based policy grants unbounded access in one or more elements. Please revise the policy to ensure least-privilege form of access");
    }
    // The canonical form can be longer, and what GetResourcePolicy returns must be accepted again.
    var canonical = CanonicalPolicy.of(document);
    return new StoredResourcePolicy(
        Long.toString(call.nowMillis()),
        principalIds(call, policy),
        isTooLarge(canonical) ? document : canonical);
  }

  private static boolean isTooLarge(String document) {
    return document.length() > BYTES_MAX
        || document.getBytes(StandardCharsets.UTF_8).length > BYTES_MAX;
  }

  /** An open cluster has no users, so the names in its policies are not bound. */
  private static Map<String, String> principalIds(Call call, Policy policy) {
    var ids = new HashMap<String, String>();
    var identities = call.services().identities();
    if (identities == null) {
      return ids;
    }
    for (var arn : policy.principalArns()) {
      // A principal of another account never matches, because the cluster has one account.
      if (arn.startsWith("arn:aws:iam::" + call.principal().account() + ":")) {
        var id = identities.uniqueId(arn);
        if (id == null) {
          throw invalid(
              "Invalid principal in policy: " + PolicyText.quote(arn) + " does not exist.");
        }
        ids.put(arn, id);
      }
    }
    return ids;
  }

  /** Rejects a policy under which the caller could not change the policy again. */
  static void requireNoLockout(Call call, Resource resource, StoredResourcePolicy policy) {
    var check =
        new AccessCheck(
            "dynamodb:PutResourcePolicy", resource.withPolicy(policy.policy(resource.arn())));
    if (!call.authorizer().allows(call.principal(), check)) {
      throw new RequestException(
          ErrorCode.ACCESS_DENIED,
          "The new resource policy will not allow you to update the resource policy in the future."
              + " To attach it anyway, call PutResourcePolicy with ConfirmRemoveSelfResourceAccess.");
    }
  }

  private static RequestException invalid(String why) {
    return InvalidParameter.because("Invalid policy document: " + why);
  }
}
