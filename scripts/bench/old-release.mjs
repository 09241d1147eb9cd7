// The release beside which the benchmarks measure this checkout.
import {execFileSync} from 'node:child_process'
import {existsSync, mkdirSync} from 'node:fs'
import {homedir} from 'node:os'
import {join, resolve} from 'node:path'
import {root} from './measure.mjs'

export const OLD = '0e409ffa'

/** npm runs a script in the root of the package. */
export const typedPath = path => resolve(process.env.INIT_CWD ?? '.', path)

/** The checkout of `--old`. Without it, the release is built from the git history, once. */
export function oldRelease({old}) {
  if (old) return typedPath(old.at(-1))
  const tree = join(process.env.XDG_CACHE_HOME || join(homedir(), '.cache'), 'chronik-bench', OLD)
  if (existsSync(join(tree, 'dist/.built'))) return tree
  mkdirSync(tree, {recursive: true})
  const input = execFileSync('git', ['archive', OLD], {cwd: root, maxBuffer: 2 ** 30})
  execFileSync('tar', ['-x', '-C', tree], {input})
  execFileSync(process.execPath, [join(tree, 'scripts/setup.mjs')], {stdio: 'inherit'})
  return tree
}
