package dev.stator.router.request.operation.policy;

import dev.stator.model.cluster.ClusterImage;
import dev.stator.model.cluster.PropertyChange;
import dev.stator.model.cluster.ResourcePolicyKeys;
import dev.stator.model.cluster.TableRecord;
import dev.stator.model.error.ErrorCode;
import dev.stator.model.error.RequestException;
import dev.stator.model.fault.StrictRule;
import dev.stator.router.request.definition.update.TableInUseErrors;
import dev.stator.router.request.json.JsonOutput;
import dev.stator.router.request.operation.Call;
import dev.stator.router.request.operation.Reply;
import dev.stator.router.request.operation.tags.ResourceArn;
import dev.stator.router.request.table.StoredResourcePolicy;
import dev.stator.router.request.table.StreamArn;
import dev.stator.router.request.table.TableArn;
import dev.stator.router.request.table.Tables;
import dev.stator.router.security.access.Resource;
import dev.stator.router.support.property.PropertyStore;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The table or stream that a request names, and its policy, in one version of the cluster map.
 *
 * @param streamLabel empty for a table
 * @param value the policy's cluster property; null if there is no policy
 */
record PolicyTarget(TableRecord table, String streamLabel, @Nullable String value) {
  /** The ExpectedRevisionId that requires a resource without a policy. */
  static final String NO_POLICY = "NO_POLICY";

  private static final long CHANGE_INTERVAL_MILLIS = 15_000;

  static PolicyTarget of(Call call, ClusterImage image, String operation) {
    var resource = ResourceArn.checked(call.members().text("ResourceArn"));
    var arn = resource.table(call.principal(), operation);
    var label = resource.streamLabel();
    var tables = new Tables(() -> image);
    var table =
        label.isEmpty()
            ? tables.named(arn)
            : tables.stream(new StreamArn(resource.given(), arn, label), call.nowMillis()).table();
    return new PolicyTarget(
        table, label, image.properties().get(ResourcePolicyKeys.of(table, label)));
  }

  String arn() {
    return TableArn.of(table) + (streamLabel.isEmpty() ? "" : "/stream/" + streamLabel);
  }

  /** Authorizes the operation against the policy that it is about to replace. */
  void reauthorize(Call call) {
    call.authorizer().requireAgain(call.context().access(), resource(call));
  }

  Resource resource(Call call) {
    var resources = call.authorizer().resources();
    return streamLabel.isEmpty()
        ? resources.table(table, null)
        : resources.stream(TableArn.of(table), streamLabel);
  }

  @Nullable StoredResourcePolicy policy() {
    return value == null ? null : StoredResourcePolicy.decode(value);
  }

  void requireChangeable(Call call) {
    var shown = call.tables().shown(table);
    var status = shown.status();
    if (streamLabel.isEmpty()
        && (status == TableRecord.Status.CREATING || status == TableRecord.Status.DELETING)) {
      throw TableInUseErrors.creatingOrDeleting(shown);
    }
  }

  /** In strict mode, refuses to change a recent policy. Its revision ID is the time of its put. */
  void requireNotRecentlyChanged(Call call) {
    var current = policy();
    if (current == null || !call.context().isStrict(StrictRule.REFUSALS)) {
      return;
    }
    long setMillis = Long.parseLong(current.revisionId());
    long nextMillis = setMillis + CHANGE_INTERVAL_MILLIS;
    // DynamoDB is not known to restrict changes of a policy that CreateTable has set.
    if (setMillis > table.createdMillis()
        && call.nowMillis() < nextMillis
        && !call.delaysEndedSince(setMillis)) {
      var target = streamLabel.isEmpty() ? "table " + table.name() : "stream " + streamLabel;
      call.context().markThrottleCounted(); // This is not overload.
      throw new RequestException(
          ErrorCode.THROTTLING,
          "Resource-based policy for %s modified within the previous %d milliseconds. Please try again after %s."
              .formatted(target, CHANGE_INTERVAL_MILLIS, Instant.ofEpochMilli(nextMillis)));
    }
  }

  /** In strict mode, keeps the current policy for the reads that follow its change. */
  void beginLag(Call call) {
    if (call.context().isStrict(StrictRule.STALE_METADATA)) {
      call.delays().metadata().policyChanged(table, streamLabel, value);
    }
  }

  /** Returns the target with the policy that GetResourcePolicy sees. */
  PolicyTarget withLag(Call call) {
    return call.context().isStrict(StrictRule.STALE_METADATA)
        ? new PolicyTarget(
            table, streamLabel, call.delays().metadata().policy(table, streamLabel, value))
        : this;
  }

  /**
   * Returns a compare-and-set of the policy. It is sent even if it changes nothing, because the
   * router's map may not show a policy that was just saved through another router.
   */
  PropertyStore.Edit<Reply> replaceWith(@Nullable StoredResourcePolicy policy, Reply reply) {
    var key = ResourcePolicyKeys.of(table, streamLabel);
    return new PropertyStore.Edit<>(
        List.of(PropertyChange.replace(key, value, policy == null ? null : policy.encode())),
        reply);
  }

  /** Fails the request, once the control plane has confirmed that the revision differs. */
  PropertyStore.Edit<Reply> rejectRevision(String expected) {
    var actual = policy();
    var problem =
        actual == null
            ? "%s and ExpectedRevisionId: %s".formatted(arn(), expected)
            : revisionMismatch(expected, actual.revisionId());
    return replaceWith(
        actual,
        Reply.error(
            new RequestException(
                ErrorCode.POLICY_NOT_FOUND,
                "Resource-based policy not found for the provided ResourceArn: " + problem)));
  }

  private String revisionMismatch(String expected, String actual) {
    var target = streamLabel.isEmpty() ? "table " + table.name() : arn();
    return expected.equals(NO_POLICY)
        ? "Requested policy update expecting none to be present for %s, but a policy exists with revision id %s."
            .formatted(target, actual)
        : "Requested update for policy with revision id %s, but the policy associated to target %s has revision id %s."
            .formatted(expected, target, actual);
  }

  static Reply revisionReply(@Nullable StoredResourcePolicy policy) {
    var out = new JsonOutput(64).beginObject();
    if (policy != null) {
      out.name("RevisionId").text(policy.revisionId());
    }
    return Reply.ok(out.endObject());
  }
}
