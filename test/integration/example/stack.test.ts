import { expect, it } from 'vitest';
import { root, sectionOf } from '../../support/docs/pages.ts';
import { synthesizedApp } from '../../support/stack/run-app.ts';
import { RELEASED_STATEFUL, statefulOf } from '../../support/stack/stateful-resources.ts';
import { lambda } from '../../support/stack/template.ts';

it("the README gives the number of the app's resources, and its dedup window", () => {
  const template = synthesizedApp(root, 'dev');
  const { length } = Object.keys(template.toJSON()['Resources']);
  const { Variables } = lambda(template, 'Receive').Properties.Environment;

  expect(sectionOf('README.md', 'Limits and cost')).toContain(`${length} resources`);
  expect(sectionOf('README.md', 'How it works')).toContain(`${Variables.ONCEHOOK_DEDUP_WINDOW_DAYS} days`);
});

it.each(['dev', 'prod'])('an upgrade of the %s stage replaces no table, queue, bucket or secret', (stage) => {
  expect(statefulOf(synthesizedApp(root, stage))).toEqual(RELEASED_STATEFUL[stage]);
});
