package dev.stator.router.request.operation.fault;

import dev.stator.model.cluster.ClusterImage;
import dev.stator.model.error.RequestException;
import dev.stator.model.fault.ActiveFault;
import dev.stator.model.fault.ApiFault;
import dev.stator.model.fault.FaultKind;
import dev.stator.model.fault.LabMode;
import dev.stator.model.fault.NamespaceAccounts;
import dev.stator.proto.fault.ApiFaultCodec;
import dev.stator.proto.fault.StoredFaults;
import dev.stator.router.request.json.JsonOutput;
import dev.stator.router.request.operation.AccessRule;
import dev.stator.router.request.operation.AuthorizedHandler;
import dev.stator.router.request.operation.Call;
import dev.stator.router.request.operation.OperationHandler;
import dev.stator.router.request.operation.Reply;
import dev.stator.router.request.validation.Members;
import dev.stator.router.security.auth.Principal;
import dev.stator.router.support.property.PropertyStore.Edit;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Predicate;

/**
 * PutFault, ListFaults and ClearFaults. Each responds with a list of faults: the one that was set,
 * all active ones, or those that were cleared.
 *
 * <p>On a server with namespaces, they apply to the caller's namespace, so that parallel tests do
 * not affect each other. With the default key, they apply to the whole server.
 */
public final class FaultOperations {
  /** For each access key, and for all callers. The size of the property limits the total. */
  private static final int FAULTS_MAX = 32;

  private FaultOperations() {}

  /** Returns the handlers by operation name. */
  public static Map<String, AuthorizedHandler> all() {
    return new TreeMap<>(
        Map.of(
            "ClearFaults",
            authorized(FaultOperations::clear),
            "ListFaults",
            authorized(FaultOperations::list),
            "PutFault",
            authorized(FaultOperations::put),
            "ResetNamespace",
            authorized(new ResetNamespace())));
  }

  private static AuthorizedHandler authorized(OperationHandler handler) {
    return new AuthorizedHandler("stator:UseLab", AccessRule.ANY_RESOURCE, handler);
  }

  private static Reply list(Call call) {
    var caller = call.principal();
    return reply(
        active(call.services().properties().image(), call).stream()
            .filter(each ->
                ownKey(caller).isEmpty()
                    || each.appliesToCaller(caller.account(), caller.accessKeyId()))
            .toList());
  }

  /** Returns the key to which a caller's operations apply, or an empty string for all keys. */
  private static String ownKey(Principal caller) {
    return caller.namespace() == null || caller.accessKeyId().equals(NamespaceAccounts.DEFAULT_KEY)
        ? ""
        : caller.accessKeyId();
  }

  private static String requestedKey(Call call) {
    return Objects.requireNonNullElse(call.members().text("AccessKeyId"), ownKey(call.principal()));
  }

  /** Returns the account of a key's namespace, or an empty string if it has none. */
  private static String accountOf(String accessKeyId, Call call) {
    var namespace = call.principal().namespace();
    return namespace == null || accessKeyId.isEmpty() ? "" : namespace.all().accountOf(accessKeyId);
  }

  private static Reply put(Call call) {
    var fault = read(call.members(), requestedKey(call));
    call.principal().audit().detail("fault", fault.describe());
    call.principal().audit().detail("durationMillis", String.valueOf(fault.duration().toMillis()));
    var added =
        new ActiveFault(
            fault,
            call.nowMillis() + fault.duration().toMillis(),
            accountOf(fault.accessKeyId(), call),
            fault.count());
    return reply(call.services().properties().updateContended(image -> add(image, added, call)));
  }

  private static Edit<List<ActiveFault>> add(ClusterImage image, ActiveFault added, Call call) {
    var faults = new ArrayList<>(active(image, call));
    if (added.fault().isScoped()) {
      checkScope(image, added, call);
    }
    faults.removeIf(each -> each.fault().id().equals(added.fault().id()));
    String key = added.fault().accessKeyId();
    if (faults.stream().filter(each -> each.fault().accessKeyId().equals(key)).count()
        >= FAULTS_MAX) {
      throw RequestException.validation(
          "At most " + FAULTS_MAX + " faults can be active. Clear some with 'stator fault clear'.");
    }
    faults.add(added);
    return new Edit<>(List.of(StoredFaults.replace(image, faults)), List.of(added));
  }

  private static void checkScope(ClusterImage image, ActiveFault added, Call call) {
    if (call.principal().identity() != null) {
      throw RequestException.validation(
          "On a secure cluster, a fault takes no access key and no count. Limit it by table, or use an open test server.");
    }
    if (image.clusterVersion() < StoredFaults.SCOPES_SINCE_VERSION) {
      throw RequestException.validation(
          "A fault with an access key or a count needs cluster version %d. Run 'stator upgrade finalize'."
              .formatted(StoredFaults.SCOPES_SINCE_VERSION));
    }
    if (added.fault().kind() == FaultKind.INDEX_DELAY && added.account().isEmpty()) {
      throw RequestException.validation(
          "index-delay affects all callers of a table. Remove the access key, or start 'stator local' with --namespaces.");
    }
  }

  private static ApiFault read(Members request, String accessKeyId) {
    try {
      return new ApiFault(
          FaultKind.of(request.requiredText("Kind")),
          Objects.requireNonNullElse(request.text("TableName"), ""),
          request.elements("Operations").stream().map(String::valueOf).toList(),
          request.value("Probability") instanceof Double probability ? probability : 1,
          Objects.requireNonNullElse(request.number("Seed"), 0L),
          Duration.ofMillis(Objects.requireNonNullElse(request.number("DelayMillis"), 0L)),
          Duration.ofMillis(
              Objects.requireNonNullElse(
                  request.number("DurationMillis"), ApiFault.DURATION_DEFAULT.toMillis())),
          accessKeyId,
          Objects.requireNonNullElse(request.number("Count"), 0L));
    } catch (IllegalArgumentException e) {
      throw RequestException.validation(String.valueOf(e.getMessage()));
    }
  }

  private static Reply clear(Call call) {
    var filter = filter(call.members());
    String key = requestedKey(call);
    String account = accountOf(key, call);
    Predicate<ActiveFault> matches =
        each -> filter.test(each.fault()) && (key.isEmpty() || isLimitedTo(each, account, key));
    var cleared =
        call.services().properties().updateContended(image -> remove(image, matches, call));
    call.principal().audit().detail("cleared", String.valueOf(cleared.size()));
    return reply(cleared);
  }

  /** Clears the faults of the caller's namespace. It writes nothing if there are none. */
  static void clearNamespace(Call call) {
    Predicate<ActiveFault> own = each -> each.account().equals(call.principal().account());
    var properties = call.services().properties();
    if (StoredFaults.active(properties.image(), call.nowMillis()).stream().anyMatch(own)) {
      properties.updateContended(image -> remove(image, own, call));
    }
  }

  private static boolean isLimitedTo(ActiveFault active, String account, String accessKeyId) {
    return !active.fault().accessKeyId().isEmpty() && active.appliesToCaller(account, accessKeyId);
  }

  private static Predicate<ApiFault> filter(Members request) {
    String id = request.text("Id");
    String table = request.text("TableName");
    String kindId = request.text("Kind");
    try {
      var kind = kindId == null ? null : FaultKind.of(kindId);
      return fault ->
          (id == null || id.equals(fault.id()))
              && (table == null || table.equals(fault.table()))
              && (kind == null || kind == fault.kind());
    } catch (IllegalArgumentException e) {
      throw RequestException.validation(String.valueOf(e.getMessage()));
    }
  }

  /**
   * It writes even if nothing matches. The compare-and-set then fails if this router's map lacks a
   * fault that was just set through another router.
   */
  private static Edit<List<ActiveFault>> remove(
      ClusterImage image, Predicate<ActiveFault> matches, Call call) {
    var faults = active(image, call);
    var kept = faults.stream().filter(matches.negate()).toList();
    return new Edit<>(
        List.of(StoredFaults.replace(image, kept)), faults.stream().filter(matches).toList());
  }

  private static List<ActiveFault> active(ClusterImage image, Call call) {
    if (!LabMode.isOn(image)) {
      throw RequestException.validation(
          "API faults need a lab. Start the server with 'stator local --lab' or 'stator cluster start --lab'.");
    }
    if (image.clusterVersion() < StoredFaults.SINCE_VERSION) {
      throw RequestException.validation(
          "API faults need cluster version %d. Run 'stator upgrade finalize'."
              .formatted(StoredFaults.SINCE_VERSION));
    }
    return StoredFaults.active(image, call.nowMillis());
  }

  private static Reply reply(List<ActiveFault> faults) {
    return Reply.ok(new JsonOutput().json(ApiFaultCodec.encode(faults)));
  }
}
