// The emulator freezes and stops functions with POSIX signals and process groups, which Windows lacks.
// The repository's npm scripts also need a POSIX shell.
'use strict';

if (process.platform === 'win32') {
  console.error(
    'oncehook: this command does not run on Windows. Use WSL: https://learn.microsoft.com/windows/wsl/install',
  );
  process.exit(1);
}
