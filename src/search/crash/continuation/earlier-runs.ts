// Chooses the run that a search continues.

import type {Continuation} from '../../../base/contracts/crash-search.ts'
import {ChronikError, EXIT} from '../../../base/errors.ts'
import {some} from '../../../base/lists.ts'
import {oneLine} from '../../../base/one-line.ts'
import {addProgress, type Identity, type Progress, readProgress} from './progress-file.ts'

/**
 * Returns the progress of the first earlier run with this identity, and a note for the report. A search that continues
 * no run gets an empty progress.
 */
export function earlierProgress(identity: Identity, wanted?: Continuation): {progress: Progress; note?: string} {
  if (!wanted) return {progress: addProgress(identity, [])}
  let refusal: string | undefined
  for (const {name, files} of wanted.candidates) {
    const stored = files.map(readProgress)
    const differences = new Set(
      stored.flatMap(one => (one ? differencesOf(one.identity, identity) : 'the file format')),
    )
    if (differences.size === 0)
      return {
        progress: addProgress(
          identity,
          stored.flatMap(one => one ?? []),
        ),
        note: `This run continues ${oneLine(name)}.`,
      }
    refusal ??= oneLine(`${name} differs in ${some([...differences])}`)
  }
  refusal ??= 'there is no earlier run'
  if (wanted.orStart) return {progress: addProgress(identity, []), note: `This is a new search, because ${refusal}.`}
  const message = `Cannot continue: ${refusal}. Add --or-start to begin a new search in that case.`
  throw new ChronikError('CHRONIK_CANNOT_CONTINUE', EXIT.usage, message)
}

export function differencesOf(then: Identity, now: Identity): string[] {
  return Object.keys({...now, ...then})
    .filter(part => then[part] !== now[part])
    .map(part => `${part} (was ${then[part] ?? 'absent'}, is ${now[part] ?? 'absent'})`)
}
