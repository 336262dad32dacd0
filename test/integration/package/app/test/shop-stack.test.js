const { App } = require('aws-cdk-lib');
const { Template } = require('aws-cdk-lib/assertions');
const { attempt } = require('oncehook/testing');
const { payOrder } = require('../build/lambda/handlers/pay-order');
const { ShopStack } = require('../build/lib/shop-stack');

test('the stack has a route for the webhooks', () => {
  const template = Template.fromStack(new ShopStack(new App(), 'Shop'));

  template.hasResourceProperties('AWS::ApiGatewayV2::Route', { RouteKey: 'ANY /webhooks/stripe' });
});

test('a paid invoice is added to its order', async () => {
  const event = { body: { data: { object: { id: 'in_1', customer: 'cus_1', amount_paid: 500 } } } };

  const attempted = await attempt(payOrder, event, { finishedSteps: { points: { points: 5 } } });

  expect(attempted.outcome).toBe('committed');
  expect(attempted.writes[0].Update.Key).toEqual({ customer: 'cus_1', order: 'in_1' });
});
