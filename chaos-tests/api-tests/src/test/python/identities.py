"""Scenarios for IdentitiesTest, with boto3: identities.py SCENARIO STATE_FILE ROUTER_URL ROUTER_URL

The administrator's credentials and the CA come from the environment. STATE_FILE carries credentials from one
scenario to the next, and lists every secret that a response contained.
"""

import json
import re
import statistics
import sys
import time
from collections.abc import Callable
from functools import partial
from pathlib import Path
from typing import Any

import boto3  # type: ignore
from botocore.config import Config  # type: ignore
from botocore.exceptions import BotoCoreError, ClientError  # type: ignore

Json = dict[str, Any]

ARN = "arn:aws:iam::000000000000:"
READ_ONLY = "arn:aws:iam::aws:policy/AmazonDynamoDBReadOnlyAccess"
MANUAL = Path(__file__).resolve().parents[5] / "docs/reference/iam-operations.md"
TIMEOUT_SECONDS = 100


def expect(actual: object, expected: object) -> None:
    if actual != expected:
        raise AssertionError(f"expected {expected!r}, but got {actual!r}")


def outcome(call: Callable[..., object], **parameters: object) -> str:
    """Returns "OK" or the error code."""
    try:
        call(**parameters)
    except ClientError as error:
        return str(error.response["Error"]["Code"])
    except BotoCoreError as error:
        return type(error).__name__
    return "OK"


def await_outcome(call: Callable[..., object], expected: str) -> None:
    deadline = time.monotonic() + TIMEOUT_SECONDS
    while (actual := outcome(call)) != expected and time.monotonic() < deadline:
        time.sleep(0.005)
    expect(actual, expected)


def policy(**statement: object) -> Json:
    return {"Version": "2012-10-17", "Statement": [{"Effect": "Allow", **statement}]}


def trust(principal: str) -> str:
    return json.dumps(policy(Action="sts:AssumeRole", Principal={"AWS": principal}))


class Cluster:
    """Creates clients, and checks that each secret appears in only one response."""

    def __init__(self, state: Json, endpoints: list[str]) -> None:
        self.state = state
        self.endpoints = endpoints
        self.called: set[str] = set()
        self.iam = self.client("iam")

    def client(self, service: str, credentials: Json | None = None, router: int = 0) -> Any:
        given = credentials or {}
        client = boto3.client(
            service,
            endpoint_url=self.endpoints[router],
            aws_access_key_id=given.get("AccessKeyId"),
            aws_secret_access_key=given.get("SecretAccessKey"),
            aws_session_token=given.get("SessionToken"),
            config=Config(retries={"max_attempts": 0}),
        )
        client.meta.events.register("after-call", self.inspect)
        return client

    def inspect(self, http_response: Any, model: Any, **_: object) -> None:
        self.called.add(model.name)
        text = http_response.text
        expect([secret for secret in self.state["secrets"] if secret in text], [])
        self.state["secrets"] += re.findall(r"<(?:SecretAccessKey|SessionToken)>([^<]+)", text)

    def assume(self, role: str, caller: Json | None = None, **parameters: object) -> Json:
        sts = self.client("sts", caller)
        return dict(sts.assume_role(RoleArn=f"{ARN}role/{role}", RoleSessionName="test", **parameters)["Credentials"])

    def pages(self, operation: str, member: str, **parameters: object) -> list[Any]:
        pages = self.iam.get_paginator(operation).paginate(PaginationConfig={"PageSize": 1}, **parameters)
        return [item for page in pages for item in page[member]]


def create_entities(cluster: Cluster) -> None:
    iam = cluster.iam
    iam.create_user(UserName="old", Tags=[{"Key": "team", "Value": "a b"}])
    iam.update_user(UserName="old", NewUserName="x", NewPath="/staff/")
    user = iam.get_user(UserName="x")["User"]
    expect((user["Arn"], user["Tags"]), (f"{ARN}user/staff/x", [{"Key": "team", "Value": "a b"}]))
    expect([each["UserName"] for each in cluster.pages("list_users", "Users")], ["admin", "x"])
    expect(outcome(iam.create_user, UserName="X"), "EntityAlreadyExists")
    expect(outcome(iam.create_user, UserName="y", PermissionsBoundary=READ_ONLY), "ValidationError")

    iam.create_group(GroupName="old")
    iam.update_group(GroupName="old", NewGroupName="x")
    iam.add_user_to_group(GroupName="x", UserName="x")
    expect(iam.get_group(GroupName="x")["Users"][0]["UserId"], user["UserId"])
    expect(iam.list_groups_for_user(UserName="x")["Groups"], iam.list_groups()["Groups"])

    iam.create_role(RoleName="x", AssumeRolePolicyDocument=trust(f"{ARN}root"))
    iam.update_assume_role_policy(RoleName="x", PolicyDocument=trust(user["Arn"]))
    iam.update_role(RoleName="x", MaxSessionDuration=7200)
    iam.update_role_description(RoleName="x", Description="<é>")
    role = iam.get_role(RoleName="x")["Role"]
    expect((role["Description"], role["MaxSessionDuration"]), ("<é>", 7200))
    expect(role["AssumeRolePolicyDocument"], json.loads(trust(user["Arn"])))
    expect(iam.list_roles()["Roles"], [role])


def policies_and_tags(cluster: Cluster) -> None:
    iam = cluster.iam
    document = policy(Action="dynamodb:GetItem", Resource="*", Condition={"StringLike": {"aws:UserAgent": "a +%*"}})
    text = json.dumps(document, indent=2)
    arn = iam.create_policy(PolicyName="x", Path="/p/", PolicyDocument=text)["Policy"]["Arn"]
    iam.create_policy_version(PolicyArn=arn, PolicyDocument=text, SetAsDefault=True)
    expect(iam.get_policy_version(PolicyArn=arn, VersionId="v2")["PolicyVersion"]["Document"], document)
    iam.set_default_policy_version(PolicyArn=arn, VersionId="v1")
    versions = cluster.pages("list_policy_versions", "Versions", PolicyArn=arn)
    expect([each["IsDefaultVersion"] for each in versions], [False, True])
    iam.delete_policy_version(PolicyArn=arn, VersionId="v2")
    expect([each["Arn"] for each in iam.list_policies(Scope="Local")["Policies"]], [arn])

    for kind in ("user", "group", "role"):
        name = {f"{kind.title()}Name": "x"}
        getattr(iam, f"put_{kind}_policy")(PolicyName="p", PolicyDocument=text, **name)
        expect(getattr(iam, f"get_{kind}_policy")(PolicyName="p", **name)["PolicyDocument"], document)
        expect(cluster.pages(f"list_{kind}_policies", "PolicyNames", **name), ["p"])
        getattr(iam, f"attach_{kind}_policy")(PolicyArn=arn, **name)
        expect(cluster.pages(f"list_attached_{kind}_policies", "AttachedPolicies", **name)[0]["PolicyArn"], arn)
        expect(len(iam.list_entities_for_policy(PolicyArn=arn)[f"Policy{kind.title()}s"]), 1)
        expect(iam.get_policy(PolicyArn=arn)["Policy"]["AttachmentCount"], 1)
        expect(outcome(iam.delete_policy, PolicyArn=arn), "DeleteConflict")
        getattr(iam, f"detach_{kind}_policy")(PolicyArn=arn, **name)
        getattr(iam, f"delete_{kind}_policy")(PolicyName="p", **name)

    for kind, name in (("user", {"UserName": "x"}), ("role", {"RoleName": "x"}), ("policy", {"PolicyArn": arn})):
        getattr(iam, f"tag_{kind}")(Tags=[{"Key": "ü", "Value": ""}, {"Key": "Team", "Value": "b"}], **name)
        getattr(iam, f"untag_{kind}")(TagKeys=["team"], **name)
        expect(getattr(iam, f"list_{kind}_tags")(**name)["Tags"], [{"Key": "ü", "Value": ""}])
    iam.delete_policy(PolicyArn=arn)

    agent = [{"ContextKeyName": "aws:UserAgent", "ContextKeyValues": ["a +%"], "ContextKeyType": "string"}]
    actions = ["dynamodb:GetItem", "dynamodb:PutItem"]
    results = cluster.pages(
        "simulate_custom_policy", "EvaluationResults", PolicyInputList=[text], ActionNames=actions, ContextEntries=agent
    )
    expect([each["EvalDecision"] for each in results], ["allowed", "implicitDeny"])
    iam.attach_role_policy(RoleName="x", PolicyArn=READ_ONLY)
    results = iam.simulate_principal_policy(PolicySourceArn=f"{ARN}role/x", ActionNames=actions)["EvaluationResults"]
    expect([each["MatchedStatements"] for each in results], [[{"SourcePolicyId": READ_ONLY}], []])


def use_and_delete_entities(cluster: Cluster) -> None:
    iam = cluster.iam
    key = iam.create_access_key(UserName="x")["AccessKey"]
    expect(iam.list_access_keys(UserName="x")["AccessKeyMetadata"][0]["AccessKeyId"], key["AccessKeyId"])
    expect(outcome(cluster.client("dynamodb", key).list_tables), "AccessDeniedException")
    expect(outcome(cluster.client("iam", key).list_users), "AccessDenied")
    wrong = cluster.client("sts", key | {"SecretAccessKey": "wrong"})
    expect(outcome(wrong.get_caller_identity), "SignatureDoesNotMatch")

    # The largest session policy must fit into a request header.
    largest = policy(Action="dynamodb:ListTables", Resource="*", Sid="")
    largest["Statement"][0]["Sid"] = "x" * (2048 - len(json.dumps(largest, separators=(",", ":"))))
    dynamodb = cluster.client("dynamodb", cluster.assume("x", key, Policy=json.dumps(largest)))
    expect(outcome(dynamodb.list_tables), "OK")
    expect(outcome(dynamodb.describe_limits), "AccessDeniedException")

    expect(iam.list_instance_profiles_for_role(RoleName="x")["InstanceProfiles"], [])
    expect(iam.list_mfa_devices(UserName="x")["MFADevices"], [])
    expect(iam.list_virtual_mfa_devices()["VirtualMFADevices"], [])
    expect(iam.list_ssh_public_keys(UserName="x")["SSHPublicKeys"], [])
    expect(iam.list_signing_certificates(UserName="x")["Certificates"], [])
    expect(iam.list_service_specific_credentials(UserName="x")["ServiceSpecificCredentials"], [])
    expect(outcome(iam.get_login_profile, UserName="x"), "NoSuchEntity")
    expect(outcome(iam.delete_login_profile, UserName="x"), "NoSuchEntity")

    iam.detach_role_policy(RoleName="x", PolicyArn=READ_ONLY)
    iam.delete_role(RoleName="x")
    expect(outcome(dynamodb.list_tables), "UnrecognizedClientException")
    iam.remove_user_from_group(GroupName="x", UserName="x")
    iam.delete_group(GroupName="x")
    iam.delete_access_key(UserName="x", AccessKeyId=key["AccessKeyId"])
    iam.delete_user(UserName="x")


def revoke_on_another_router(cluster: Cluster) -> None:
    """Prints the time from sending UpdateAccessKey to one router until the other one rejects the key."""
    cluster.iam.create_user(UserName="revoked")
    key = cluster.state["revoked"] = cluster.iam.create_access_key(UserName="revoked")["AccessKey"]
    update = partial(cluster.iam.update_access_key, UserName="revoked", AccessKeyId=key["AccessKeyId"])
    probe = cluster.client("sts", key, router=1).get_caller_identity
    millis = []
    for _ in range(20):
        update(Status="Active")
        await_outcome(probe, "OK")
        start = time.monotonic()
        update(Status="Inactive")
        await_outcome(probe, "InvalidClientTokenId")
        millis.append(1000 * (time.monotonic() - start))
    print(f"Revocation on another router: median {statistics.median(millis):.0f} ms, maximum {max(millis):.0f} ms")


def manage(cluster: Cluster) -> None:
    create_entities(cluster)
    policies_and_tags(cluster)
    use_and_delete_entities(cluster)
    revoke_on_another_router(cluster)
    section = MANUAL.read_text().split("\n## Supported operations\n")[1].split("\n#")[0]
    needs_a_provider = {"AssumeRoleWithWebIdentity"}  # See AssumeRoleWithWebIdentityTest.
    expect(set(re.findall(r"`([A-Z]\w+)`", section)) - cluster.called, needs_a_provider)

    cluster.iam.create_role(RoleName="reader", AssumeRolePolicyDocument=trust(f"{ARN}root"))
    cluster.iam.attach_role_policy(RoleName="reader", PolicyArn=READ_ONLY)
    cluster.state["session"] = cluster.assume("reader")
    cluster.iam.detach_user_policy(UserName="admin", PolicyArn="arn:aws:iam::aws:policy/AdministratorAccess")
    expect(outcome(cluster.iam.list_users), "AccessDenied")


def await_access(cluster: Cluster) -> None:
    for router in (0, 1):
        await_outcome(cluster.client("iam", router=router).list_users, "OK")


def after_reset(cluster: Cluster) -> None:
    await_access(cluster)
    # The reset has ended the earlier session.
    for router in (0, 1):
        await_outcome(cluster.client("dynamodb", cluster.state["session"], router).list_tables, "UnrecognizedClientException")
    cluster.state["session"] = cluster.assume("reader")


def without_control_plane(cluster: Cluster) -> None:
    await_access(cluster)
    sessions = [cluster.state["session"], cluster.assume("reader")]
    for router in (0, 1):
        for credentials in (None, *sessions):
            expect(outcome(cluster.client("dynamodb", credentials, router).list_tables), "OK")
        expect(outcome(cluster.client("iam", sessions[0], router).list_users), "AccessDenied")
        revoked = cluster.client("dynamodb", cluster.state["revoked"], router)
        expect(outcome(revoked.list_tables), "UnrecognizedClientException")


def main() -> None:
    scenario, state_path, *endpoints = sys.argv[1:]
    file = Path(state_path)
    state = json.loads(file.read_text()) if file.exists() else {"secrets": []}
    scenarios = {"manage": manage, "after-reset": after_reset, "without-control-plane": without_control_plane}
    scenarios[scenario](Cluster(state, endpoints))
    file.write_text(json.dumps(state, default=str))


if __name__ == "__main__":
    main()
