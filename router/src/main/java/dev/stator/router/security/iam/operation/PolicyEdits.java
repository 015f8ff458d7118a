package dev.stator.router.security.iam.operation;

import static dev.stator.router.security.iam.operation.Parameters.POLICY_NAME;
import static dev.stator.router.security.identity.entity.EntityKind.GROUP;
import static dev.stator.router.security.identity.entity.EntityKind.POLICY;
import static dev.stator.router.security.identity.entity.EntityKind.ROLE;
import static dev.stator.router.security.identity.entity.EntityKind.USER;

import dev.stator.router.security.iam.query.Parameter;
import dev.stator.router.security.identity.entity.EntityKind;
import dev.stator.router.security.identity.entity.IamError;
import dev.stator.router.security.identity.entity.PolicyDocument;
import java.util.ArrayList;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The console's forms of the operations that replace a policy. IAM's API has no conditional writes.
 * These forms require the document that the user has seen, and check it atomically with the write.
 */
public final class PolicyEdits {
  /** The stored text of the policy that is replaced. Empty if there must be none. */
  private static final Parameter EXPECTED =
      Parameter.text("ExpectedDocument", 0, 131_072, ".*").asRequired();

  /** A version that is deleted to make room, but only if the new one is stored. */
  private static final Parameter DELETED =
      ManagedPolicyOperations.VERSION_ID.named("DeleteVersionId");

  private PolicyEdits() {}

  /** Returns the console's form of an operation. Most operations have only one form. */
  public static Operation inConsole(Operation operation) {
    return switch (operation.name()) {
      case "PutUserPolicy" -> conditional(operation, call -> inline(call, USER));
      case "PutGroupPolicy" -> conditional(operation, call -> inline(call, GROUP));
      case "PutRolePolicy" -> conditional(operation, call -> inline(call, ROLE));
      case "UpdateAssumeRolePolicy" ->
          conditional(operation, call -> call.get(ROLE).role().trustPolicy());
      case "SetDefaultPolicyVersion" -> conditional(operation, PolicyEdits::inEffect);
      case "CreatePolicyVersion" -> conditional(makingRoom(operation), PolicyEdits::inEffect);
      default -> operation;
    };
  }

  private static Operation conditional(
      Operation operation, Function<IamCall, @Nullable PolicyDocument> replaced) {
    Consumer<IamCall> check = call -> requireSeen(call, replaced.apply(call));
    return operation
        .handledBy(operation.access(), check.andThen(operation.handler()))
        .with(EXPECTED);
  }

  private static void requireSeen(IamCall call, @Nullable PolicyDocument current) {
    var expected = call.form().text(EXPECTED.name());
    if (expected.equals(current == null ? "" : current.text())) {
      return;
    }
    throw expected.isEmpty()
        ? IamError.ENTITY_ALREADY_EXISTS.because(
            "An inline policy has this name. Enter another name.")
        : IamError.CONCURRENT_MODIFICATION.because(
            "The policy was changed or deleted after you opened it. Review the current policy, and try again.");
  }

  private static @Nullable PolicyDocument inline(IamCall call, EntityKind kind) {
    return call.get(kind).inlinePolicies().get(call.form().text(POLICY_NAME.name()));
  }

  private static PolicyDocument inEffect(IamCall call) {
    return call.get(POLICY).policy().current().document();
  }

  private static Operation makingRoom(Operation create) {
    PermissionRule access =
        (call, action) -> {
          var permissions = new ArrayList<>(create.access().permissions(call, action));
          if (call.form().find(DELETED.name()) != null) {
            permissions.addAll(create.access().permissions(call, "iam:DeletePolicyVersion"));
          }
          return permissions;
        };
    Consumer<IamCall> handler =
        call -> {
          var policy = call.getForChange(POLICY);
          var deleted = call.form().find(DELETED.name());
          ManagedPolicyOperations.addVersion(
              call, deleted == null ? policy : ManagedPolicyOperations.without(policy, deleted));
        };
    return create.handledBy(access, handler).with(DELETED);
  }
}
