package dev.stator.api.aging;

import java.util.List;
import java.util.regex.Pattern;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.auth.credentials.AwsSessionCredentials;

/** The IAM part of a {@link ScriptedDay}: a user, group, policy and role, all with one name. */
record DailyIdentities(AgingClient administrator, String name) {
  private static final String ACCOUNT = "arn:aws:iam::000000000000:";

  private String user() {
    return "UserName=" + name;
  }

  private String group() {
    return "GroupName=" + name;
  }

  private String role() {
    return "RoleName=" + name;
  }

  private String policy() {
    return "PolicyArn=" + ACCOUNT + "policy/" + name;
  }

  /** Reads the table with the user's access key, and with a session of the role. */
  void createAndUse(String table) {
    administrator.query("iam:CreateUser", user());
    administrator.query("iam:CreateGroup", group());
    administrator.query("iam:AddUserToGroup", user(), group());
    administrator.query(
        "iam:CreatePolicy",
        "PolicyName=" + name,
        allow(
            "PolicyDocument",
            "`Action`:`dynamodb:Scan`,`Resource`:`arn:aws:dynamodb:*:*:table/" + table + "`"));
    administrator.query("iam:AttachGroupPolicy", group(), policy());
    administrator.query(
        "iam:CreateRole",
        role(),
        allow(
            "AssumeRolePolicyDocument",
            "`Action`:`sts:AssumeRole`,`Principal`:{`AWS`:`" + ACCOUNT + "user/" + name + "`}"));
    administrator.query("iam:AttachRolePolicy", role(), policy());

    String key = administrator.query("iam:CreateAccessKey", user());
    var asUser =
        administrator.with(
            AwsBasicCredentials.create(field(key, "AccessKeyId"), field(key, "SecretAccessKey")));
    asUser.call("Scan", "{`TableName`:`%s`}", table);
    String session =
        asUser.query(
            "sts:AssumeRole", "RoleArn=" + ACCOUNT + "role/" + name, "RoleSessionName=" + name);
    administrator
        .with(
            AwsSessionCredentials.create(
                field(session, "AccessKeyId"),
                field(session, "SecretAccessKey"),
                field(session, "SessionToken")))
        .call("Scan", "{`TableName`:`%s`}", table);
  }

  void delete() {
    for (String id : fields(administrator.query("iam:ListAccessKeys", user()), "AccessKeyId")) {
      administrator.query("iam:DeleteAccessKey", user(), "AccessKeyId=" + id);
    }
    administrator.query("iam:DetachRolePolicy", role(), policy());
    administrator.query("iam:DeleteRole", role());
    administrator.query("iam:DetachGroupPolicy", group(), policy());
    administrator.query("iam:DeletePolicy", policy());
    administrator.query("iam:RemoveUserFromGroup", user(), group());
    administrator.query("iam:DeleteGroup", group());
    administrator.query("iam:DeleteUser", user());
  }

  private static String allow(String parameter, String members) {
    return parameter + "={`Version`:`2012-10-17`,`Statement`:{`Effect`:`Allow`," + members + "}}";
  }

  private static String field(String xml, String element) {
    return fields(xml, element).getFirst();
  }

  private static List<String> fields(String xml, String element) {
    var matcher = Pattern.compile("<" + element + ">([^<]*)<").matcher(xml);
    return matcher.results().map(result -> result.group(1)).toList();
  }
}
