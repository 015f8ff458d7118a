"""Charges 10 for each of 50 orders. The same write records the order, so a retry has no effect."""

import os

import boto3  # type: ignore

dynamodb = boto3.client("dynamodb", endpoint_url=os.environ["DYNAMODB_ENDPOINT"])

for order in map(str, range(50)):
    try:
        dynamodb.update_item(
            TableName="Accounts",
            Key={"id": {"S": "ada"}},
            UpdateExpression="ADD charged :price, paid :orders",
            ConditionExpression="NOT contains(paid, :order)",
            ExpressionAttributeValues={
                ":price": {"N": "10"},
                ":orders": {"SS": [order]},
                ":order": {"S": order},
            },
        )
    except dynamodb.exceptions.ConditionalCheckFailedException:
        print(f"Order {order} is already paid.")
