import { App, Stack } from 'aws-cdk-lib/core';
import { Oncehook } from 'oncehook/cdk';

new Oncehook(new Stack(new App(), 'Translations'), 'Webhooks', {
  entry: 'lambda/webhooks.ts',
  bundling: { copyFiles: ['config'] },
  alarmEmail: 'oncall@example.com',
});
