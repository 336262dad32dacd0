import { homedir } from 'node:os';
import { expect, it } from 'vitest';
import { renderReport } from '../../../tools/verify-aws/report.ts';

const reportOf = (detail: string): string =>
  renderReport({
    version: '1.0.0',
    endpoint: 'AWS',
    region: 'eu-central-1',
    startedAt: new Date(0),
    results: [{ name: 'deployment', verdict: 'fail', detail, seconds: 3 }],
    errors: [],
  });

it.each([
  ['User: arn:aws:sts::111122223333:assumed-role/Admin/ann is denied', 'User: [ARN] is denied'],
  ['on arn:aws:dynamodb:eu-central-1:111122223333:table/OncehookVerify-0a1b-Inbox1-X7Y8', 'on [ARN of Inbox1]'],
  ['1111-2222-3333 in o-a1b2c3d4e5, ou-a1b2-c3d4e5f6 or p-a1b2c3d4', '[account] in [ID], [ID] or [ID]'],
  ['from 192.0.2.7, 2001:db8::7 or vpce-0a1b2c3d', 'from [host], [host] or [ID]'],
  [`Bearer abc sk_live_1 ${'aB3/'.repeat(10)}`, 'Bearer [secret] [secret] [secret]'],
  ['got {"a":{"b":"cus_7"}} twice', 'got [payload] twice'],
  ['got "{\\"a\\":{\\"b\\":1},\\"c\\":\\"cus', 'got "[payload]'],
  ["got {\n  customer: 'cus_7'\n}", 'got [payload]'],
  ['fail a: {"a":1\nfail b: denied\nfail c: {"a":1}', 'fail a: [payload]<br>fail b: denied<br>fail c: [payload]'],
  ['got ["cus_7",4900] twice', 'got [payload] twice'],
  [`Unexpected token 'x', ..."cus_7","am"... is not valid JSON`, "Unexpected token 'x', [payload] is not valid JSON"],
  ['ip-10-0-1-5.ec2.internal, Host: proxy.acme.com. is not', '[host], Host: [host] is not'],
  ['Encoded authorization failure message: a-b_c', 'Encoded authorization failure message: [secret]'],
  [`got {"error":"Unexpected token 'x', "a" is not valid JSON","customer":"cus_7"}`, 'got [payload]'],
  [`Unexpected token 'x', "{"a":x" is not valid JSON`, "Unexpected token 'x', [payload] is not valid JSON"],
  ['ann@10.0.1.5 is away', '[host] is away'],
  ['bucket cdk-hnb659fds-assets-111122223333-eu-central-1', 'bucket cdk-hnb659fds-assets-[account]-eu-central-1'],
  ['POST https://a1b2.execute-api.eu-central-1.amazonaws.com/webhooks failed', 'POST [URL] failed'],
  ['ENOTFOUND a1b2.execute-api.eu-central-1.amazonaws.com', 'ENOTFOUND [host]'],
  ['connect ETIMEDOUT 10.1.2.3:8080, ENOTFOUND proxy.acme.corp', 'connect ETIMEDOUT [host] ENOTFOUND [host]'],
  ['whsec_0a1b2c and ASIAABCDEFGHIJKLMNOP', '[secret] and [secret]'],
  ['session ann@example.com', 'session [email]'],
  [`${homedir()}/app.ts`, '[folder]/app.ts'],
  ['a | b\n<c>', 'a \\| b<br>&lt;c>'],
])('reports the error %j as %j', (detail, cell) => {
  expect(reportOf(detail)).toContain(`\n| deployment | fail | 3 | ${cell} |\n`);
});

it.each([
  'AWS::DynamoDB::GlobalTable failed at 10:50:00 in index.mjs:1:7',
  `/Resources/${'Role/Properties/Policies/0'.repeat(4)}`,
  'ReceiveFunctionServiceRoleDefault0A1B2C3D'.slice(1),
  'Invalid principal in policy: "SERVICE":"scheduler.amazonaws.com"',
  "Cannot find module '/var/task/nodemodules/some/deep/path/abc' of @aws-sdk/client-sqs@3.700.0",
  '"undefined" is not valid JSON',
  'cdk deploy failed: { "dataPath": "/widgets/0" }',
])('reports the error %j unchanged', (detail) => {
  expect(reportOf(detail)).toContain(`\n| deployment | fail | 3 | ${detail} |\n`);
});
