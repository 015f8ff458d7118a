package dev.stator.router.security.identity.entity;

/** The errors of the IAM and STS APIs. */
public enum IamError {
  ACCESS_DENIED("AccessDenied", 403),
  CONCURRENT_MODIFICATION("ConcurrentModification", 409),
  DELETE_CONFLICT("DeleteConflict", 409),
  ENTITY_ALREADY_EXISTS("EntityAlreadyExists", 409),
  EXPIRED_IDENTITY_TOKEN("ExpiredTokenException", 400),
  EXPIRED_TOKEN("ExpiredToken", 403),
  IDP_COMMUNICATION_ERROR("IDPCommunicationError", 400),
  INCOMPLETE_SIGNATURE("IncompleteSignature", 400),
  INVALID_ACTION("InvalidAction", 400),
  INVALID_CLIENT_TOKEN_ID("InvalidClientTokenId", 403),
  INVALID_IDENTITY_TOKEN("InvalidIdentityToken", 400),
  INVALID_INPUT("InvalidInput", 400),
  LIMIT_EXCEEDED("LimitExceeded", 409),
  MALFORMED_POLICY_DOCUMENT("MalformedPolicyDocument", 400),
  MALFORMED_QUERY_STRING("MalformedQueryString", 400),
  MISSING_AUTHENTICATION_TOKEN("MissingAuthenticationToken", 403),
  NO_SUCH_ENTITY("NoSuchEntity", 404),
  PACKED_POLICY_TOO_LARGE("PackedPolicyTooLarge", 400),
  SERVICE_FAILURE("ServiceFailure", 500),
  SERVICE_UNAVAILABLE("ServiceUnavailable", 503),
  SIGNATURE_DOES_NOT_MATCH("SignatureDoesNotMatch", 403),
  THROTTLING("Throttling", 400),
  VALIDATION("ValidationError", 400);

  private final String wireName;
  private final int httpStatus;

  IamError(String wireName, int httpStatus) {
    this.wireName = wireName;
    this.httpStatus = httpStatus;
  }

  public String wireName() {
    return wireName;
  }

  public int httpStatus() {
    return httpStatus;
  }

  public IamException because(String message) {
    return new IamException(this, message);
  }
}
