"""Charges 10 for each of 50 orders. If a response is lost, the SDK's retry charges again."""

import os

import boto3  # type: ignore

dynamodb = boto3.client("dynamodb", endpoint_url=os.environ["DYNAMODB_ENDPOINT"])

for _ in range(50):
    dynamodb.update_item(
        TableName="Accounts",
        Key={"id": {"S": "ada"}},
        UpdateExpression="ADD charged :price",
        ExpressionAttributeValues={":price": {"N": "10"}},
    )
