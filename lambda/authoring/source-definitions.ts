/**
 * The parameter type of `defineSources`. The compiler infers three maps from one argument, each by source name: the
 * presets, the bodies that handlers declare, and the outputs of schemas.
 */
import type { EventRule } from '../core/handler/handler.ts';
import type { StandardSchema } from '../core/handler/standard-schema.ts';
import type { AnyPreset, KnownTypes } from '../providers/engine/preset.ts';
import type { TypedBodies } from '../providers/engine/typed-bodies.ts';
import type { FindTenant } from './find-tenant.ts';
import type { EventEntry, RepairEntry, SourceDefinition } from './source.ts';
import type { TenantEntry } from './tenant-handler.ts';

// biome-ignore lint/suspicious/noExplicitAny: a source with only inline handlers infers `unknown`, which no other constraint admits
export type BodiesBySource = Readonly<Record<string, any>>;

export type PresetsBySource = Readonly<Record<string, AnyPreset>>;

/** Also accepts a rule class that has its own `rateLimit` member, which may be private or of any type. */
type AcceptedEntry<Body> = EventEntry<Body> | Omit<EventRule<Body>, 'rateLimit'>;

/** A source as `defineSources` accepts it. `SourceDefinition` stays narrower, so that `rateLimit` can be read from its rules. */
export interface AcceptedSource<Bodies> extends Omit<SourceDefinition<never>, 'on'> {
  readonly on: { readonly [Type in keyof Bodies]: AcceptedEntry<Bodies[Type]> };
}

/** A source with `findTenant`, which also accepts a `TenantHandler`. */
interface TenantSource<Bodies> extends Omit<SourceDefinition<never>, 'on' | 'repairs'> {
  readonly findTenant: FindTenant;
  readonly on: { readonly [Type in keyof Bodies]: AcceptedEntry<Bodies[Type]> | TenantEntry<Bodies[Type]> };
  // biome-ignore lint/suspicious/noExplicitAny: each handler declares its own body type
  readonly repairs?: Readonly<Record<string, Readonly<Record<string, RepairEntry<any> | TenantEntry<any, 'order'>>>>>;
}

export type UntypedSource<Bodies> = AcceptedSource<Bodies> | TenantSource<Bodies>;

/** A `SourceDefinition` for each source name. No preset has SDK types, so each handler declares its own body type. */
export type SourceDefinitions<Bodies extends BodiesBySource, Presets extends PresetsBySource> = {
  readonly [Name in keyof Bodies]: UntypedSource<Bodies[Name]>;
} & {
  readonly [Name in keyof Presets]: SuggestedTypes<Presets[Name], NoInfer<At<Bodies, Name>>> & {
    readonly provider: Presets[Name] & TypedBodies<Readonly<Record<string, never>>>;
  };
};

/** A `SourceDefinition` for each source name, where some preset has SDK types. */
export type TypedSourceDefinitions<Bodies extends BodiesBySource, Presets extends PresetsBySource, Outputs> = {
  readonly [Name in keyof Bodies]: IsTyped<At<Presets, Name>> extends true ? unknown : UntypedSource<Bodies[Name]>;
} & {
  readonly [Name in keyof Presets]: { readonly provider: Presets[Name] } & NoInfer<
    IsTyped<Presets[Name]> extends true
      ?
          | TypedSource<BodiesOf<Presets[Name]>, At<Outputs, Name>>
          | TypedTenantSource<BodiesOf<Presets[Name]>, At<Outputs, Name>>
      : SuggestedTypes<Presets[Name], NoInfer<At<Bodies, Name>>> & InlineHandlers<At<Bodies, Name>>
  >;
} & {
  // This member exists only so that `Outputs` can be inferred. The condition is always true.
  readonly [Name in keyof Outputs]: Name extends PropertyKey ? unknown : Schemas<Outputs[Name]>;
};

type At<Map, Key> = Key extends keyof Map ? Map[Key] : unknown;

type BodiesOf<Preset> = Preset extends TypedBodies<infer Bodies> ? Bodies : unknown;

type IsTyped<Preset> = [keyof BodiesOf<Preset>] extends [never] ? false : true;

/**
 * TypeScript infers nothing for a source with only inline handlers, so this type supplies the types of their
 * parameters.
 */
type InlineHandlers<Bodies> = [keyof Bodies] extends [never]
  ? UntypedSource<Readonly<Record<string, unknown>>>
  : unknown;

interface Schemas<Outputs> {
  readonly on: { readonly [Key in keyof Outputs]: { readonly schema: StandardSchema<unknown, Outputs[Key]> } };
}

/** A source whose keys select the body type. A rule's schema takes precedence, since the handler receives its output. */
interface TypedSource<Bodies, Outputs, HasTenants = false>
  extends Omit<SourceDefinition<never>, 'on' | 'provider' | 'repairs'> {
  readonly on: {
    readonly [Key in keyof Bodies | Wildcards<keyof Bodies> | '*']?: TypedEntry<
      unknown extends At<Outputs, Key> ? BodyFor<Bodies, Key> : At<Outputs, Key>,
      HasTenants
    >;
  };
  readonly repairs?: {
    readonly [name: string]: {
      readonly [Key in keyof Bodies | Wildcards<keyof Bodies> | '*']?:
        | (RepairEntry<BodyFor<Bodies, Key>> & { readonly schema?: undefined })
        | RepairWithSchema
        | (HasTenants extends true ? TenantRepair<BodyFor<Bodies, Key>> : never);
    };
  };
}

interface TypedTenantSource<Bodies, Outputs> extends TypedSource<Bodies, Outputs, true> {
  readonly findTenant: FindTenant;
}

type TypedEntry<Body, HasTenants> = AcceptedEntry<Body> | (HasTenants extends true ? TenantEntry<Body> : never);

// biome-ignore lint/suspicious/noExplicitAny: the handler declares the type of the schema's output
type RepairWithSchema = Omit<EventRule<any>, 'order'> & { readonly schema: StandardSchema<unknown, unknown> };

type TenantRepair<Body> =
  | (TenantEntry<Body, 'order'> & { readonly schema?: undefined })
  // biome-ignore lint/suspicious/noExplicitAny: the handler declares the type of the schema's output
  | (Extract<TenantEntry<any, 'order'>, { readonly handle: unknown }> & Pick<RepairWithSchema, 'schema'>);

type Wildcards<Type> = Type extends `${infer Head}.${infer Rest}` ? `${Head}.${'*' | Wildcards<Rest>}` : never;

type BodyFor<Bodies, Key> = Key extends `${infer Prefix}*`
  ? Bodies[Extract<keyof Bodies, `${Prefix}${string}`>]
  : At<Bodies, Key>;

/** Lets an editor suggest the preset's event types without restricting the keys. */
interface SuggestedTypes<Preset, Bodies> {
  // Until a key's body is inferred, `EventEntry` supplies the parameter types of an inline handler. The union with
  // `object` ensures that no handler is rejected here.
  readonly on: {
    readonly [Type in TypesOf<Preset>]?: Type extends keyof Bodies ? unknown : EventEntry<unknown> | object;
  };
}

type TypesOf<Preset> = Preset extends KnownTypes<infer Type> ? (string extends Type ? never : Type) : never;
