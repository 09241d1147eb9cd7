// Coverage guidance: incidents that reached new abstract states are kept, and later runs mutate them.
import {oneOf, type Random} from '../base/random.ts'
import {type Incident, isDamage, isFault, type ScheduleStep, targetOf} from '../verify/lab/schedule/model.ts'
import {normalized, type TestCase} from './test-case.ts'

const ENTRIES_MAX = 200

export class Corpus {
  readonly #entries: Array<{incident: Incident; energy: number}> = []

  add(incident: Incident, newStates: number): void {
    if (newStates === 0 || incident.some(isDamage)) return
    this.#entries.push({incident, energy: newStates})
    this.#entries.sort((a, b) => b.energy - a.energy).splice(ENTRIES_MAX)
  }

  /** Replaces about half of the incidents of a random test case by mutations of kept ones. */
  guide(fresh: TestCase, random: Random): TestCase {
    const fit = (step: ScheduleStep): ScheduleStep => ({
      ...step,
      partition: step.partition && step.partition % (fresh.load?.partitions ?? 1),
      operation: fresh.load?.background ? step.operation : undefined,
    })
    const incidents = fresh.incidents.map(incident => {
      const parent = random.below(2) === 0 && !incident.some(isDamage) ? this.#take(random) : undefined
      return parent ? normalized(mutated(parent, incident, random).map(fit)) : incident
    })
    return {...fresh, incidents}
  }

  #take(random: Random): Incident | undefined {
    let left = random.below(this.#entries.reduce((sum, entry) => sum + entry.energy, 0))
    for (const entry of this.#entries) {
      left -= entry.energy
      if (left >= 0) continue
      entry.energy = Math.ceil(entry.energy / 2)
      return entry.incident
    }
    return undefined
  }
}

/** Inserts a fault of the donor, or puts it in place of one of the parent's. */
function mutated(parent: Incident, donor: Incident, random: Random): Incident {
  const losesPower = (step: ScheduleStep): boolean => step.do === 'kill' && step.powerLoss === true
  const fault = oneOf(
    random,
    donor.filter(s => isFault(s) && typeof targetOf(s) === 'string' && !(losesPower(s) && parent.some(losesPower))),
  )
  if (!fault) return donor
  const at = random.below(parent.length + 1)
  const replaces = at < parent.length && isFault(parent[at]) && random.below(2) === 0
  const partition = parent.find(step => step.partition !== undefined)?.partition
  return parent.toSpliced(at, Number(replaces), {...fault, partition, name: replaces ? parent[at].name : undefined})
}
