// Once a node has a wrong state, it breaks most rules. This chooses the symptoms that are worth a report.
import type {StateKind, Symptom} from './symptom.ts'

/** Each of these tends to bring the later ones with it. */
const STATE_KINDS: readonly StateKind[] = ['unexpected', 'diverged', 'reused', 'lost', 'wrong', 'refused']
/** Only these compare a subscription with nothing but itself. */
const SELF_EVIDENT: ReadonlyArray<Symptom['kind']> = ['early', 'duplicate', 'reordered', 'progress-behind']

/** At most one symptom of a wrong state, and the first of each other kind that need not follow from it. */
export function firstCauses(symptoms: readonly Symptom[]): Symptom[] {
  const clear = symptoms.filter(symptom => !symptom.isVague)
  const sorted = (clear.length > 0 ? clear : symptoms).toSorted((a, b) => a.revision - b.revision)
  const ofState = sorted.filter(({kind}) => STATE_KINDS.some(one => one === kind))
  if (ofState.length === 0) return firstOfEachKind(sorted)
  const [{revision}] = ofState
  const earlier = sorted.filter(one => one.revision < revision && SELF_EVIDENT.includes(one.kind))
  return [causeOf(ofState), ...firstOfEachKind(earlier)]
}

function causeOf(sorted: readonly Symptom[]): Symptom {
  // The nodes that apply a refused write are ahead of the one that refused it. Later refusals may follow from that.
  const refused = sorted.find(({kind, revision}) => kind === 'refused' && revision <= sorted[0].revision + 1)
  // A node that contradicts only itself has gone back.
  const isOnOneNode = new Set(sorted.flatMap(({calls}) => calls.flatMap(({node}) => node ?? []))).size <= 1
  const rank = ({kind}: Symptom): number =>
    kind === 'diverged' && isOnOneNode ? STATE_KINDS.length : STATE_KINDS.indexOf(kind as StateKind)
  return refused ?? sorted.reduce((best, one) => (rank(one) < rank(best) ? one : best))
}

export function firstOfEachKind(symptoms: readonly Symptom[]): Symptom[] {
  const first = new Map<Symptom['kind'], Symptom>()
  for (const symptom of symptoms) if (!first.has(symptom.kind)) first.set(symptom.kind, symptom)
  return [...first.values()]
}
