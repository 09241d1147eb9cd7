import {realpathSync} from 'node:fs'
import {basename, delimiter, join, relative} from 'node:path'
import {packageRoot} from '../base/package-root.ts'

let calledAs: string | undefined

/** How this program is called in this terminal: `chronik` when that works as typed, else as it was called now. */
function called(): string {
  calledAs ??= calledBy(process.argv[1] ?? '', process.env)
  return calledAs
}

/** Exported for its test: `script` is what Node.js was asked to run, `cwd` the folder of whoever asked. */
export function calledBy(script: string, env: NodeJS.ProcessEnv, cwd = process.cwd()): string {
  const byNpx = env.npm_command === 'exec'
  if (basename(script) === 'chronik' && !byNpx) return 'chronik'
  const ours = real(join(packageRoot(), 'bin', 'run.js'))
  for (const dir of (env.PATH ?? '').split(delimiter)) {
    // npm puts such folders on the PATH of what it runs; the user's own shell does not have them.
    if (!dir || /node_modules[\\/]\.bin$|_npx/.test(dir)) continue
    const there = real(join(dir, 'chronik'))
    if (there !== undefined && there === ours) return 'chronik'
  }
  // npx takes whatever package has the name where none of ours is installed: it is offered to those alone who came by
  // it.
  if (byNpx) return 'npx chronik'
  const ofCheckout = relative(cwd, join(packageRoot(), 'bin', 'run.js'))
  return `node ${ofCheckout.startsWith('../../..') ? join(packageRoot(), 'bin', 'run.js') : ofCheckout}`
}

function real(path: string): string | undefined {
  try {
    return realpathSync(path)
  } catch {
    return undefined
  }
}

/** Spells a command, or several joined by `&&`, so that it runs in this terminal. Arguments are left as they are. */
export function withInvocation(command: string, as: string = called()): string {
  return command
    .split(' && ')
    .map(part => (part.startsWith('chronik ') ? as + part.slice('chronik'.length) : part))
    .join(' && ')
}
