/** The application of a test that loads a function's entry point, which imports it as `#entry`. */
import { defineSources, github, type Handler } from 'oncehook';

/** The keys of the steps whose call was made. A test empties the list. */
export const stepCalls: string[] = [];

const on: Record<string, Handler> = {
  push: async () => {},
  release: (_event, work) => work.step('announce', async (key) => void stepCalls.push(key)),
};

export const sources = defineSources({
  github: { provider: github(), on },
  inline: { provider: { ...github(), redelivers: true }, process: 'inline', on },
  shops: {
    provider: github(),
    async findTenant(name, { get }) {
      const shop = await get({ TableName: 'shops', Key: { name } });
      return shop && { id: name, secrets: [shop['secret']] };
    },
    on,
  },
});
