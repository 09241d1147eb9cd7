// Loads the files in `hooks` into the Python and Node.js processes of a traced run.
import {cpSync, existsSync, rmSync} from 'node:fs'
import {join} from 'node:path'
import {packageRoot} from '../../base/package-root.ts'

/** The tracer writes it, as native/python.h describes. */
export const PYTHON_STACKS = 'python-stacks'
/** An assignment in a shell command, which would replace the variable that loads a hook. */
const ASSIGNMENT = /(?<=^|[\s;&|(])(PYTHONPATH|NODE_OPTIONS)=/g

/** A copy of the hooks beside the trace. It also takes their logs, and Python's cache. */
export class InterpreterHooks {
  readonly dir: string

  /** `side`: the directory of the trace. */
  constructor(side: string) {
    this.dir = join(side, 'hooks')
  }

  /** They apply to each start until they are removed. */
  install(): void {
    cpSync(join(packageRoot(), 'hooks'), this.dir, {recursive: true})
  }

  remove(): void {
    rmSync(this.dir, {recursive: true, force: true})
  }

  /** What to add to this environment. Nothing unless they are installed. */
  variables({PYTHONPATH, NODE_OPTIONS}: NodeJS.ProcessEnv = {}): Record<string, string> {
    if (!existsSync(this.dir)) return {}
    const ofPython = `${this.dir}:`
    const ofNode = `--require "${join(this.dir, 'node-calls.cjs').replace(/["\\]/g, '\\$&')}" `
    return {
      PYTHONPATH: PYTHONPATH ? ofPython + PYTHONPATH : this.dir,
      NODE_OPTIONS: ofNode + (NODE_OPTIONS ?? ''),
      CHRONIK_PYTHONPATH: ofPython,
      CHRONIK_NODE_OPTIONS: ofNode,
      CHRONIK_PYTHON_STACKS: join(this.dir, PYTHON_STACKS),
    }
  }

  /** The same shell command, which keeps the hooks although it sets those variables itself. */
  keptBy(command: string): string {
    return existsSync(this.dir) ? command.replace(ASSIGNMENT, '$1="$$CHRONIK_$1"') : command
  }
}
