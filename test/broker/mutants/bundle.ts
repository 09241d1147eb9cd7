import {join, relative} from 'node:path'
import {build, type Plugin} from 'esbuild'
import type {Mutant} from './spots.ts'
import {preamble, withSwitches} from './switches.ts'

const REQUIRE =
  "import {createRequire as __createRequire} from 'node:module';const require=__createRequire(import.meta.url);"

/** The sources that are changed, by their paths in the project, and every change of them. A mutant's number is its
 * place among them, from 1. */
export interface Changed {
  files: ReadonlyMap<string, string>
  mutants: readonly Mutant[]
}

/** Bundles a module of the project into one file in which each mutant can be put in force (switches.ts). */
export async function bundle(root: string, entry: string, outfile: string, {files, mutants}: Changed): Promise<void> {
  const byFile = new Map<string, Array<{mutant: Mutant; number: number}>>()
  for (const [i, mutant] of mutants.entries())
    byFile.set(mutant.file, [...(byFile.get(mutant.file) ?? []), {mutant, number: i + 1}])
  const changes: Plugin = {
    name: 'changes',
    setup: ({onLoad}) => {
      onLoad({filter: /\/src\/.*\.ts$/}, ({path}) => {
        const file = relative(root, path)
        const [source, numbered] = [files.get(file), byFile.get(file)]
        return source && numbered ? {contents: withSwitches(source, numbered), loader: 'ts'} : undefined
      })
    },
  }
  await build({
    absWorkingDir: root,
    entryPoints: [join(root, entry)],
    outfile,
    bundle: true,
    platform: 'node',
    format: 'esm',
    target: 'node20',
    banner: {js: `${REQUIRE}${preamble(mutants.length)}`},
    // Packages with native or WebAssembly parts.
    external: ['snappy', 'lz4-napi', '@node-rs/crc32', '@bokuweb/zstd-wasm', 'fsevents'],
    logLevel: 'silent',
    plugins: [changes],
  })
}
