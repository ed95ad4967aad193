// The checks of run.sh, which starts this in the repository's root. They run side by side, and each to its end.
import { execFile, execFileSync } from 'node:child_process';
import { lstatSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, dirname, join, resolve } from 'node:path';
import { refusedNames } from './names.mjs';

const HERE = '.ci/lint';
const EXEMPT = `${HERE}/exempt.txt`;
const TOOLS = resolve(HERE, 'node_modules/.bin');
const CLIENT = 'client-lib/typescript';

const SCRIPT = /\.[cm]?[jt]s$/;
const JAVASCRIPT = /\.[cm]?js$/;
const NOT_SHIPPED = /(^|\/)(test|bench)\//;
/** CUDA needs nvcc, so the kernels' compile.sh checks it. */
const C_FAMILY = /\.(c|h|cc|cpp|hpp)$/;
const CPP = /\.(cc|cpp|hpp)$/;
/** The rules and their test have to spell the refused words. */
const QUOTING_NAMES = [`${HERE}/names.mjs`, `${HERE}/test.sh`];

const options = process.argv.slice(2);
if (options.some((option) => option !== '--fix')) {
  console.error('Usage: ./morphogen lint [--fix]');
  process.exit(2);
}

const files = listFiles();
const exempt = new Set(linesOf(EXEMPT).filter((line) => line !== '' && !line.startsWith('#')));
const linted = files.filter((file) => !exempt.has(file));
const scripts = linted.filter((file) => SCRIPT.test(file));

/** Returns the regular files that git tracks, or would track if they were added. */
function listFiles() {
  const listing = ['ls-files', '-z', '--cached', '--others', '--exclude-standard'];
  const paths = execFileSync('git', listing, { encoding: 'utf8', maxBuffer: Infinity }).split('\0');
  return [...new Set(paths)].filter((path) => lstatSync(path, { throwIfNoEntry: false })?.isFile());
}

/** @param {string} file */
function linesOf(file) {
  return readFileSync(file, 'utf8').split('\n');
}

/**
 * Runs a tool on files, if there are any. Returns what it printed if it failed, and else the empty string.
 *
 * @param {string} tool
 * @param {string[]} flags
 * @param {string[]} paths
 * @param {string} [remedy] what to do if the tool is missing
 * @returns {Promise<string>}
 */
function run(tool, flags, paths, remedy = `Delete ${HERE}/node_modules, and lint again.`) {
  if (paths.length === 0) {
    return Promise.resolve('');
  }
  const env = { ...process.env, PATH: `${TOOLS}:${process.env.PATH}`, NO_COLOR: '1' };
  return new Promise((done) => {
    execFile(tool, [...flags, ...paths], { env, maxBuffer: Infinity }, (error, out, err) => {
      if (error?.code === 'ENOENT') {
        done(`${tool} is missing. ${remedy}\n`);
      } else {
        done(error === null ? '' : `${out}${err}` || `${error.message}\n`);
      }
    });
  });
}

/**
 * Joins reports, and leaves out one that repeats another.
 *
 * @param {Promise<string>[]} reports
 */
async function joined(reports) {
  return [...new Set(await Promise.all(reports))].join('');
}

async function checkExemptions() {
  const present = new Set(files);
  const stale = [...exempt].filter((entry) => !present.has(entry));
  return stale.map((entry) => `${EXEMPT}: ${entry} names no file\n`).join('');
}

async function checkNames() {
  return linted
    .filter((file) => /\.(java|proto|md)$/.test(file) || SCRIPT.test(file) || C_FAMILY.test(file) || isShell(file))
    .filter((file) => !QUOTING_NAMES.includes(file))
    .flatMap((file) => refusedNames(file, readFileSync(file, 'utf8')))
    .join('');
}

function checkScripts() {
  return run(
    'oxlint',
    ['--config', `${HERE}/oxlint.json`, '--type-aware', '--deny-warnings', '--format=unix'],
    scripts,
  );
}

function checkFormat(mode = '--check') {
  // The client's tests check the format of its older files too, so --fix must reach them.
  const formatted = new Set([
    ...scripts,
    ...files.filter((file) => file.startsWith(`${CLIENT}/`) && SCRIPT.test(file)),
  ]);
  return run('prettier', ['--config', `${HERE}/package.json`, mode, '--log-level=warn'], [...formatted]);
}

/** Checks every project that has a tsconfig.json, and as one more the TypeScript and shipped JavaScript outside them. */
async function checkTypes() {
  const projects = files.filter((file) => basename(file) === 'tsconfig.json');
  const members = await Promise.all(projects.map(membersOf));
  const covered = new Set(members.flat());
  const loose = scripts
    .filter((file) => !(JAVASCRIPT.test(file) && NOT_SHIPPED.test(file)))
    .map((file) => resolve(file))
    .filter((file) => !covered.has(file));
  const folder = mkdtempSync(join(tmpdir(), 'morphogen-lint-'));
  try {
    if (loose.length > 0) {
      const project = join(folder, 'tsconfig.json');
      writeFileSync(project, JSON.stringify(projectOf(loose)));
      projects.push(project);
    }
    return await joined(projects.map((project) => run('tsc', ['--noEmit', '--pretty', 'false', '-p'], [project])));
  } finally {
    rmSync(folder, { recursive: true });
  }
}

/**
 * Returns the files that a project includes; none if tsc cannot read it, which the check itself then reports.
 *
 * @param {string} project
 * @returns {Promise<string[]>}
 */
function membersOf(project) {
  return new Promise((done) => {
    execFile(`${TOOLS}/tsc`, ['--listFilesOnly', '-p', project], { maxBuffer: Infinity }, (_, out) => {
      done(out.split('\n'));
    });
  });
}

/** @param {string[]} paths */
function projectOf(paths) {
  return {
    extends: resolve(CLIENT, 'tsconfig.json'),
    compilerOptions: {
      allowJs: true,
      checkJs: true,
      skipLibCheck: true,
      rootDir: resolve('.'),
      types: ['node'],
      typeRoots: [resolve(HERE, 'node_modules/@types')],
      // A script among a jar's resources has no node_modules beside it, so it borrows the client's.
      module: 'preserve',
      paths: { '*': [resolve(CLIENT, 'node_modules/*')] },
    },
    include: [],
    files: paths,
  };
}

/** @param {string} file */
function isShell(file) {
  return /\.(sh|bash)$/.test(file) || /^#!.*\b(ba|da|k)?sh\b/.test(readFileSync(file).toString('latin1', 0, 200));
}

function checkShell() {
  const flags = ['--external-sources', '--source-path=SCRIPTDIR', '--format=gcc'];
  return run('shellcheck', flags, linted.filter(isShell), 'Install it (Debian: apt-get install shellcheck).');
}

/** Compiles each translation unit that has a linted file in it. A header need not compile on its own. */
function checkC() {
  const sources = files.filter((file) => C_FAMILY.test(file));
  const includes = new Map(sources.map((source) => [source, includedBy(source)]));
  /** @type {(file: string, seen: string[]) => string[]} */
  const unitsOf = (file, seen) => {
    const users = sources.filter((source) => !seen.includes(source) && includes.get(source)?.includes(basename(file)));
    return users.length === 0 ? [file] : users.flatMap((user) => unitsOf(user, [...seen, user]));
  };
  const units = new Set(linted.filter((file) => C_FAMILY.test(file)).flatMap((file) => unitsOf(file, [file])));
  const folders = [...new Set(sources.map((source) => dirname(source)))].flatMap((folder) => ['-iquote', folder]);
  // Some warnings come only from the optimiser, so -fsyntax-only would miss them.
  const flags = ['-O2', '-Wall', '-Wextra', '-Werror', '-S', '-o', '/dev/null', ...folders];
  const cpp = ['-std=c++23', '-x', 'c++'];
  const remedy = 'Install a C and a C++ compiler (Debian: apt-get install g++), or name them in CC and CXX.';
  return joined(
    [...units].map((unit) =>
      CPP.test(unit)
        ? run(process.env.CXX || 'c++', [...flags, ...cpp], [unit], remedy)
        : run(process.env.CC || 'cc', [...flags, '-std=gnu2x', '-x', 'c'], [unit], remedy),
    ),
  );
}

/** @param {string} source */
function includedBy(source) {
  return [...readFileSync(source, 'utf8').matchAll(/^\s*#\s*include\s*"(.+?)"/gm)].map(([, path]) => basename(path));
}

function checkWorkflows() {
  const workflows = files.filter((file) => file.startsWith('.github/workflows/'));
  return run('actionlint', ['-oneline'], workflows, 'Install it (conda-forge or Homebrew: actionlint).');
}

function checkLinks() {
  const pages = files.filter((file) => file.endsWith('.md'));
  return run('remark', ['--rc-path', `${HERE}/remark.mjs`, '--frail', '--quiet', '--no-stdout', '--no-color'], pages);
}

if (options.includes('--fix')) {
  await checkFormat('--write');
}
const checks = Object.entries({
  exemptions: checkExemptions(),
  names: checkNames(),
  oxlint: checkScripts(),
  prettier: checkFormat(),
  links: checkLinks(),
  types: checkTypes(),
  shellcheck: checkShell(),
  actionlint: checkWorkflows(),
  compiler: checkC(),
});
const failed = [];
for (const [name, check] of checks) {
  const report = await check;
  if (report !== '') {
    console.log(`== ${name}\n${report.trimEnd()}\n`);
    failed.push(name);
  }
}
console.log(failed.length === 0 ? 'lint: no faults' : `lint: faults found by ${failed.join(', ')}`);
process.exitCode = failed.length === 0 ? 0 : 1;
