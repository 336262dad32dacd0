import { readFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { LOG_FIELDS, METRICS, TOTALS_ONLY } from '../lambda/contract.ts';
import { renderApiPages } from '../packages/reference/api-pages.ts';
import { markGenerated } from './mark-generated.ts';
import { PUBLIC_MODULES } from './package-manifest.ts';
import { renderCli } from './render-cli.ts';
import { renderSettings } from './render-settings.ts';
import { renderTags } from './render-tags.ts';
import { CODE_REVIEW, renderCodeReview, renderTemplateReview, TEMPLATE_REVIEW } from './render-template-review.ts';

const root = resolve(import.meta.dirname, '..');

/** Every generated page, by its path in the repository. `dist/runtime` must be built. */
export async function renderReference(): Promise<ReadonlyMap<string, string>> {
  const api = await renderApiPages(root, PUBLIC_MODULES);
  return new Map([
    ...[...api].map(([file, text]) => [`docs/reference/api/${file}`, markGenerated(text)] as const),
    ['docs/reference/cli.md', renderCli()],
    ['docs/reference/metrics.md', markGenerated(renderMetrics())],
    ['docs/reference/settings.md', renderSettings()],
    ['docs/reference/tags.md', markGenerated(renderTags())],
    [TEMPLATE_REVIEW, renderTemplateReview()],
    [CODE_REVIEW, renderCodeReview()],
  ]);
}

function renderMetrics(): string {
  const contract = readFileSync(join(root, 'lambda/contract.ts'), 'utf8');
  const commentOn = (name: string): string => {
    const comment = new RegExp(`/\\*\\*((?:(?!\\*/).)+)\\*/\\n +\\w+: '${name}',`, 's').exec(contract)?.[1];
    if (comment === undefined) throw new Error(`${name} needs a comment in lambda/contract.ts`);
    return comment.replaceAll(/\n +\*? ?/g, ' ').trim();
  };
  return [
    '# Metrics and log fields\n\n## Metrics\n',
    'The `MetricNamespace` output names the CloudWatch namespace. Every metric is published as a total, and most also with',
    'the `source` dimension. Names that end in `Ms` are milliseconds; the others are counts.\n',
    '| Metric | By source | Description |\n| --- | --- | --- |',
    ...Object.values(METRICS).map(
      (name) => `| \`${name}\` | ${TOTALS_ONLY.has(name) ? 'no' : 'yes'} | ${commentOn(name)} |`,
    ),
    '\n## Log fields\n\nThe receive and worker functions write one JSON line per outcome.\n',
    '| Field | Description |\n| --- | --- |',
    ...Object.values(LOG_FIELDS).map((name) => `| \`${name}\` | ${commentOn(name)} |`),
    '',
  ].join('\n');
}
