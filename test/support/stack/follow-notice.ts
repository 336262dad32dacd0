interface Project {
  /** The source file that the notice names. */
  readonly code: string;
  readonly copyFiles: readonly string[];
}

/** Does literally what the notice for a path says, and nothing else. */
export function followNotice(notice: string, { code, copyFiles }: Project): Project {
  const [, from, to = ''] = /^ +from: (.+)\n +to: +(.+)$/m.exec(notice) ?? [];
  if (from === undefined || !code.includes(from)) throw new Error(`The notice does not quote the code:\n${notice}`);
  const [, name, module] = /^Import (\w+) from ('.+'), unless/m.exec(notice) ?? [];
  const imports = name === undefined || code.includes(`{ ${name} }`) ? '' : `import { ${name} } from ${module};\n`;
  const added = /add '(.+?)' to bundling\.copyFiles/.exec(notice)?.slice(1) ?? [];
  return { code: imports + code.replace(from, () => to), copyFiles: [...copyFiles, ...added] };
}
