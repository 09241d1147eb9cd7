// Decides which diagnoses show the same bug.
import {keyOf, type Pattern} from '../diagnosis/patterns.ts'
import {harmKindOf, symptomOf} from '../subject.ts'
import {type Diagnosed, keyOfSignature, signatureOf} from './signature.ts'

/**
 * A check may quote its data, so that no two failures have the same message. At most this many kinds of harm of one
 * cause become separate findings.
 */
const HARMS_MAX = 3

/** Patterns that one fix removes, if they concern the same file. */
const SAME_BUG: ReadonlyArray<ReadonlyArray<Pattern>> = [
  ['created-in-place', 'rewritten-in-place'],
  ['acknowledged-before-write', 'not-synced'],
]

export class BugKeys {
  readonly #usesSignatures: boolean
  /** For each cause, the kinds of harm that are a finding of their own. */
  readonly #harmsOfCause = new Map<string, Set<string>>()

  /** `usesSignatures`: the run has a list of accepted findings, in which each signature is a bug of its own. */
  constructor(usesSignatures: boolean) {
    this.#usesSignatures = usesSignatures
  }

  /** The key is equal for diagnoses with the same cause and the same kind of harm. */
  of(diagnosis: Diagnosed): string {
    const signature = this.#usesSignatures && signatureOf(diagnosis)
    if (signature) return keyOfSignature(signature)
    const cause = causeOf(diagnosis)
    const harm = harmKindOf(diagnosis)
    const harms = [...(this.#harmsOfCause.get(cause) ?? [])]
    const isBeyondLimit = harms.length >= HARMS_MAX && !harms.includes(harm)
    // Beyond the limit, a new kind of harm joins the last finding of its cause. A loss always stays separate.
    return `${cause}|${isBeyondLimit && diagnosis.violation.harm !== 'loss' ? harms.at(-1) : harm}`
  }

  add(diagnosis: Diagnosed): void {
    const cause = causeOf(diagnosis)
    const harms = this.#harmsOfCause.get(cause) ?? new Set()
    if (harms.size < HARMS_MAX) this.#harmsOfCause.set(cause, harms.add(harmKindOf(diagnosis)))
  }
}

/** Returns the key of the culprit. Without one, the symptom is the key. */
function causeOf(diagnosis: Diagnosed): string {
  const {culprit} = diagnosis
  if (!culprit) return symptomOf(diagnosis)
  const pattern = SAME_BUG.find(patterns => patterns.includes(culprit.pattern))?.[0] ?? culprit.pattern
  return keyOf({...culprit, pattern})
}
