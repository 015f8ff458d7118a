"""Fails unless the account was charged once for each order."""

import os
import sys

import boto3  # type: ignore

dynamodb = boto3.client("dynamodb", endpoint_url=os.environ["DYNAMODB_ENDPOINT"])

account = dynamodb.get_item(TableName="Accounts", Key={"id": {"S": "ada"}}, ConsistentRead=True)
charged = int(account["Item"]["charged"]["N"])
print(f"Charged {charged}, expected 500.")
sys.exit(0 if charged == 500 else 1)
