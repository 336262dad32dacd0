import { fieldsOf } from '../../../../lambda/core/unknown-value.ts';
import { UserError } from '../../../../lambda/core/user-error.ts';
import { physicalAttribute, physicalId, type StackLocation } from './physical-names.ts';
import { stackIdOf } from './stack-id.ts';
import type { Template } from './template.ts';

/** Resolves CloudFormation intrinsic functions to their local values. */
export interface Resolver {
  /**
   * @param where the logical ID and property to name in an error message
   * @throws UserError for an unknown function, resource or attribute.
   */
  resolve(value: unknown, where: string): unknown;
  /** Like {@link resolve}, for a value that must resolve to a string. */
  text(value: unknown, where: string): string;
}

/** Returns the substitute for a reference that cannot be resolved locally. `name` is derived from the reference. */
export type Placeholder = (name: string, problem: string) => string;

/** Returns a placeholder that is valid in a resource name. */
export const placeholderValue = (name: string): string => `unknown-${name}`;

/** Returns a placeholder for a policy, where a reference usually stands for a whole ARN. */
export const placeholderArn = (name: string): string => `arn:aws:unknown:::${name}`;

/** Inside an ARN, a reference stands for a name, such as a table's. It must match the name that the function is given. */
const asName = (part: string): string => part.replace(placeholderArn(''), placeholderValue(''));

/**
 * Creates a resolver for a template.
 *
 * @param placeholder replaces references that cannot be resolved locally, for values that the emulator passes on
 * without using them. Without a placeholder, such a reference is an error.
 */
export function createResolver(template: Template, location: StackLocation, placeholder?: Placeholder): Resolver {
  const pseudo: Readonly<Record<string, string>> = {
    'AWS::AccountId': location.accountId,
    'AWS::Partition': 'aws',
    'AWS::Region': location.region,
    'AWS::StackId': stackIdOf(template.stackName, location),
    'AWS::StackName': template.stackName,
    'AWS::URLSuffix': 'amazonaws.com',
  };

  function reference(name: string, where: string): string {
    const known = pseudo[name];
    if (known !== undefined) return known;
    return physicalId(template, resourceOf(name, where), location, text);
  }

  function attribute(name: string, path: string, where: string): string {
    return physicalAttribute(template, resourceOf(name, where), path, location, text);
  }

  function resourceOf(name: string, where: string) {
    const resource = template.resources.get(name);
    if (resource === undefined) throw new UserError(`${where} refers to ${name}, which is not in the local emulator`);
    return resource;
  }

  /** Rewrites literal ARNs from the stack's target account and Region to the local ones. */
  const placed = (value: string): string =>
    template.location === undefined
      ? value
      : value.replaceAll(
          `:${template.location.region}:${template.location.accountId}:`,
          `:${location.region}:${location.accountId}:`,
        );

  function resolve(value: unknown, where: string): unknown {
    if (typeof value === 'string') return placed(value);
    if (Array.isArray(value)) return value.map((entry) => resolve(entry, where));
    if (typeof value !== 'object' || value === null) return value;
    const entries = Object.entries(value);
    const [first] = entries;
    if (first !== undefined && entries.length === 1 && (first[0] === 'Ref' || first[0].startsWith('Fn::'))) {
      return callOrReplace(first[0], first[1], where);
    }
    return Object.fromEntries(entries.map(([key, entry]) => [key, resolve(entry, where)]));
  }

  function callOrReplace(name: string, argument: unknown, where: string): unknown {
    try {
      return call(name, argument, where);
    } catch (error) {
      if (placeholder === undefined || !(error instanceof UserError)) throw error;
      return placeholder(nameOf(argument), error.message);
    }
  }

  function call(name: string, argument: unknown, where: string): unknown {
    switch (name) {
      case 'Ref':
        return reference(String(argument), where);
      case 'Fn::GetAtt': {
        const [logicalId = '', ...path] = Array.isArray(argument) ? argument.map(String) : String(argument).split('.');
        return attribute(logicalId, path.join('.'), where);
      }
      case 'Fn::Join': {
        const [separator, parts] = pair(argument, name, where);
        const [first = '', ...rest] = list(resolve(parts, where), name, where).map(String);
        return [first, ...(first.startsWith('arn:') ? rest.map(asName) : rest)].join(String(separator));
      }
      case 'Fn::Split': {
        const [separator, source] = pair(argument, name, where);
        return text(source, where).split(String(separator));
      }
      case 'Fn::Select': {
        const [index, parts] = pair(argument, name, where);
        const found = list(resolve(parts, where), name, where)[Number(index)];
        if (found === undefined) throw new UserError(`${where}: Fn::Select has no entry ${index}`);
        return found;
      }
      case 'Fn::Sub':
        return substitute(argument, where);
      case 'Fn::ImportValue':
      case 'Fn::GetStackOutput':
        throw new UserError(`${where} comes from a stack that is not in this app`);
      default:
        throw new UserError(`${where} uses ${name}, which the local emulator does not support`);
    }
  }

  function substitute(argument: unknown, where: string): string {
    const [pattern, variables] = typeof argument === 'string' ? [argument, {}] : pair(argument, 'Fn::Sub', where);
    const own = new Map(Object.entries(fieldsOf(variables)));
    return String(pattern).replaceAll(/\$\{(!?)([^}]+)\}/g, (_, literal: string, name: string) => {
      if (literal === '!') return `\${${name}}`;
      if (own.has(name)) return text(own.get(name), where);
      const dot = name.indexOf('.');
      return dot < 0 ? reference(name, where) : attribute(name.slice(0, dot), name.slice(dot + 1), where);
    });
  }

  function text(value: unknown, where: string): string {
    const resolved = resolve(value, where);
    if (typeof resolved === 'string') return resolved;
    if (typeof resolved === 'number' || typeof resolved === 'boolean') return String(resolved);
    throw new UserError(`${where} must resolve to a string, but resolves to ${JSON.stringify(resolved)}`);
  }

  return { resolve, text };
}

const nameOf = (argument: unknown): string =>
  JSON.stringify(argument)
    .replaceAll(/[^A-Za-z0-9]+/g, '-')
    .replaceAll(/^-|-$/g, '');

function pair(argument: unknown, name: string, where: string): readonly [unknown, unknown] {
  const [first, second, ...rest] = list(argument, name, where);
  if (rest.length > 0) throw new UserError(`${where}: ${name} has too many arguments`);
  return [first, second];
}

function list(value: unknown, name: string, where: string): readonly unknown[] {
  if (!Array.isArray(value)) throw new UserError(`${where}: ${name} needs a list, and has ${JSON.stringify(value)}`);
  return value;
}
