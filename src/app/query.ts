import {setTimeout as pause} from 'node:timers/promises'
import {EXIT, messageOf} from '../base/errors.ts'
import type {Service} from './service.ts'
import {runShell} from './shell.ts'
import {type AppSpec, cannotTest} from './spec.ts'

const RETRY_MS = 400
/** A database may be locked for a moment. */
const ATTEMPTS = 4

export interface QueryOptions {
  flag: string
  command: string
  spec: Pick<AppSpec, 'cwd' | 'env'>
  service: Pick<Service, 'values'>
  signal: AbortSignal
  onRows?(rows: string[]): void
}

/** A command of the user's that prints rows. With `{dir}` or `{log}` it runs once for each instance. */
export class Query {
  readonly #o: QueryOptions
  /** Runs are serialized, so that older rows never replace newer ones. */
  #last: Promise<unknown> = Promise.resolve()

  constructor(options: QueryOptions) {
    this.#o = options
  }

  /** Runs it again and again. Failures are expected while instances are down. */
  async poll(): Promise<void> {
    while (!this.#o.signal.aborted) {
      const beganMs = performance.now()
      await this.once().catch(() => undefined)
      await pause(Math.max(RETRY_MS, Math.min(performance.now() - beganMs, 5 * RETRY_MS)))
    }
  }

  /** The current rows. A command that keeps failing is a mistake in the set-up, and says nothing of the service. */
  async read(): Promise<string[]> {
    for (let attempt = 1; ; attempt++)
      try {
        return await this.once()
      } catch (error) {
        if (attempt === ATTEMPTS)
          throw cannotTest(`the ${this.#o.flag} command failed: ${messageOf(error)}`, EXIT.usage)
        await pause(RETRY_MS)
      }
  }

  once(): Promise<string[]> {
    const run = this.#last.then(() => this.#run())
    this.#last = run.catch(() => undefined)
    return run
  }

  async #run(): Promise<string[]> {
    const {command, service, signal, spec, onRows} = this.#o
    const all = [...service.values.values()]
    let printed = ''
    for (const placeholders of /(?<!\$)\{(dir|log)\}/.test(command) ? all : all.slice(0, 1))
      printed += `${await runShell(command, {cwd: spec.cwd, env: spec.env, placeholders, signal})}\n`
    const rows = printed.split(/\r?\n/).filter(row => row.trim() !== '')
    onRows?.(rows)
    return rows
  }
}
