"""Records and checks the users, groups, roles and policies of a secure cluster."""

import copy
import json
import re
from urllib.parse import urlencode

from .api import Api
from .assertions import Json, expect, expect_equal
from .database import Database

PROVIDER = "arn:aws:iam::000000000000:oidc-provider/"
ISSUER = "login.example.com"


def iam(api: Api, action: str, **members: str) -> dict[str, str]:
    """Returns the text of each XML element of the response."""
    body = urlencode({"Action": action, "Version": "2010-05-08", **members})
    response = api.send("POST", "/", {"Content-Type": "application/x-www-form-urlencoded"}, body, "iam")
    expect(response.status == 200, f"{action}: {response}")
    return {name: text for name, text in re.findall(r"<(\w+)>([^<]+)</", response.body) if name != "RequestId"}


def allow(action: str, **members: object) -> str:
    return json.dumps({"Version": "2012-10-17", "Statement": [{"Effect": "Allow", "Action": action, **members}]})


def trust(effect: str, principal: str, **claims: str) -> Json:
    issuer = principal.removeprefix(PROVIDER)
    return {
        "Effect": effect,
        "Action": "sts:AssumeRoleWithWebIdentity",
        "Principal": {"Federated": principal},
        "Condition": {"StringEquals": {f"{issuer}:{claim}": value for claim, value in claims.items()}},
    }


def web_identity_roles() -> dict[str, list[Json]]:
    return {
        "pod": [trust("Allow", PROVIDER + ISSUER, sub="web")],
        "all-but-one": [trust("Allow", PROVIDER + ISSUER, aud="stator"), trust("Deny", PROVIDER + ISSUER, sub="web")],
    }


def write(api: Api) -> Json:
    user = iam(api, "CreateUser", UserName="app")["Arn"]
    inline, managed = allow("dynamodb:DescribeTable", Resource="*"), allow("dynamodb:Scan", Resource="*")
    iam(api, "PutUserPolicy", UserName="app", PolicyName="describe", PolicyDocument=inline)
    policy = iam(api, "CreatePolicy", PolicyName="scan", PolicyDocument=managed)["Arn"]
    iam(api, "CreateGroup", GroupName="readers")
    iam(api, "AttachGroupPolicy", GroupName="readers", PolicyArn=policy)
    iam(api, "AddUserToGroup", GroupName="readers", UserName="app")
    iam(api, "CreateRole", RoleName="audit", AssumeRolePolicyDocument=allow("sts:AssumeRole", Principal={"AWS": user}))
    for name, statements in web_identity_roles().items():
        document = json.dumps({"Version": "2012-10-17", "Statement": statements})
        iam(api, "CreateRole", RoleName=name, AssumeRolePolicyDocument=document)
    return {
        "key": iam(api, "CreateAccessKey", UserName="app"),
        "role": iam(api, "GetRole", RoleName="audit"),
        "webIdentityRoles": {name: iam(api, "GetRole", RoleName=name) for name in web_identity_roles()},
    }


def check_unsafe_policies(database: Database, recorded: Json) -> None:
    """Only version 4 accepted these policies."""
    report = json.loads(database.stator.run(f"doctor --json {database.endpoint_flag}").stdout)
    findings = [each for each in report["findings"] if each["check"] == "POLICIES"]
    named = {subject for finding in findings for subject in finding["subjects"]}
    expect_equal("unsafe policies", recorded["unsafePolicies"], sorted(named))


def check(api: Api, recorded: Json) -> None:
    """The user's key must work, with the permissions of its own policy and its group's, and no others."""
    expect_equal("role", recorded["role"], iam(api, "GetRole", RoleName="audit"), allow_new_fields=True)
    for name, role in recorded.get("webIdentityRoles", {}).items():
        expect_equal(f"role {name}", role, iam(api, "GetRole", RoleName=name), allow_new_fields=True)
    signer = copy.copy(api.admin)
    assert signer
    signer.key_id, signer.secret = recorded["key"]["AccessKeyId"], recorded["key"]["SecretAccessKey"]
    user = Api(api.port, api.clock, signer)
    expect_equal("table name", "Blobs", user.describe("Blobs")["TableName"])
    expect_equal("Blobs", api.scan("Blobs", ConsistentRead=True), user.scan("Blobs", ConsistentRead=True))
    expect("AccessDeniedException" in user.attempt("ListTables").body, "The user may list tables")
