// Runs printed commands as an operator would.
import {execFileSync, spawnSync} from 'node:child_process'
import {existsSync, mkdirSync, readFileSync, writeFileSync} from 'node:fs'
import {join} from 'node:path'

/** An account that owns nothing. Tests that need two users run only as root. */
export const NOBODY = 65_534
export const isRoot = process.getuid?.() === 0

/** The reason to skip a test that carries a script out. */
export const SCRIPTS_NEED_LINUX = 'the scripts of remedies need Linux'

export function give(...paths: string[]): void {
  execFileSync('chown', ['-R', `${NOBODY}:${NOBODY}`, ...paths])
}

export interface Session {
  env?: Record<string, string | undefined>
  /** The program and its arguments. The script is its input. */
  shell?: string[]
  uid?: number
}

/** Programs on PATH that log their arguments, and may then run a script of their own. */
export class Stubs {
  readonly dir: string
  readonly #log: string

  constructor(parent: string) {
    this.dir = join(parent, 'stubs')
    this.#log = join(this.dir, 'calls')
    mkdirSync(this.dir)
    writeFileSync(this.#log, '')
    // The real ones would wait for every disk of the machine, and for a broker that is not there.
    for (const name of ['sync', 'sleep']) writeFileSync(join(this.dir, name), '#!/bin/sh\n', {mode: 0o755})
  }

  add(name: string, script = ''): void {
    writeFileSync(join(this.dir, name), `#!/bin/sh\necho "${name} $*" >> '${this.#log}'\n${script}\n`, {mode: 0o755})
  }

  /** The calls since the last time. */
  takeCalls(): string[] {
    const calls = existsSync(this.#log) ? readFileSync(this.#log, 'utf8').split('\n').filter(Boolean) : []
    writeFileSync(this.#log, '')
    return calls
  }

  run(script: string, {env, shell = ['sh'], uid}: Session = {}): {code: number | null; stdout: string; stderr: string} {
    const [program, ...args] = shell
    const {status, stdout, stderr} = spawnSync(program, args, {
      input: script,
      cwd: this.dir,
      encoding: 'utf8',
      // Other tests run servers, whose configurations may be unreadable or gone.
      env: {PATH: `${this.dir}:${process.env.PATH}`, HOME: this.dir, NODE_IS_STOPPED: 'yes', ...env},
      uid,
      gid: uid,
      // Without a terminal of its own, an interactive shell would try to take that of the tests.
      detached: true,
    } as Parameters<typeof spawnSync>[2] & {encoding: 'utf8'})
    return {code: status, stdout: `${stdout}`, stderr: `${stderr}`}
  }
}
