// Copies the Node.js that runs this script into a Java runtime, where the gateway looks for it, with its licences.
//
//   copy-node.mjs [RUNTIME]    without a folder, only checks that it could
import { copyFileSync, existsSync, mkdirSync, readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';

const home = dirname(process.execPath);
// The places of the archives for Unix and for Windows, and of NodeSource's packages.
const licence = ['../LICENSE', 'LICENSE', '../share/doc/nodejs/LICENSE']
  .map((path) => join(home, path))
  .find((file) => existsSync(file) && readFileSync(file, 'utf8').startsWith('Node.js is licensed'));
const needsLibraries = Object.entries(process.config.variables).some(
  ([name, value]) => name.startsWith('node_shared') && String(value) === 'true',
);
if (needsLibraries || licence === undefined) {
  console.error(
    `morphogen package: ${process.execPath} ${needsLibraries ? 'needs libraries of this machine' : 'has no LICENSE beside it'},`,
    'so it cannot go into an archive. Put a Node.js from nodejs.org first on the PATH, for instance with nvm or fnm.',
  );
  process.exit(1);
}

const runtime = process.argv[2];
if (runtime !== undefined) {
  copyFileSync(process.execPath, join(runtime, 'bin', process.platform === 'win32' ? 'node.exe' : 'node'));
  mkdirSync(join(runtime, 'legal/node'));
  copyFileSync(licence, join(runtime, 'legal/node/LICENSE'));
}
