/** A CDK app that was synthesized for deployment. */
export interface SynthesizedApp {
  readonly stacks: readonly AppStack[];
  /** The context from `cdk.json`, `cdk.context.json` and the command line. */
  readonly context: Readonly<Record<string, unknown>>;
  /** The keys of lookups without a cached result, for which the templates have dummy values. */
  readonly missingLookups: readonly string[];
  /** What the app printed to standard error, such as a validation report. */
  readonly output: string;
}

/** A top-level stack. */
export interface AppStack {
  readonly name: string;
  /** The path of its construct, such as `Prod/Shop`. */
  readonly path: string;
  /** Absent if the stack can be deployed to any account. */
  readonly account: string | undefined;
  /** Absent if the stack can be deployed to any Region. */
  readonly region: string | undefined;
  readonly template: string;
  /** The settings that `cdk deploy` passes beside the template, such as `tags`. */
  readonly properties: Readonly<Record<string, unknown>>;
  readonly metadata: readonly { readonly path: string; readonly type: string; readonly data: unknown }[];
  /** The names of the stacks that must be deployed first. */
  readonly dependsOn: readonly string[];
  readonly assets: readonly FileAsset[];
  readonly hasContainerImage: boolean;
}

/** A file or folder that `cdk deploy` would upload. */
export interface FileAsset {
  /** The bucket as the template names it, which may contain `${AWS::Region}` and the like. */
  readonly bucket: string;
  readonly key: string;
  readonly isNestedTemplate: boolean;
  /** Returns the file, or the folder as a ZIP archive. @throws UserError */
  read(): Uint8Array;
}

/** The fixed name of the file that names the other files of a package. */
export const MANIFEST_FILE = 'manifest.json';
