import { expect, it } from 'vitest';
import { useTemplate } from './template.ts';
import { synthesizeTestStage } from './test-stage.ts';

const { folder, expectReadmeEvent } = useTemplate({ flags: '--template github-app', stack: 'GitHubApp' });

it('retains the data of its test stage, which receives real events', async () => {
  expect(await synthesizeTestStage(folder)).toMatchObject({ retained: 20, protectedTables: 4, windowDays: 14 });
});

it('applies the event from its README without an account', () =>
  expectReadmeEvent(/"message":"no installation".*"pull":13[\s\S]*work +processed/));
