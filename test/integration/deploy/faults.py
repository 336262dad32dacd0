"""The emulator with planted faults, as the ASGI application `faults:app`.

The file that the variable `FAULTS` names has one fault on each line, and can change between deployments:

- `import Receive`: the function whose logical ID has that word throws at import.
- `deny Receive PutItem`: its role lacks that DynamoDB action.
- `validation`: CloudFormation's validation rejects the functions' runtime.
- `logs denied`, `logs endless`: `FilterLogEvents` is denied, or always has another page.
"""

import io
import json
import os
import zipfile
from pathlib import Path

from emulator import app, wrap  # noqa: F401
from ministack.core import iam_actions
from ministack.services import cloudwatch_logs, lambda_svc
from ministack.services.cloudformation import provisioners, stacks

# It quotes everything that a public report must not contain.
IMPORT_ERROR = (
    "the ledger is closed for 111122223333 of o-a1b2c3d4e5, says ann@example.com at 192.0.2.7 or 2001:db8::7, "
    'see https://ledger.example/cus_7 with whsec_0a1b2c3d and {"customer":{"id":"cus_7"},"amount":4900}'
)


def planted(kind):
    """Returns the arguments of each fault of this kind."""
    lines = [line.split() for line in Path(os.environ["FAULTS"]).read_text().splitlines()]
    return [words[1:] for words in lines if words[:1] == [kind]]


def throwing_at_import(code):
    result = io.BytesIO()
    with zipfile.ZipFile(io.BytesIO(code)) as source, zipfile.ZipFile(result, "w") as target:
        for name in source.namelist():
            start = f"throw new TypeError({json.dumps(IMPORT_ERROR)});" if name == "index.mjs" else ""
            target.writestr(name, start.encode() + source.read(name))
    return result.getvalue()


execute = lambda_svc._execute_function_warm


def execute_with_import_error(function, *invocation):
    """MiniStack logs nothing for an error at import. This adds the line that `aws-lambda-ric` 4 writes."""
    name = function.get("config", function)["FunctionName"]
    if not any(word in name for (word,) in planted("import")):
        return execute(function, *invocation)
    result = execute({**function, "code_zip": throwing_at_import(function["code_zip"])}, *invocation)
    frames = [f"TypeError: {IMPORT_ERROR}", "    at file:///var/task/index.mjs:1:7"]
    error = {"errorType": "TypeError", "errorMessage": IMPORT_ERROR, "stackTrace": frames}
    return {**result, "log": json.dumps({"level": "ERROR", "message": error})}


lambda_svc._execute_function_warm = execute_with_import_error


def without_denied_actions(create):
    def wrapped(logical_id, props, stack_name):
        text = json.dumps(props)
        for word, action in planted("deny"):
            if word in logical_id:
                text = text.replace(f"dynamodb:{action}", "dynamodb:DescribeLimits")
        return create(logical_id, json.loads(text), stack_name)

    return wrapped


wrap("AWS::IAM::Role", "create", without_denied_actions)
wrap("AWS::IAM::Policy", "create", without_denied_actions)

deny = iam_actions.access_denied_response


def deny_with_resource(service, action, principal, *request, **options):
    """IAM's message names the resource.

    https://docs.aws.amazon.com/IAM/latest/UserGuide/troubleshoot_access-denied.html
    """
    if service == "dynamodb" and "resource_arn" in options:
        resource, is_explicit = options["resource_arn"], options.get("explicit_deny", False)
        options["message"] = iam_actions.identity_denial_message(action, principal, resource, is_explicit)
    return deny(service, action, principal, *request, **options)


iam_actions.access_denied_response = deny_with_resource

validate = stacks._validation_errors


def validate_runtime(*template):
    provisioners._PROPERTY_ENUMS["AWS::Lambda::Function"] = {"Runtime": ["nodejs22.x"]} if planted("validation") else {}
    return validate(*template)


stacks._validation_errors = validate_runtime

filter_log_events = cloudwatch_logs._filter_log_events


def filter_with_faults(request):
    if ["denied"] in planted("logs"):
        user = "arn:aws:iam::111122223333:user/ann"
        return deny("logs", "logs:FilterLogEvents", user, "", resource_arn="arn:aws:logs:eu-central-1:111122223333:log-group:a")
    if ["endless"] not in planted("logs"):
        return filter_log_events(request)
    page = request.pop("nextToken", None)
    status, headers, body = filter_log_events(request)
    events = [] if page else json.loads(body)["events"]
    return status, headers, json.dumps({"events": events, "nextToken": str(int(page or 0) + 1)}).encode()


cloudwatch_logs._filter_log_events = filter_with_faults
