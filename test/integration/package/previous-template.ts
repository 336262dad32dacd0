import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { root } from '../../support/docs/pages.ts';
import { shell } from '../../support/packages/shell.ts';
import { readFixture } from '../../support/releases/fixtures.ts';
import { installProject, STATEFUL_RESOURCES, statefulResourcesOf } from '../../support/releases/template-projects.ts';

const recorded: Readonly<Record<string, unknown>> = JSON.parse(readFixture(STATEFUL_RESOURCES));

export const PREVIOUS_TEMPLATES: readonly string[] = Object.keys(recorded);

/** Adds the tests that a project from the previous release's template must pass, unchanged, on the current packages. */
export function describePreviousTemplate(template: string): void {
  describe(`a project from the previous release's ${template} template`, () => {
    let project: Awaited<ReturnType<typeof installProject>>;
    beforeAll(async () => {
      project = await installProject(template, root);
    });
    afterAll(() => project?.[Symbol.dispose]());

    it('passes its own tests', { timeout: 600_000 }, async () => {
      expect(await shell('npm test', project.folder)).toMatch(/pass [1-9]|Tests +\d+ passed/);
    });

    it('keeps the stateful resources of both stages', () => {
      expect(statefulResourcesOf(project.folder)).toEqual(recorded[template]);
    });
  });
}
