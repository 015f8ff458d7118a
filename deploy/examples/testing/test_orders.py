# mypy: allow-untyped-decorators, disable-error-code="import"
from typing import Any

import pytest
from conftest import stator


@pytest.mark.parametrize("order", ["second", "third"])
def test_starts_with_the_initial_order(dynamodb: Any, undelayed: Any, order: str) -> None:
    dynamodb.put_item(TableName="Orders", Item={"id": {"S": order}})
    assert undelayed.scan(TableName="Orders")["Count"] == 2


def test_retries_throttling(dynamodb: Any) -> None:
    stator("PutFault", Kind="throttle", Count=2)
    assert dynamodb.scan(TableName="Orders")["ResponseMetadata"]["RetryAttempts"] >= 2
