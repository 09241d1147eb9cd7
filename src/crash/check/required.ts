// The checks of the whole cluster that a pass needs besides a crash at each site, because a lone node cannot make them.
import type {Series} from '../plan/task.ts'
import {siteName} from '../trace/sites.ts'

export const END_OF_MAIN = 'a crash at the end of the main script'

export class RequiredChecks {
  readonly #isTried = new Map<string, boolean>()

  /** In words. */
  get untried(): string[] {
    return [...this.#isTried].flatMap(([name, isTried]) => (isTried ? [] : name))
  }

  /** A series is required if only the cluster can cover its site. */
  expect(check: Series | typeof END_OF_MAIN): void {
    const name = nameOf(check)
    if (name !== undefined && !this.#isTried.has(name)) this.#isTried.set(name, false)
  }

  isUntried(check: Series | typeof END_OF_MAIN): boolean {
    return this.#isTried.get(nameOf(check) ?? '') === false
  }

  markTried(check: Series | typeof END_OF_MAIN): void {
    const name = nameOf(check)
    if (name !== undefined) this.#isTried.set(name, true)
  }
}

function nameOf(check: Series | typeof END_OF_MAIN): string | undefined {
  if (typeof check === 'string') return check
  const {covers, needsCluster, fault, site, timeline} = check
  if (!covers || !needsCluster) return undefined
  const crash = fault === 'kill' ? 'a kill' : 'a power loss'
  const where = `${siteName(site)}${timeline.replicas === 1 ? ' with one replica' : ''}`
  return `${crash} after an acknowledgement that preceded ${where}`
}
