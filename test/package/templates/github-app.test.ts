import { it } from 'vitest';
import { useTemplate } from './template.ts';

const { expectReadmeEvent } = useTemplate({ flags: '--template github-app', stack: 'GitHubApp' });

it('applies the event from its README without an account', () =>
  expectReadmeEvent(/"message":"issue triaged".*"issue":12[\s\S]*work +processed/));
