import { expect, it } from 'vitest';

// The path is a variable because only the browser app's own tsconfig.json compiles JSX.
const LAYOUT = '../../../../cli/console/web/components/layout.tsx';

it("escapes direction marks in a table's column names", async () => {
  const { Table } = await import(LAYOUT);

  const table = Table({ label: 'accounts', columns: ['a\u202eb'], children: [] });

  expect(JSON.stringify(table, ['props', 'children'])).toContain(JSON.stringify('a\\u202eb'));
});
