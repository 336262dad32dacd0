import { sign } from 'node:crypto';
import https from 'node:https';
import { PassThrough } from 'node:stream';
import SnsValidator from 'sns-validator';
import { awsSns } from '../../../lambda/oncehook.ts';
import { selfSigned } from '../../support/self-signed.ts';
import type { Judge } from './delivery.ts';

const TOPIC = 'arn:aws:sns:eu-central-1:123456789012:tides';
const CERTIFICATE_URL = 'https://sns.eu-central-1.amazonaws.com/SimpleNotificationService-0123456789abcdef.pem';
const [FROM, TO] = [new Date(Date.UTC(2020, 0)), new Date(Date.UTC(2100, 0))];
const keys = {
  own: await selfSigned('sns.test.invalid', FROM, TO),
  foreign: await selfSigned('sns.test.invalid', FROM, TO),
};

// The validator fetches the certificate itself, so stub the request to keep the test offline.
https.get = ((_url: string, callback: (response: unknown) => void) => {
  const response = Object.assign(new PassThrough(), { statusCode: 200 });
  callback(response);
  response.end(keys.own.certificate);
  return Object.assign(new PassThrough(), { setTimeout() {} });
}) as unknown as typeof https.get;

/** Builds an SNS message whose body contains both the signed fields and their signature. */
export const SNS_JUDGE: Judge = {
  sdk: 'sns-validator',
  preset: awsSns(),
  secret: TOPIC,
  certificate: keys.own.certificate,
  bodyOf: (text) => text,
  sign({ body, timestamp, url = '' }, key) {
    const fields = {
      Message: Buffer.from(body).toString('utf8'),
      MessageId: '00000000-0000-4000-8000-000000000001',
      Timestamp: new Date(timestamp * 1000).toISOString(),
      TopicArn: TOPIC,
      Type: 'Notification',
    };
    const signed = Object.entries(fields).map(([name, value]) => `${name}\n${value}\n`);
    const Signature = sign('sha256', Buffer.from(signed.join('')), keys[key].privateKey).toString('base64');
    const message = { ...fields, SignatureVersion: '2', Signature, SigningCertURL: CERTIFICATE_URL };
    return { headers: {}, body: Buffer.from(JSON.stringify(message)), url };
  },
  accepts: ({ body }) =>
    new Promise((resolve) => {
      new SnsValidator().validate(Buffer.from(body).toString('utf8'), (error) => resolve(error === null));
    }),
};
