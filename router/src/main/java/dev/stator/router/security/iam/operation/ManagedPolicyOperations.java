package dev.stator.router.security.iam.operation;

import static dev.stator.router.security.iam.operation.Operation.iam;
import static dev.stator.router.security.iam.operation.Parameters.PATH_PREFIX;
import static dev.stator.router.security.iam.operation.Parameters.POLICY_ARN;
import static dev.stator.router.security.iam.operation.Parameters.POLICY_DOCUMENT;
import static dev.stator.router.security.iam.operation.Parameters.POLICY_NAME;
import static dev.stator.router.security.iam.operation.PermissionRule.creating;
import static dev.stator.router.security.iam.operation.PermissionRule.listing;
import static dev.stator.router.security.iam.operation.PermissionRule.on;
import static dev.stator.router.security.identity.entity.EntityKind.GROUP;
import static dev.stator.router.security.identity.entity.EntityKind.POLICY;
import static dev.stator.router.security.identity.entity.EntityKind.ROLE;
import static dev.stator.router.security.identity.entity.EntityKind.USER;

import dev.stator.router.security.iam.query.ListPage;
import dev.stator.router.security.iam.query.Parameter;
import dev.stator.router.security.iam.query.Xml;
import dev.stator.router.security.identity.entity.BuiltInPolicies;
import dev.stator.router.security.identity.entity.Details;
import dev.stator.router.security.identity.entity.Entity;
import dev.stator.router.security.identity.entity.IamError;
import dev.stator.router.security.identity.entity.PolicyDocument;
import dev.stator.router.security.policy.PolicyKind;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/** Manages managed policies and their versions. */
final class ManagedPolicyOperations {
  private static final Parameter POLICY_PATH = Parameter.text("Path", 1, 512, "(/[\\w+=,.@-]+)*/");
  private static final Parameter DESCRIPTION = Parameter.text("Description", 0, 1000, ".*");
  static final Parameter VERSION_ID =
      Parameter.text("VersionId", 2, 128, "v[1-9][0-9]*(\\.[A-Za-z0-9-]*)?").asRequired();
  private static final Parameter SCOPE = Parameter.oneOf("Scope", "All", "AWS", "Local");
  private static final Parameter ONLY_ATTACHED = Parameter.bool("OnlyAttached");
  private static final Parameter SET_AS_DEFAULT = Parameter.bool("SetAsDefault");
  private static final Parameter ENTITY_FILTER =
      Parameter.oneOf("EntityFilter", "User", "Group", "Role");
  private static final Parameter USAGE =
      Parameter.oneOf("PolicyUsageFilter", "PermissionsPolicy", "PermissionsBoundary");

  private ManagedPolicyOperations() {}

  static List<Operation> all() {
    return List.of(
        iam("CreatePolicy", creating(POLICY), ManagedPolicyOperations::create)
            .with(POLICY_NAME, POLICY_PATH, POLICY_DOCUMENT, DESCRIPTION)
            .tagged(),
        onPolicy("GetPolicy", call -> EntityXml.describe(call, call.get(POLICY))),
        iam("ListPolicies", listing(POLICY), ManagedPolicyOperations::list)
            .with(SCOPE, ONLY_ATTACHED, PATH_PREFIX, USAGE)
            .paged(),
        onPolicy("ListEntitiesForPolicy", ManagedPolicyOperations::listEntities)
            .with(ENTITY_FILTER, PATH_PREFIX, USAGE)
            .paged(),
        onPolicy("DeletePolicy", ManagedPolicyOperations::delete),
        onPolicy("CreatePolicyVersion", ManagedPolicyOperations::createVersion)
            .with(POLICY_DOCUMENT, SET_AS_DEFAULT),
        onPolicy("GetPolicyVersion", ManagedPolicyOperations::getVersion).with(VERSION_ID),
        onPolicy("ListPolicyVersions", ManagedPolicyOperations::listVersions).paged(),
        onPolicy("SetDefaultPolicyVersion", ManagedPolicyOperations::setDefault).with(VERSION_ID),
        onPolicy("DeletePolicyVersion", ManagedPolicyOperations::deleteVersion).with(VERSION_ID));
  }

  private static Operation onPolicy(String name, Consumer<IamCall> handler) {
    return iam(name, on(POLICY), handler, POLICY_ARN);
  }

  private static void create(IamCall call) {
    var description = call.form().text(DESCRIPTION.name(), "");
    var details = Details.ManagedPolicy.of(description, document(call), call.now());
    EntityXml.describe(call, call.create(POLICY, details));
  }

  private static void list(IamCall call) {
    var scope = call.form().text(SCOPE.name(), "All");
    var policies = new ArrayList<Entity>();
    if (!scope.equals("Local")) {
      policies.addAll(BuiltInPolicies.ALL);
    }
    if (!scope.equals("AWS")) {
      policies.addAll(call.image().all(POLICY));
    }
    if (call.form().isTrue(ONLY_ATTACHED.name())) {
      policies.removeIf(policy -> call.image().attachmentCount(policy.arn()) == 0);
    }
    EntityXml.list(call, POLICY, asksForBoundaries(call) ? List.of() : policies);
  }

  private static void listEntities(IamCall call) {
    var arn = call.get(POLICY).arn();
    var kinds = List.of(USER, GROUP, ROLE);
    var attached =
        kinds.stream()
            .filter(
                kind -> call.form().text(ENTITY_FILTER.name(), kind.title()).equals(kind.title()))
            .flatMap(kind -> call.image().all(kind).stream())
            .filter(entity -> entity.attachedPolicies().contains(arn));
    var page = call.page(asksForBoundaries(call) ? List.of() : attached.toList());
    for (var kind : kinds) {
      var members = page.items().stream().filter(entity -> entity.kind() == kind).toList();
      call.out().list("Policy" + kind.plural(), members, EntityXml::nameAndId);
    }
    page.writeMarker(call.out());
  }

  /** No policy is a permissions boundary, because Stator has none. */
  private static boolean asksForBoundaries(IamCall call) {
    return "PermissionsBoundary".equals(call.form().find(USAGE.name()));
  }

  private static void delete(IamCall call) {
    var entity = call.getForChange(POLICY);
    if (call.image().attachmentCount(entity.arn()) > 0) {
      throw IamError.DELETE_CONFLICT.because("Cannot delete a policy attached to entities.");
    }
    if (entity.policy().versions().size() > 1) {
      throw IamError.DELETE_CONFLICT.because(
          "This policy has more than one version. Before you delete a policy, you must delete the"
              + " policy's versions. The default version is deleted with the policy.");
    }
    call.draft().delete(entity);
  }

  private static void createVersion(IamCall call) {
    addVersion(call, call.getForChange(POLICY));
  }

  /** Stores the policy with the request's document as a new version. */
  static void addVersion(IamCall call, Entity entity) {
    var old = entity.policy();
    var version = new Details.PolicyVersion(old.lastVersion() + 1, document(call), call.now());
    var versions = new ArrayList<>(old.versions());
    versions.add(version);
    int current =
        call.form().isTrue(SET_AS_DEFAULT.name()) ? version.number() : old.defaultVersion();
    var policy = new Details.ManagedPolicy(old.description(), versions, current, version.number());
    call.draft().put(entity.with(policy));
    call.out().element("PolicyVersion", () -> write(call.out(), policy, version));
  }

  private static void getVersion(IamCall call) {
    var entity = call.get(POLICY);
    var version = version(entity, call.form().text(VERSION_ID.name()));
    var out = call.out();
    out.element(
        "PolicyVersion",
        () -> write(out, entity.policy(), version).document("Document", version.document().text()));
  }

  /** Lists the newest version first. */
  private static void listVersions(IamCall call) {
    var policy = call.get(POLICY).policy();
    ListPage.of(
            call.form(),
            policy.versions(),
            each -> String.valueOf(Integer.MAX_VALUE - each.number()))
        .write(call.out(), "Versions", (out, version) -> write(out, policy, version));
  }

  private static void setDefault(IamCall call) {
    var entity = call.getForChange(POLICY);
    var version = version(entity, call.form().text(VERSION_ID.name()));
    call.draft().put(changed(entity, entity.policy().versions(), version.number()));
  }

  private static void deleteVersion(IamCall call) {
    call.draft().put(without(call.getForChange(POLICY), call.form().text(VERSION_ID.name())));
  }

  /** Returns the policy without one of its versions. */
  static Entity without(Entity entity, String versionId) {
    var version = version(entity, versionId);
    if (version.number() == entity.policy().defaultVersion()) {
      throw IamError.DELETE_CONFLICT.because("Cannot delete the default version of a policy.");
    }
    var versions = new ArrayList<>(entity.policy().versions());
    versions.remove(version);
    return changed(entity, versions, entity.policy().defaultVersion());
  }

  private static Entity changed(
      Entity entity, List<Details.PolicyVersion> versions, int defaultVersion) {
    var old = entity.policy();
    return entity.with(
        new Details.ManagedPolicy(old.description(), versions, defaultVersion, old.lastVersion()));
  }

  private static PolicyDocument document(IamCall call) {
    return PolicyDocument.checked(call.form().text(POLICY_DOCUMENT.name()), PolicyKind.IDENTITY);
  }

  private static Details.PolicyVersion version(Entity entity, String id) {
    for (var version : entity.policy().versions()) {
      if (version.id().equals(id)) {
        return version;
      }
    }
    throw IamError.NO_SUCH_ENTITY.because(
        "Policy %s version %s does not exist.".formatted(entity.arn(), id));
  }

  private static Xml write(Xml out, Details.ManagedPolicy policy, Details.PolicyVersion version) {
    return out.value("VersionId", version.id())
        .value("IsDefaultVersion", version.number() == policy.defaultVersion())
        .value("CreateDate", version.created());
  }
}
