/**
 * The recovery rules for a group's directory. Only what a crash can leave is truncated; everything else is
 * corruption, and refused with its file and position (docs/internals/formats.md). The first matching rule decides:
 *
 * | rule                     | condition                                                                                | action |
 * |--------------------------|------------------------------------------------------------------------------------------|--------|
 * | birth                    | not listed; nothing, or segment 0 with at most its head                                  | created |
 * | unlisted-more            | not listed; anything more                                                                | refused |
 * | listed-nothing           | listed; no segment                                                                       | refused |
 * | earlier-…                | a segment before the last two: invalid bytes, no head, no seal, a batch after its seal, its seal elsewhere | refused |
 * | gap                      | a number is missing between two segments                                                 | refused |
 * | mark-after               | the last segment: a valid mark of this log after invalid bytes, or after the batch that they begin | refused |
 * | first-head               | the only segment has no valid batch                                                      | refused |
 * | no-head                  | the last segment's first valid batch is not a head                                       | refused |
 * | previous-no-head         | the segment before it has no valid head                                                  | refused |
 * | after-seal               | a valid batch after a seal, in either                                                    | refused |
 * | sealed-last              | the last segment is sealed: its successor is lost                                        | refused |
 * | unsound-before-torn-head | the last segment has no valid batch, the one before it invalid bytes                     | refused |
 * | seal-before-torn-head    | the last segment has no valid batch, the one before it is sealed: the head had been synced | refused |
 * | unsound-after-seal       | the segment before the last is sealed, and invalid bytes follow                          | refused |
 * | seal-elsewhere           | its seal is not at the length that the last head names                                   | refused |
 * | unsealed-before-used     | it has no seal, and the last segment holds more than its head                            | refused |
 * | predecessor-short        | it has no seal, and its valid end is not the length that the last head names             | refused |
 * | mark-after-seal          | it has no seal, and a valid mark of this log follows invalid bytes                       | refused |
 * | broken-fold              | the records contradict each other or the marks                                           | refused |
 * | snapshot                 | the marker's snapshot file is missing or invalid                                         | refused |
 * | rotation-head            | the last segment has no valid batch, the one before it is valid to its end, unsealed     | torn head truncated; head and seal written |
 * | rotation-seal            | the last segment holds only its head (torn bytes may follow); the seal before it is missing or torn | truncated; seal written |
 * | torn-batch               | invalid bytes at the end of the last segment, after its head                             | truncated |
 * | sound                    | none of these                                                                            | opened as it is |
 */
export interface Facts {
  listed: boolean
  /** The segment files of the group. */
  files: 'none' | 'segment 0' | 'others'
  /** Not listed: there are bytes after segment 0's head. */
  beyondHead: boolean
  /** The first problem in the segments before the last two. */
  earlier: 'sound' | 'unsound' | 'no head' | 'no seal' | 'after seal' | 'seal elsewhere'
  gap: boolean
  /** The segment before the last one. */
  previous: 'none' | 'no head' | 'head'
  previousSeal: Seal
  previousInvalid: Invalid
  /** It ends where the head of the last segment says: at its seal, or at its last valid byte if it has no seal. */
  previousEndsAsNamed: boolean
  /** The valid batches of the last segment: none, a first one that is not a head, only its head, or more. */
  last: 'none' | 'no head' | 'head' | 'used'
  lastSeal: Seal
  lastInvalid: Invalid
  fold: 'sound' | 'broken'
  snapshot: 'none' | 'sound' | 'bad'
}

/** `last batch`: the last valid batch is a seal. `batch after`: a valid batch follows a seal. */
type Seal = 'none' | 'last batch' | 'batch after'
/** `mark after`: invalid bytes, followed by a valid mark of this log. */
type Invalid = 'no' | 'yes' | 'mark after'

export type Place =
  | 'segment 0'
  | 'earlier'
  | 'gap'
  | 'previous begin'
  | 'previous end'
  | 'previous seal'
  | 'previous named'
  | 'last begin'
  | 'last end'
  | 'last seal'
  | 'fold'
  | 'snapshot'

export type Decision =
  | {do: 'birth'}
  /** Refused; `at` is the position that the error reports. */
  | {do: 'refuse'; at: Place}
  /** Opened, after truncating invalid bytes in these segments and completing an interrupted rotation. */
  | {do: 'open'; cut: ReadonlyArray<'previous' | 'last'>; write: ReadonlyArray<'head' | 'seal'>}

export interface Rule {
  name: string
  when(f: Facts): boolean
  does: Decision
}

const refuse = (at: Place): Decision => ({do: 'refuse', at})
const hasHead = (f: Facts): boolean => f.last === 'head' || f.last === 'used'

export const RULES: readonly Rule[] = [
  {name: 'birth', when: f => !f.listed && f.files !== 'others' && !f.beyondHead, does: {do: 'birth'}},
  {name: 'unlisted-more', when: f => !f.listed, does: refuse('segment 0')},
  {name: 'listed-nothing', when: f => f.files === 'none', does: refuse('segment 0')},
  {name: 'earlier-unsound', when: f => f.earlier === 'unsound', does: refuse('earlier')},
  {name: 'earlier-no-head', when: f => f.earlier === 'no head', does: refuse('earlier')},
  {name: 'earlier-no-seal', when: f => f.earlier === 'no seal', does: refuse('earlier')},
  {name: 'earlier-after-seal', when: f => f.earlier === 'after seal', does: refuse('earlier')},
  {name: 'earlier-seal-elsewhere', when: f => f.earlier === 'seal elsewhere', does: refuse('earlier')},
  {name: 'gap', when: f => f.gap, does: refuse('gap')},
  {name: 'mark-after', when: f => f.lastInvalid === 'mark after', does: refuse('last end')},
  {name: 'first-head', when: f => f.previous === 'none' && f.last === 'none', does: refuse('last begin')},
  {name: 'no-head', when: f => f.last === 'no head', does: refuse('last begin')},
  {name: 'previous-no-head', when: f => f.previous === 'no head', does: refuse('previous begin')},
  {name: 'after-seal', when: f => f.lastSeal === 'batch after', does: refuse('last seal')},
  {name: 'previous-after-seal', when: f => f.previousSeal === 'batch after', does: refuse('previous seal')},
  {name: 'sealed-last', when: f => f.lastSeal === 'last batch', does: refuse('last end')},
  {
    name: 'unsound-before-torn-head',
    when: f => f.last === 'none' && f.previousInvalid !== 'no',
    does: refuse('previous end'),
  },
  {
    name: 'seal-before-torn-head',
    when: f => f.last === 'none' && f.previousSeal === 'last batch',
    does: refuse('last begin'),
  },
  {
    name: 'unsound-after-seal',
    when: f => f.previousSeal === 'last batch' && f.previousInvalid !== 'no',
    does: refuse('previous end'),
  },
  {
    name: 'seal-elsewhere',
    when: f => f.previousSeal === 'last batch' && !f.previousEndsAsNamed,
    does: refuse('previous named'),
  },
  {
    name: 'unsealed-before-used',
    when: f => f.previous === 'head' && f.previousSeal === 'none' && f.last === 'used',
    does: refuse('previous end'),
  },
  {
    name: 'predecessor-short',
    when: f => f.previous === 'head' && f.previousSeal === 'none' && hasHead(f) && !f.previousEndsAsNamed,
    does: refuse('previous named'),
  },
  {
    name: 'mark-after-seal',
    when: f => f.previousSeal === 'none' && f.previousInvalid === 'mark after',
    does: refuse('previous end'),
  },
  {name: 'broken-fold', when: f => f.fold === 'broken', does: refuse('fold')},
  {name: 'snapshot', when: f => f.snapshot === 'bad', does: refuse('snapshot')},
  {name: 'rotation-head', when: f => f.last === 'none', does: {do: 'open', cut: ['last'], write: ['head', 'seal']}},
  {
    name: 'rotation-seal',
    when: f => f.previous === 'head' && f.previousSeal === 'none',
    does: {do: 'open', cut: ['last', 'previous'], write: ['seal']},
  },
  {name: 'torn-batch', when: f => f.lastInvalid === 'yes', does: {do: 'open', cut: ['last'], write: []}},
  {name: 'sound', when: () => true, does: {do: 'open', cut: [], write: []}},
]

/** The rule that decides. The last one always applies. */
export function decide(facts: Facts): Rule {
  return RULES.find(rule => rule.when(facts)) as Rule
}
