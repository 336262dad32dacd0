import { InvalidArgumentError, Option } from 'commander';

type Values = Readonly<Record<string, string>>;

/** The `-c key=value` option of the commands that run the CDK app. */
export const contextOption = (): Option =>
  new Option('-c, --context <key=value>', 'CDK context value; repeatable').argParser((text, before: Values = {}) => {
    const [key = '', ...value] = text.split('=');
    if (key === '' || value.length === 0) throw new InvalidArgumentError('Expected key=value.');
    return { ...before, [key]: value.join('=') };
  });
