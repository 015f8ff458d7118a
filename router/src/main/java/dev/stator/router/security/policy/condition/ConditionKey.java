package dev.stator.router.security.policy.condition;

import org.jspecify.annotations.Nullable;

/**
 * The condition keys that Stator supplies. A policy that uses another key is rejected, because a
 * Deny that depends on a key that is never supplied would not protect anything.
 */
public enum ConditionKey {
  CURRENT_TIME("aws:CurrentTime"),
  EPOCH_TIME("aws:EpochTime"),
  SECURE_TRANSPORT("aws:SecureTransport"),
  SOURCE_IP("aws:SourceIp"),
  USER_AGENT("aws:UserAgent"),
  REQUESTED_REGION("aws:RequestedRegion"),
  PRINCIPAL_ARN("aws:PrincipalArn"),
  PRINCIPAL_ACCOUNT("aws:PrincipalAccount"),
  PRINCIPAL_TYPE("aws:PrincipalType"),
  PRINCIPAL_IS_AWS_SERVICE("aws:PrincipalIsAWSService"),
  VIA_AWS_SERVICE("aws:ViaAWSService"),
  USER_ID("aws:userid"),
  USERNAME("aws:username"),
  TOKEN_ISSUE_TIME("aws:TokenIssueTime"),
  PRINCIPAL_TAG("aws:PrincipalTag/"),
  RESOURCE_ACCOUNT("aws:ResourceAccount"),
  RESOURCE_TAG("aws:ResourceTag/"),
  REQUEST_TAG("aws:RequestTag/"),
  TAG_KEYS("aws:TagKeys"),
  LEADING_KEYS("dynamodb:LeadingKeys"),
  FIRST_PARTITION_KEY_VALUES("dynamodb:FirstPartitionKeyValues"),
  SECOND_PARTITION_KEY_VALUES("dynamodb:SecondPartitionKeyValues"),
  THIRD_PARTITION_KEY_VALUES("dynamodb:ThirdPartitionKeyValues"),
  FOURTH_PARTITION_KEY_VALUES("dynamodb:FourthPartitionKeyValues"),
  ATTRIBUTES("dynamodb:Attributes"),
  SELECT("dynamodb:Select"),
  RETURN_VALUES("dynamodb:ReturnValues"),
  RETURN_CONSUMED_CAPACITY("dynamodb:ReturnConsumedCapacity"),
  ENCLOSING_OPERATION("dynamodb:EnclosingOperation"),
  FULL_TABLE_SCAN("dynamodb:FullTableScan"),
  SERVICE_NAMESPACE("application-autoscaling:service-namespace"),
  SCALABLE_DIMENSION("application-autoscaling:scalable-dimension"),
  S3_PREFIX("s3:prefix"),
  EXTERNAL_ID("sts:ExternalId"),
  ROLE_SESSION_NAME("sts:RoleSessionName"),
  POLICY_ARN("iam:PolicyARN"),
  /**
   * A claim, such as ISSUER:sub. The name depends on the issuer, so it is passed as the tag key.
   */
  WEB_IDENTITY_CLAIM("");

  private final String keyName;

  ConditionKey(String keyName) {
    this.keyName = keyName;
  }

  /** Returns the name in policies. The name of a tag key ends with a slash. */
  public String keyName() {
    return keyName;
  }

  /** Whether a request can have several values. Such a key cannot be a policy variable. */
  public boolean multivalued() {
    return this == TAG_KEYS
        || this == LEADING_KEYS
        || this == ATTRIBUTES
        || keyName.endsWith("PartitionKeyValues");
  }

  /** Returns the key that a name such as {@code aws:resourcetag/team} refers to, or null. */
  public static @Nullable ConditionKey find(String name) {
    for (var key : values()) {
      int length = key.keyName.length();
      boolean fits = key.keyName.endsWith("/") ? name.length() > length : name.length() == length;
      if (fits
          && key != WEB_IDENTITY_CLAIM
          && name.regionMatches(true, 0, key.keyName, 0, length)) {
        return key;
      }
    }
    return null;
  }
}
