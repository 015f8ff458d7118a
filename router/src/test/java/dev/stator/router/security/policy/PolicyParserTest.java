package dev.stator.router.security.policy;

import static dev.stator.router.security.policy.Policies.document;
import static dev.stator.router.security.policy.Policies.json;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.stator.router.security.policy.condition.ConditionKey;
import dev.stator.testing.Checkout;
import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PolicyParserTest {
  private static final String ALLOW = "'Effect':'Allow','Action':'*','Resource':'*'";

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '~',
      textBlock =
          """
          ~~                                                | The policy is empty
          []                                                | must be a JSON object
          {}                                                | at least one Statement
          {'Statement':[]} x                                | not valid JSON at line 1
          {'Statement':[]} {}                               | Unexpected text after the policy
          {'Statement':[                                    | it ends too early
          {'Statement':[],'Statement':[]}                   | Duplicate key "Statement"
          {'Statement':null}                                | cannot contain null
          {'Statement':[[[[[[[]]]]]]]}                      | nested too deeply
          {'Version':'2024-01-01'}                          | Version "2024-01-01"
          {'statement':[]}                                  | element "statement"
          {'\\u001b[2J':1}                                  | element "\\u001b[2J"
          """)
  void rejectsDocuments(String text, String message) {
    assertRejected(json(text), PolicyKind.IDENTITY, message);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '~',
      textBlock =
          """
          IDENTITY | 'Action':'*','Resource':'*'                               | Missing required field Effect
          IDENTITY | 'Effect':'deny','Action':'*','Resource':'*'               | not "deny"
          IDENTITY | 'Effect':'Deny','Action':'*'                              | Missing required field Resource
          IDENTITY | 'Effect':'Deny','NotAction':[],'Resource':'*'             | NotAction must not be empty
          IDENTITY | 'Effect':'Deny','Action':'GetItem','Resource':'*'         | action "GetItem"
          IDENTITY | 'Effect':'Deny','Action':'dynamodb:Scan ','Resource':'*'  | action "dynamodb:Scan "
          IDENTITY | 'Effect':'Deny','Action':'*','Resource':'Orders'          | resource "Orders"
          IDENTITY | 'Effect':'Deny','Action':'*','Resource':'arn:*:*:*:*:${x}' | policy variable "x"
          IDENTITY | ALLOW,'NotAction':'*'                                     | either Action or NotAction
          IDENTITY | ALLOW,'Conditions':{}                                     | element "Conditions"
          IDENTITY | ALLOW,'Principal':'*'                                     | Principal is not allowed
          IDENTITY | ALLOW,'Sid':'a b'                                         | only letters and digits
          IDENTITY | ALLOW,'Sid':'a'},{ALLOW,'Sid':'a'                         | Statement 2: Sid "a" is used twice
          RESOURCE | ALLOW                                                     | Missing required field Principal
          RESOURCE | ALLOW,'NotPrincipal':{'AWS':'111122223333'}               | NotPrincipal is allowed only
          RESOURCE | ALLOW,'Principal':{'AWS':'arn:aws:iam::111122223333:user/*'} | Invalid principal
          RESOURCE | ALLOW,'Principal':{'AWS':'arn:aws:iam::111122223333:group/g'} | Invalid principal
          RESOURCE | ALLOW,'Principal':{'User':'ann'}                          | principal type "User"
          TRUST    | ALLOW,'Principal':'*'                                     | Resource is not allowed
          TRUST    | 'Effect':'Allow','Principal':'*','Action':'dynamodb:Scan' | only sts actions
          TRUST    | 'Effect':'Deny','NotPrincipal':'*','Action':'sts:*'       | NotPrincipal is allowed only
          """)
  void rejectsStatements(PolicyKind kind, String members, String message) {
    assertRejected(document("{" + members.replace("ALLOW", ALLOW) + "}"), kind, message);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '~',
      textBlock =
          """
          'StringMatches':{'aws:username':'a'}                      | operator "StringMatches"
          'NullIfExists':{'aws:username':'true'}                    | operator "NullIfExists"
          'ForAllValues:Null':{'aws:username':'true'}               | operator "ForAllValues:Null"
          'StringEquals':{'aws:SourceVpc':'vpc-1'}                  | condition key "aws:SourceVpc"
          'StringEquals':{'aws:PrincipalTag/':'a'}                  | condition key "aws:PrincipalTag/"
          'StringEquals':{'aws:username':{}}                        | must be a string
          'StringEquals':{'aws:username':'${aws:userid'}            | no closing brace
          'StringEquals':{'aws:username':'${aws:TagKeys}'}          | can have several values
          'StringEquals':{'aws:username':'${aws:userid, x}'}        | single quotes
          'NumericEquals':{'aws:EpochTime':'${aws:EpochTime}'}      | is not a number
          'DateEquals':{'aws:CurrentTime':'01/02/2030'}             | "01/02/2030" is not a time
          'Bool':{'aws:SecureTransport':'yes'}                      | "yes" is not true or false
          'BinaryEquals':{'aws:username':'!'}                       | is not base64
          'IpAddress':{'aws:SourceIp':'10.1'}                       | "10.1" is not an IP address
          'IpAddress':{'aws:SourceIp':'10.0.0.0/33'}                | is not an IP address
          'IpAddress':{'aws:SourceIp':'010.0.0.1'}                  | is not an IP address
          'IpAddress':{'aws:SourceIp':'localhost'}                  | is not an IP address
          'ArnLike':{'aws:PrincipalArn':'ann'}                      | "ann" is not an ARN
          """)
  void rejectsConditions(String condition, String message) {
    assertRejected(
        document("{" + ALLOW + ",'Condition':{" + condition + "}}"), PolicyKind.IDENTITY, message);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '~',
      textBlock =
          """
          IDENTITY | 'Action':['s3:*','kms:Decrypt'],'Resource':'arn:aws:s3:::b/${s3:prefix}'
          IDENTITY | 'Action':'iam:PassRole','Resource':'*'
          IDENTITY | 'Action':'*','Resource':'arn:aws:s3:::bucket'
          RESOURCE | 'Action':'*','Resource':'*','Principal':{'Service':'redshift.amazonaws.com'}
          """)
  void statementsForOtherServicesMayUseAnyKeyAndNeverApply(PolicyKind kind, String members) {
    var policy =
        Policies.policy(
            kind,
            "{'Effect':'Allow',"
                + members
                + ",'Condition':{'StringLike':{'aws:SourceArn':'${x:y}'}}}");
    var explanation =
        PolicyEvaluator.explain(
            Policies.get(Map.of()), new PolicySet(List.of(policy), List.of(), null));
    assertFalse(explanation.decision().allowed());
    assertEquals(
        "the statement concerns only other AWS services",
        explanation.statements().getFirst().reason());
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '~',
      textBlock =
          """
          'Action':['s3:*','DynamoDB:Scan'],'Resource':'*'
          'NotAction':'s3:*','Resource':'*'
          'Action':'*','NotResource':'arn:aws:s3:::bucket'
          'Action':'*:Get*','Resource':'arn:aws:dyn*'
          """)
  void statementsThatCanApplyMustUseSupportedKeys(String members) {
    assertRejected(
        document("{'Effect':'Deny'," + members + ",'Condition':{'Null':{'s3:delimiter':true}}}"),
        PolicyKind.IDENTITY,
        "condition key \"s3:delimiter\"");
  }

  @Test
  void rejectsTextThatCouldNotBeStoredUnchanged() {
    var valid = document("{" + ALLOW + "}");
    assertRejected("\uFEFF" + valid, PolicyKind.IDENTITY, "byte order mark");
    assertRejected(valid.replace("*", "\uD800"), PolicyKind.IDENTITY, "unpaired surrogate");
    assertRejected(valid + " ".repeat(131_072), PolicyKind.IDENTITY, "longer than");
  }

  @Test
  void theManualListsEveryConditionKey() throws IOException {
    var manual = Files.readString(Checkout.ROOT.resolve("docs/reference/policy-language.md"));
    for (var key : ConditionKey.values()) {
      assertTrue(manual.contains("`" + key.keyName()), key.keyName());
    }
  }

  private static void assertRejected(String text, PolicyKind kind, String message) {
    var error = assertThrows(MalformedPolicyException.class, () -> Policy.parse(text, kind));
    assertTrue(error.getMessage().contains(message), error.getMessage());
  }
}
