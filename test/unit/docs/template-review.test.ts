import { expect, it } from 'vitest';
import { textOf } from '../../support/docs/pages.ts';

it('forbids versioning for every bucket, because an erasure would leave the old versions', () => {
  expect(textOf('docs/reference/template-review.md')).toContain(
    "Do not enable versioning on any of Oncehook's buckets",
  );
});
