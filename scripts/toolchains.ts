// The pinned tools that build the committed binaries, and those of the long tier. Each is installed once, in the cache.
import {existsSync, mkdirSync, rmSync, writeFileSync} from 'node:fs'
import {delimiter, join} from 'node:path'
import {execa} from 'execa'
import {onPath} from '../src/base/io/node/on-path.ts'
import {installKafka} from '../src/engines/kafka/install.ts'
import {cacheDir} from '../src/engines/releases.ts'

/** After you change the version of a compiler or of Kafka, run `npm run binaries -- --write`. */
const VERSIONS = {
  zig: '0.13.0',
  rust: '1.96.0',
  jdk: '17.0.15',
  /** The jar is compiled against the classes of this release. */
  kafka: '4.4.0',
  actionlint: '1.7.12',
  /** The oldest supported release that conda-forge has. chronik cannot build 3.4. */
  etcd: '3.4.3',
  consul: '1.7.3',
}

/** The environment variables with which a program finds a tool. */
export type ToolEnvironment = Record<string, string>

/** Zig's own build, from PyPI. Other builds link another LLVM, and so may generate other code. */
export async function zig(): Promise<ToolEnvironment> {
  const folder = await installOnce(`zig-${VERSIONS.zig}`, 'python3', into => [
    ...['-m', 'pip', 'install', '--quiet', '--target', into],
    `ziglang==${VERSIONS.zig}`,
  ])
  return withPath(join(folder, 'ziglang'), {ZIG: 'zig'})
}

export function rust(): Promise<ToolEnvironment> {
  return fromCondaForge(['rust', 'rust-std-wasm32-unknown-unknown'], VERSIONS.rust)
}

export function jdk(): Promise<ToolEnvironment> {
  return fromCondaForge(['openjdk'], VERSIONS.jdk)
}

export function actionlint(): Promise<ToolEnvironment> {
  return fromCondaForge(['actionlint'], VERSIONS.actionlint)
}

export function consul(): Promise<ToolEnvironment> {
  return fromCondaForge(['consul'], VERSIONS.consul)
}

/** Returns the path of the program. */
export async function oldEtcd(): Promise<string> {
  return join(await condaPrefix(['etcd'], VERSIONS.etcd), 'bin/etcd')
}

/** Returns the folder of Kafka's jars. */
export async function kafkaJars(): Promise<string> {
  return join(await installKafka(() => {}, VERSIONS.kafka), 'libs')
}

async function fromCondaForge(packages: string[], version: string): Promise<ToolEnvironment> {
  return withPath(join(await condaPrefix(packages, version), 'bin'))
}

function condaPrefix(packages: string[], version: string): Promise<string> {
  return installOnce(`${packages[0]}-${version}`, 'micromamba', into => [
    ...['create', '--yes', '--quiet', '--prefix', into, '--override-channels', '--channel', 'conda-forge'],
    ...packages.map(name => `${name}==${version}`),
  ])
}

function withPath(folder: string, others: ToolEnvironment = {}): ToolEnvironment {
  return {...others, PATH: `${folder}${delimiter}${process.env.PATH}`}
}

/** A conda environment cannot be renamed, so a marker file tells a complete installation from an interrupted one. */
async function installOnce(name: string, installer: string, args: (into: string) => string[]): Promise<string> {
  const parent = join(cacheDir(), 'toolchains')
  const folder = join(parent, name)
  const marker = join(folder, '.complete')
  if (existsSync(marker)) return folder
  if (!onPath(installer)) throw new Error(`${installer} is not on PATH. It is needed to install ${name}.`)
  console.error(`Installing ${name} in ${folder} …`)
  mkdirSync(parent, {recursive: true})
  rmSync(folder, {recursive: true, force: true})
  await execa(installer, args(folder), {stdin: 'ignore'})
  writeFileSync(marker, '')
  return folder
}
