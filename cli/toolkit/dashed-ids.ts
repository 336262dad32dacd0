import type { Command } from 'commander';
import { isOptionLike } from '../base/printable.ts';

/** Whether the command has an argument whose value a sender chose. */
export const takesId = (command: Command): boolean =>
  command.registeredArguments.some((argument) => /^(ids?|resource)$/.test(argument.name()));

/**
 * Makes each command that takes an ID accept one such as `-NxAbC123_xyz`, so that it can be pasted from a list. One in 64
 * base64url IDs starts with `-`. A word that may be a misspelled option is still rejected.
 */
export function acceptDashedIds(command: Command): void {
  command.commands.forEach(acceptDashedIds);
  if (!takesId(command)) return;
  const parseOptions = command.parseOptions.bind(command);
  command.parseOptions = (args) => {
    const { operands, unknown } = parseOptions(args);
    return unknown.some(isOptionLike) ? { operands, unknown } : { operands: [...operands, ...unknown], unknown: [] };
  };
}
