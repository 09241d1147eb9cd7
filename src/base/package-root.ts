import {existsSync, readFileSync} from 'node:fs'
import {dirname, join} from 'node:path'
import {fileURLToPath} from 'node:url'
import {ChronikError, EXIT} from './errors.ts'

let root: string | undefined

/** The folder of this package: the nearest one above with our package.json. */
export function packageRoot(): string {
  if (root) return root
  let dir = dirname(fileURLToPath(import.meta.url))
  for (;;) {
    const file = join(dir, 'package.json')
    if (existsSync(file) && JSON.parse(readFileSync(file, 'utf8')).name === 'chronik') {
      root = dir
      return root
    }
    const parent = dirname(dir)
    if (parent === dir)
      throw new ChronikError('CHRONIK_BUG', EXIT.bug, `no package.json of chronik above ${import.meta.url}`)
    dir = parent
  }
}

/** Cached, so that a process keeps reporting the version that it was started from. */
let version: string | undefined

export function packageVersion(): string {
  version ??= String(JSON.parse(readFileSync(join(packageRoot(), 'package.json'), 'utf8')).version)
  return version
}

/**
 * The Node.js arguments for a cluster process. V8 gets one helper thread instead of four: a cluster has as many
 * processes as a small machine has cores, so compiler and GC threads would compete with them.
 */
export function programArgs(name: string): string[] {
  return ['--v8-pool-size=1', programPath(name)]
}

/** Path of a built program (`node`, `node-planted`, `supervisor`, `suite-host`). */
export function programPath(name: string): string {
  const launcher = join(packageRoot(), 'dist', `${name}.cjs`)
  if (existsSync(launcher)) return launcher
  const path = join(packageRoot(), 'dist', `${name}.mjs`)
  if (!existsSync(path))
    throw new ChronikError('CHRONIK_NOT_BUILT', EXIT.environment, `${path} is missing: this checkout is not built`, {
      next: 'npm run build',
    })
  return path
}
