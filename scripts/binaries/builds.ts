// Which binaries are committed, and how to build them again.
import {copyFileSync, cpSync, existsSync, mkdtempSync, readFileSync, renameSync, rmSync} from 'node:fs'
import {tmpdir} from 'node:os'
import {join} from 'node:path'
import {execa} from 'execa'
import {jdk, kafkaJars, rust, type ToolEnvironment, zig} from '../toolchains.ts'

export interface Build {
  /** The folder with the sources and `build.sh`, relative to the project's root. */
  folder: string
  /** The files that the script writes there. */
  outputs: string[]
  /** Installs what the script needs. */
  tools(): Promise<ToolEnvironment>
}

export interface Comparison {
  /** The file's path, relative to the project's root. */
  file: string
  /** Whether the rebuilt file has the same bytes as the one that was there. */
  isSame: boolean
}

export const BUILDS: Build[] = [
  {
    folder: 'native',
    outputs: ['tracer-x64', 'tracer-arm64', 'unsynced-x64.so', 'unsynced-arm64.so', 'SHA256SUMS'],
    tools: zig,
  },
  {folder: 'native/dwarf', outputs: ['reader.wasm', 'SHA256SUMS'], tools: rust},
  {folder: 'native/highway', outputs: ['hash.wasm', 'SHA256SUMS'], tools: rust},
  {folder: 'java', outputs: ['warm-nodes.jar'], tools: async () => ({...(await jdk()), KAFKA_JARS: await kafkaJars()})},
]

/** Builds in a temporary copy of the folder. With `write`, it replaces the files below `root` that differ. */
export async function rebuild(build: Build, root: string, {write = false} = {}): Promise<Comparison[]> {
  // The locale decides the order of the files that a shell pattern matches.
  const env = {...(await build.tools()), LC_ALL: 'C'}
  const copy = mkdtempSync(join(tmpdir(), 'chronik-binaries-'))
  try {
    cpSync(join(root, build.folder), copy, {recursive: true})
    // Otherwise, a script that builds nothing would pass.
    for (const name of build.outputs) rmSync(join(copy, name), {force: true})
    await execa('sh', [join(copy, 'build.sh')], {env, stdin: 'ignore'})
    return build.outputs.map(name => {
      const file = join(build.folder, name)
      const isSame = hasSameBytes(join(copy, name), join(root, file))
      if (write && !isSame) replace(join(copy, name), join(root, file))
      return {file, isSame}
    })
  } finally {
    rmSync(copy, {recursive: true, force: true})
  }
}

function hasSameBytes(built: string, committed: string): boolean {
  return existsSync(committed) && readFileSync(built).equals(readFileSync(committed))
}

/** A broker may be running with the old file, so it is not overwritten in place. */
function replace(built: string, committed: string): void {
  copyFileSync(built, `${committed}.new`)
  renameSync(`${committed}.new`, committed)
}
