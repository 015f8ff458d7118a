"""Sends 100 votes a second for ten minutes. The song "hit" gets 60 of them."""

import argparse
import contextlib
import random
import time

import boto3  # type: ignore
from botocore.config import Config  # type: ignore

VOTES_PER_SECOND = 100
HIT_SHARE = 0.6
REPORT_SECONDS = 5
RUN_SECONDS = 600


def choose_key(shards: int) -> str:
    if random.random() >= HIT_SHARE:
        return f"song-{random.randrange(1000)}"
    shard = random.randrange(shards)
    return f"hit#{shard}" if shard else "hit"


class Votes:
    """The Votes table. The client does not retry, so every throttled request is visible."""

    def __init__(self, endpoint: str) -> None:
        self.client = boto3.client(
            "dynamodb",
            endpoint_url=endpoint,
            region_name="us-east-1",
            aws_access_key_id="test",
            aws_secret_access_key="test",
            config=Config(retries={"total_max_attempts": 1}),
        )

    def create_if_absent(self) -> None:
        with contextlib.suppress(self.client.exceptions.ResourceInUseException):
            self.client.create_table(
                TableName="Votes",
                KeySchema=[{"AttributeName": "Song", "KeyType": "HASH"}],
                AttributeDefinitions=[{"AttributeName": "Song", "AttributeType": "S"}],
                BillingMode="PAY_PER_REQUEST",
            )
        self.client.get_waiter("table_exists").wait(TableName="Votes", WaiterConfig={"Delay": 1})

    def add(self, key: str) -> bool:
        """Adds one vote to an item. Returns False if the request was throttled."""
        try:
            self.client.update_item(
                TableName="Votes",
                Key={"Song": {"S": key}},
                UpdateExpression="ADD Votes :one",
                ExpressionAttributeValues={":one": {"N": "1"}},
            )
        except self.client.exceptions.ClientError as error:
            if error.response["Error"]["Code"] != "ThrottlingException":
                raise
            return False
        return True


def send_and_report(votes: Votes, shards: int) -> None:
    count = VOTES_PER_SECOND * REPORT_SECONDS
    accepted = 0
    start = time.monotonic()
    for sent in range(1, count + 1):
        accepted += votes.add(choose_key(shards))
        time.sleep(max(0, start + sent / VOTES_PER_SECOND - time.monotonic()))
    seconds = time.monotonic() - start
    throttled = count - accepted
    print(f"accepted {accepted / seconds:.0f}/s, throttled {throttled / seconds:.0f}/s", flush=True)


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("endpoint", help="the server's URL, such as http://127.0.0.1:8000")
    parser.add_argument("--shards", type=int, default=1, help='items for the votes of "hit"')
    arguments = parser.parse_args()
    if arguments.shards < 1:
        parser.error("--shards must be at least 1")
    votes = Votes(arguments.endpoint)
    votes.create_if_absent()
    for _ in range(RUN_SECONDS // REPORT_SECONDS):
        send_and_report(votes, arguments.shards)


if __name__ == "__main__":
    with contextlib.suppress(KeyboardInterrupt):
        main()
