import {realpathSync} from 'node:fs'
import {basename, delimiter, join, relative} from 'node:path'
import {packageRoot} from '../base/package-root.ts'

let calledAs: string | undefined

/** The command that runs this program: `chronik` if it is on the PATH, and otherwise the way it was invoked. */
function invocation(): string {
  calledAs ??= invocationOf(process.argv[1] ?? '', process.env)
  return calledAs
}

/** Exported for tests. `script` is the path that Node.js was given, and `cwd` the caller's directory. */
export function invocationOf(script: string, env: NodeJS.ProcessEnv, cwd = process.cwd()): string {
  const byNpx = env.npm_command === 'exec'
  if (basename(script) === 'chronik' && !byNpx) return 'chronik'
  const ours = real(join(packageRoot(), 'bin', 'run.js'))
  for (const dir of (env.PATH ?? '').split(delimiter)) {
    // npm adds these directories to the PATH of its scripts; the user's shell does not have them.
    if (!dir || /node_modules[\\/]\.bin$|_npx/.test(dir)) continue
    const there = real(join(dir, 'chronik'))
    if (there !== undefined && there === ours) return 'chronik'
  }
  // Without a local installation, npx would fetch any package of that name. So it is suggested only if it was used.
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
export function withInvocation(command: string, as: string = invocation()): string {
  return command
    .split(' && ')
    .map(part => (part.startsWith('chronik ') ? as + part.slice('chronik'.length) : part))
    .join(' && ')
}
