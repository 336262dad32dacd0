/** Adds a comment below a page's title, so that nobody makes an edit that the next generation would undo. */
export const markGenerated = (page: string): string =>
  page.replace(
    '\n\n',
    '\n\n<!-- This page is generated. To change it, edit its source, and run `npm run docs:api`. -->\n\n',
  );
