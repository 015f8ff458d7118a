package dev.stator.router.request.table;

import dev.stator.router.security.policy.CanonicalPolicy;
import dev.stator.router.security.policy.NamedPolicy;
import dev.stator.router.security.policy.Policy;
import dev.stator.router.security.policy.PolicyKind;
import java.util.HashMap;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The value of a resource-based policy's cluster property: a line with the revision ID, a line with
 * pairs of ARN and unique ID separated by spaces, and the document.
 *
 * @param revisionId a decimal number that grows with each change
 * @param principalIds the unique IDs that the named users and roles had when it was saved
 */
public record StoredResourcePolicy(
    String revisionId, Map<String, String> principalIds, String document) {
  public static StoredResourcePolicy decode(String value) {
    var lines = value.split("\n", 3);
    var words = lines[1].split(" ", -1);
    var ids = new HashMap<String, String>();
    for (int i = 0; i + 1 < words.length; i += 2) {
      ids.put(words[i], words[i + 1]);
    }
    return new StoredResourcePolicy(lines[0], ids, lines[2]);
  }

  public String encode() {
    var ids =
        new TreeMap<>(principalIds)
            .entrySet().stream()
                .map(each -> each.getKey() + " " + each.getValue())
                .collect(Collectors.joining(" "));
    return revisionId + "\n" + ids + "\n" + document;
  }

  /** Returns the revision that follows {@code before}, or {@code before} if it is equivalent. */
  public StoredResourcePolicy replacing(@Nullable StoredResourcePolicy before) {
    if (before == null) {
      return this;
    }
    if (CanonicalPolicy.areEquivalent(document, before.document)
        && principalIds.equals(before.principalIds)) {
      return before;
    }
    long revision = Math.max(Long.parseLong(revisionId), Long.parseLong(before.revisionId) + 1);
    return new StoredResourcePolicy(Long.toString(revision), principalIds, document);
  }

  /** Parses the document. */
  public NamedPolicy policy(String resourceArn) {
    return new NamedPolicy(
        resourceArn, Policy.parseStored(document, PolicyKind.RESOURCE).boundTo(principalIds));
  }
}
