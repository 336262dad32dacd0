"""MiniStack, extended with the AWS behavior that it lacks, as the ASGI application `emulator:app`.

Each addition cites the AWS documentation. Remove an addition when MiniStack implements it.
"""

import html
import json
import re

from ministack.app import app  # noqa: F401
from ministack.core import iam_actions, iam_evaluator
from ministack.services import dynamodb, eventbridge, secretsmanager
from ministack.services.cloudformation import handlers, provisioners


def wrap(resource_type, action, wrapper):
    handler = provisioners._RESOURCE_HANDLERS[resource_type]
    handler[action] = wrapper(handler[action])


def create_secret(create):
    """A secret that is created without a value stays empty.

    https://docs.aws.amazon.com/AWSCloudFormation/latest/TemplateReference/aws-resource-secretsmanager-secret.html
    """

    def wrapped(logical_id, props, stack_name):
        arn, attributes = create(logical_id, props, stack_name)
        if "SecretString" not in props and "GenerateSecretString" not in props:
            _, secret = secretsmanager._resolve(arn)
            secret["Versions"] = {}
        return arn, attributes

    return wrapped


def create_table(create):
    """Applies the template's time to live and point-in-time recovery settings.

    https://docs.aws.amazon.com/AWSCloudFormation/latest/TemplateReference/aws-resource-dynamodb-globaltable.html
    """

    def wrapped(logical_id, props, stack_name):
        name, attributes = create(logical_id, props, stack_name)
        if "TimeToLiveSpecification" in props:
            dynamodb._ttl_settings[name] = {
                "TimeToLiveStatus": "ENABLED",
                "AttributeName": props["TimeToLiveSpecification"]["AttributeName"],
            }
        for replica in props["Replicas"]:
            dynamodb._pitr_settings[name] = (
                replica.get("PointInTimeRecoverySpecification", {}).get("PointInTimeRecoveryEnabled", False)
            )
        return name, attributes

    return wrapped


wrap("AWS::SecretsManager::Secret", "create", create_secret)
wrap("AWS::DynamoDB::GlobalTable", "create", create_table)

alarm_record = provisioners._cw_metric_alarm_record


def record_with_metric_math(name, props):
    """An alarm can watch an expression. It is created here on a metric without data, so it is never evaluated.

    https://docs.aws.amazon.com/AWSCloudFormation/latest/TemplateReference/aws-resource-cloudwatch-alarm.html
    """
    if "Metrics" not in props:
        return alarm_record(name, props)
    stats = [query["MetricStat"] for query in props["Metrics"] if "MetricStat" in query]
    unevaluated = {"Metrics": None, "Namespace": stats[0]["Metric"]["Namespace"], "MetricName": "Expression"}
    return alarm_record(name, {**props, **unevaluated})


provisioners._cw_metric_alarm_record = record_with_metric_math

extract_iam_action = iam_actions.extract_iam_action


def action_of_batch(*request):
    """Authorizes an SQS batch action with the permission of the corresponding single action.

    https://docs.aws.amazon.com/service-authorization/latest/reference/list_amazonsqs.html
    """
    action = extract_iam_action(*request)
    return action.removesuffix("Batch") if action and action.startswith("sqs:") else action


iam_actions.extract_iam_action = action_of_batch

dynamodb_context = iam_actions.dynamodb_service_context


def attributes_of_update(request):
    """Lists the names in an update, except those that `SET` only reads. Published measurements show that IAM omits them.

    https://github.com/ExtendDB/extenddb/blob/5ab9c262cc428753737e1668c36dacb8b7de71a4/crates/server/src/request_attributes.rs
    """
    _, *parts = re.split(r"(?i)(?<![\w#:.])(SET|ADD|DELETE|REMOVE)\b", request["UpdateExpression"])
    written = [
        " ".join(re.findall(r"[^,=]+(?==)", actions)) if keyword.upper() == "SET" else actions
        for keyword, actions in zip(parts[::2], parts[1::2])
    ]
    text = " ".join([*written, request.get("ConditionExpression", "")])
    names = re.findall(r"(?i)(?<![\w#:.\[])(?!(?:AND|BETWEEN|IN|NOT|OR)\b)#?\w+\b(?!\s*\()", text)
    return [*request["Key"], *(request.get("ExpressionAttributeNames", {}).get(name, name) for name in names)]


def context_with_keys(body):
    """Sets DynamoDB's condition keys, which MiniStack derives only from a projection.

    A request for one item has its partition key in `LeadingKeys`, and a batch read has its table's projection. An update
    has its `Attributes` and `ReturnValues`. Whether `ReturnValues` also covers a failed condition is unknown. This
    assumes that it does, so a request that passes here is allowed either way.

    https://docs.aws.amazon.com/amazondynamodb/latest/developerguide/specifying-conditions.html
    """
    request = json.loads(body or b"{}")
    tables = list(request.get("RequestItems", {}).values())
    context = dynamodb_context(json.dumps(tables[0]) if len(tables) == 1 else body)
    if "UpdateExpression" in request:
        attributes = attributes_of_update(request)
        context = {"dynamodb:Attributes": attributes, "dynamodb:ReturnValues": request.get("ReturnValues", "NONE")}
        if request.get("ReturnValuesOnConditionCheckFailure") == "ALL_OLD":
            context["dynamodb:ReturnValues"] = "ALL_OLD"
    table = dynamodb._tables.get(request.get("TableName"))
    if table and "Key" in request:
        context["dynamodb:LeadingKeys"] = list(request["Key"].get(table["pk_name"], {}).values())
    return context


iam_actions.dynamodb_service_context = context_with_keys

enforce = iam_evaluator.enforce


def enforce_without_select(key, action, *request, service_context=None, **options):
    """Only reads have the condition key `Select`: AWS's example allows updates under a condition on it.

    https://docs.aws.amazon.com/IAM/latest/UserGuide/reference_policies_examples_dynamodb_attributes.html
    """
    if action.removeprefix("dynamodb:") not in ("GetItem", "BatchGetItem", "Query", "Scan"):
        service_context = {name: value for name, value in (service_context or {}).items() if name != "dynamodb:Select"}
    return enforce(key, action, *request, service_context=service_context, **options)


iam_evaluator.enforce = enforce_without_select

describe_event_bus = eventbridge._describe_event_bus


def describe_by_name_or_arn(request):
    """`Name` is the name or the ARN of the bus.

    https://docs.aws.amazon.com/eventbridge/latest/APIReference/API_DescribeEventBus.html
    """
    return describe_event_bus({"Name": request.get("Name", "default").split(":event-bus/")[-1]})


eventbridge._describe_event_bus = describe_by_name_or_arn

buses_of_entries = iam_actions.eventbridge_resource_arns


def buses_of_request(body, *location):
    """`DescribeEventBus` is authorized on the bus, not on a rule of that name.

    https://docs.aws.amazon.com/service-authorization/latest/reference/list_amazoneventbridge.html
    """
    name = json.loads(body or b"{}").get("Name", "")
    return [name] if ":event-bus/" in name else buses_of_entries(body, *location)


iam_actions.eventbridge_resource_arns = buses_of_request

fire_rules = eventbridge._tick_scheduled_rules


def fire_rules_over_tls():
    """A scheduled rule reaches a queue whose policy requires TLS. MiniStack takes its scheduler for a plain connection.

    This is an assumption, which `verify:aws` checks. We found it documented only for EventBridge Scheduler:
    https://docs.amazonaws.cn/en_us/scheduler/latest/UserGuide/encryption-transit.html
    """
    iam_evaluator.pin_request_origin("127.0.0.1", True)
    fire_rules()


eventbridge._tick_scheduled_rules = fire_rules_over_tls

summarize = handlers._ACTION_HANDLERS["GetTemplateSummary"]


def summary_with_metadata(params):
    """The summary of a stack has its template's `Metadata`, as JSON.

    https://docs.aws.amazon.com/AWSCloudFormation/latest/APIReference/API_GetTemplateSummary.html
    """
    status, headers, body = summarize(params)
    stack = handlers._resolve_stack(handlers._p(params, "StackName")) or {}
    metadata = handlers._parse_template(stack.get("_template_body", "{}")).get("Metadata")
    end = "</GetTemplateSummaryResult>"
    element = f"<Metadata>{html.escape(json.dumps(metadata))}</Metadata>" if metadata else ""
    return status, headers, body.replace(end.encode(), (element + end).encode())


handlers._ACTION_HANDLERS["GetTemplateSummary"] = summary_with_metadata
