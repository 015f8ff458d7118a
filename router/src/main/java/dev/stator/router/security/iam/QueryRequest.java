package dev.stator.router.security.iam;

import dev.stator.router.security.iam.operation.Operation;
import dev.stator.router.security.iam.operation.PolicyEdits;
import dev.stator.router.security.iam.operation.StsOperations;
import dev.stator.router.security.iam.query.Form;
import dev.stator.router.security.iam.query.QueryService;
import dev.stator.router.security.identity.entity.IamError;
import dev.stator.router.security.identity.entity.IamException;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** A decoded IAM or STS request. It is decoded before authentication, to find its service. */
public final class QueryRequest {
  public static final int BODY_BYTES_MAX = 1 << 20;

  private static final Map<String, Operation> OPERATIONS =
      Operation.all().stream().collect(Collectors.toMap(Operation::action, each -> each));

  private final Form form;
  private final @Nullable IamException malformed;
  private final QueryService service;
  private final @Nullable Operation operation;

  private QueryRequest(Form form, @Nullable IamException malformed) {
    this.form = form;
    this.malformed = malformed;
    var version = form.text("Version", "");
    this.service = version.equals(QueryService.STS.version()) ? QueryService.STS : QueryService.IAM;
    this.operation =
        version.equals(service.version())
            ? OPERATIONS.get(service.signingName() + ":" + form.text("Action", ""))
            : null;
  }

  private QueryRequest(QueryRequest request, Operation operation) {
    this.form = request.form;
    this.malformed = request.malformed;
    this.service = request.service;
    this.operation = operation;
  }

  /** Decodes the parameters of a body or query string. Errors are reported when it runs. */
  public static QueryRequest parse(byte[] body) {
    if (body.length > BODY_BYTES_MAX) {
      return new QueryRequest(
          Form.EMPTY, IamError.VALIDATION.because("The request is larger than 1 MB."));
    }
    var encoded = new String(body, StandardCharsets.UTF_8);
    try {
      return new QueryRequest(Form.parse(encoded), null);
    } catch (IamException e) {
      return new QueryRequest(Form.EMPTY, e);
    }
  }

  /** Returns this request as a call of the console, whose policy edits are conditional. */
  public QueryRequest inConsole() {
    return operation == null ? this : new QueryRequest(this, PolicyEdits.inConsole(operation));
  }

  /** Returns "iam" or "sts". */
  public String signingName() {
    return service.signingName();
  }

  /** Returns the name of a supported operation, or "Unknown". */
  public String action() {
    return operation == null ? "Unknown" : operation.name();
  }

  /** Whether a web identity token identifies the caller, instead of a signature. */
  public boolean usesWebIdentity() {
    return action().equals(StsOperations.ASSUME_ROLE_WITH_WEB_IDENTITY);
  }

  /**
   * Returns the web identity token.
   *
   * @throws IamException if a parameter of the request is missing or invalid
   */
  public String webIdentityToken() {
    form.check(action(), operation().parameters());
    return form.text(StsOperations.WEB_IDENTITY_TOKEN.name());
  }

  QueryService service() {
    return service;
  }

  Form form() {
    return form;
  }

  /** Returns the operation, or throws if the request is malformed or has an unsupported action. */
  Operation operation() {
    if (malformed != null) {
      throw malformed;
    }
    if (operation == null) {
      throw IamError.INVALID_ACTION.because(
          "Stator does not support the operation %.128s of API version %.32s. See docs/reference/iam-operations.md."
              .formatted(form.text("Action", "(none)"), form.text("Version", "(none)")));
    }
    return operation;
  }
}
