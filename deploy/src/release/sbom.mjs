// Reads and extends a release's CycloneDX SBOM, for the scripts beside this one. The same input gives the same bytes.
//
//   sbom.mjs licences SBOM JAR                    prints the SPDX ids of a jar's licences, one a line
//   sbom.mjs add-npm SBOM PROJECT...              adds the npm packages that these projects run with
//   sbom.mjs add-runtime SBOM JDK NAME=VERSION... adds the JDK in that folder, this Node.js, and these Debian packages
//   sbom.mjs keep SBOM NAME...                    keeps of the jars only the named ones with their dependencies, but
//                                                 none that is named as -NAME; prints the jars that go, as NAME-VERSION
//   sbom.mjs keep-native SBOM CLASSIFIER          keeps of the jars for one platform only those with this classifier
import { readFileSync, writeFileSync } from 'node:fs';

/**
 * @typedef {object} Component
 * @property {string} type
 * @property {string} name
 * @property {string} version
 * @property {{ expression?: string, license?: { id?: string } }[]} [licenses]
 * @property {string} [purl]
 */

/** @typedef {{ ref: string, dependsOn: string[] }} Dependency A jar and those that it needs, by their purls. */

const [command, file, ...operands] = process.argv.slice(2);
/** @type {{ metadata: { component: Component }, components: Component[], dependencies: Dependency[] }} */
const sbom = JSON.parse(readFileSync(file, 'utf8'));

/** @param {string} jar the file's name, which may have a classifier after the version */
function licencesOf(jar) {
  return [sbom.metadata.component, ...sbom.components]
    .filter(({ name, version }) => jar.startsWith(`${name}-${version}`))
    .flatMap(({ licenses = [] }) => licenses.flatMap(({ license }) => license?.id ?? []));
}

/**
 * @param {string} folder
 * @returns {Component}
 */
function npmPackage(folder) {
  const { name, version, license } = JSON.parse(readFileSync(`${folder}/package.json`, 'utf8'));
  const purl = `pkg:npm/${name.replace('@', '%40')}@${version}`;
  return { type: 'library', name, version, licenses: [{ expression: license }], purl };
}

/**
 * Returns the folders of the packages that projects run with, one for each name.
 *
 * @param {string[]} projects
 */
function installedIn(projects) {
  const folders = projects.flatMap((project) => {
    /** @type {{ packages: Record<string, { dev?: boolean }> }} */
    const { packages } = JSON.parse(readFileSync(`${project}/node_modules/.package-lock.json`, 'utf8'));
    return Object.keys(packages).flatMap((path) => (packages[path].dev ? [] : `${project}/${path}`));
  });
  return [...new Map(folders.map((folder) => [folder.replace(/.*node_modules\//, ''), folder])).values()];
}

/**
 * @param {string} jdk
 * @returns {Component[]}
 */
function runtimes(jdk) {
  const version = /^JAVA_RUNTIME_VERSION="(.*)"/m.exec(readFileSync(`${jdk}/release`, 'utf8'))?.[1] ?? '25';
  const licenses = [{ expression: 'GPL-2.0-only WITH Classpath-exception-2.0' }];
  return [
    { type: 'platform', name: 'OpenJDK', version, licenses },
    { type: 'platform', name: 'Node.js', version: process.versions.node, licenses: [{ expression: 'MIT' }] },
  ];
}

/**
 * @param {string} nameAndVersion
 * @returns {Component}
 */
function debianPackage(nameAndVersion) {
  const [name, version] = nameAndVersion.split('=');
  return { type: 'library', name, version, purl: `pkg:deb/debian/${name}@${version.replaceAll('+', '%2B')}` };
}

/** @param {Component[]} components */
function add(components) {
  sbom.components.unshift(...components);
  writeFileSync(file, `${JSON.stringify(sbom, null, 2)}\n`);
}

/** @param {string[]} names */
function keep(names) {
  const jars = sbom.components.filter(({ purl }) => purl?.startsWith('pkg:maven/'));
  const needed = new Set(jars.filter(({ name }) => names.includes(name)).map(({ purl }) => purl));
  for (const purl of needed) {
    sbom.dependencies.find(({ ref }) => ref === purl)?.dependsOn.forEach((next) => needed.add(next));
  }
  const dropped = jars.filter(({ name, purl }) => !needed.has(purl) || names.includes(`-${name}`));
  drop(dropped);
  dropped.forEach(({ name, version }) => console.log(`${name}-${version}`));
}

/**
 * Removes jars. What has depended on one of them then depends on what that one needs.
 *
 * @param {Component[]} jars
 */
function drop(jars) {
  const gone = new Set(jars.map(({ purl }) => purl));
  /** @type {(purl: string) => string[]} */
  const remaining = (purl) =>
    gone.has(purl) ? (sbom.dependencies.find(({ ref }) => ref === purl)?.dependsOn ?? []).flatMap(remaining) : [purl];
  sbom.components = sbom.components.filter(({ purl }) => !gone.has(purl));
  sbom.dependencies = sbom.dependencies
    .filter(({ ref }) => !gone.has(ref))
    .map(({ ref, dependsOn }) => ({ ref, dependsOn: [...new Set(dependsOn.flatMap(remaining))] }));
  add([]);
}

switch (command) {
  case 'keep':
    keep(operands);
    break;
  case 'keep-native':
    drop(sbom.components.filter(({ purl = '' }) => /classifier=[\w-]+_64/.test(purl) && !purl.includes(operands[0])));
    break;
  case 'licences':
    licencesOf(operands[0]).forEach((id) => console.log(id));
    break;
  case 'add-npm':
    add(installedIn(operands).map(npmPackage));
    break;
  case 'add-runtime':
    add([...runtimes(operands[0]), ...operands.slice(1).map(debianPackage)]);
    break;
  default:
    throw new Error(`sbom.mjs has no command ${command}`);
}
