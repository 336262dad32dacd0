import type { Handler } from 'oncehook';

/**
 * Skips Shopify's test notifications and test orders, which are signed like real ones, so that nothing is shipped for them.
 * Leave it off a handler that must also serve test purchases, such as those of an app's reviewers.
 */
export const skipTests =
  <Body>(handle: Handler<Body>): Handler<Body> =>
  async (event, work) => {
    const { test } = event.body as { test?: unknown };
    if (test === true || event.headers['x-shopify-test'] === 'true') return;
    return handle(event, work);
  };
