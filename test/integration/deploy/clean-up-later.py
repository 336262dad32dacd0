"""Back-dates an event's discard, deletes its record as TTL would, and runs history's cleanup.

The arguments are the stack outputs FunctionNames, InboxTableName and HistoryTableName, and the event's key.
"""

import json
import os
import sys

import botocore.session

names, inbox, history, key = sys.argv[1:]
worker = dict(entry.split("=") for entry in names.split(","))["work"]
session = botocore.session.get_session()
aws_lambda, dynamodb = (session.create_client(name, os.environ.get("AWS_REGION")) for name in ("lambda", "dynamodb"))

dynamodb.update_item(
    TableName=inbox,
    Key={"id": {"S": key}},
    UpdateExpression="SET operatorPark.#at = :at",
    ExpressionAttributeNames={"#at": "at"},
    ExpressionAttributeValues={":at": {"S": "2020-01-01T00:00:00.000Z"}},
)
dynamodb.delete_item(TableName=history, Key={"id": {"S": key}})

# An instance reviews discards only every six hours, and a changed variable starts a new one.
variables = aws_lambda.get_function_configuration(FunctionName=worker)["Environment"]["Variables"]
aws_lambda.update_function_configuration(FunctionName=worker, Environment={"Variables": {**variables, "RESTART": "1"}})
aws_lambda.get_waiter("function_updated_v2").wait(FunctionName=worker)
response = aws_lambda.invoke(FunctionName=worker, Payload=json.dumps({"oncehook": "history-cleanup"}))
if "FunctionError" in response:
    sys.exit(response["Payload"].read().decode())
