import type {GroupState} from '../../../base/contracts/node-state.ts'
import {reportedIndexes} from '../../../base/contracts/reported-indexes.ts'
import {UsageError} from '../../../base/errors.ts'

/** The fields that `--when` can test, in one node's reported state of one group. */
const FIELDS: Record<string, (g: GroupState) => number> = {
  'hardstate.term': g => g.term,
  // No condition matches a node that does not report the field.
  'hardstate.vote': g => g.vote ?? Number.NaN,
  'hardstate.commit': g => reportedIndexes(g).commit ?? Number.NaN,
  // The last fsynced entry, so entry N is durably in its log.
  'entry.index': g => reportedIndexes(g).synced ?? Number.NaN,
  applied: g => reportedIndexes(g).applied ?? Number.NaN,
}
const ROLES = ['follower', 'pre-candidate', 'candidate', 'leader']

/**
 * Parses `hardstate.term>=3`, `entry.index=120` or `role=candidate` into a predicate. For an index, `=` means that it
 * has been reached.
 */
export function whenHolds(text: string): (g: GroupState) => boolean {
  const [, field, op, value] = /^\s*([a-z.]+)\s*(>=|=|>)\s*([a-z0-9-]+)\s*$/.exec(text) ?? []
  if (field === 'role' && op === '=' && ROLES.includes(value)) return g => g.role === value
  const read = Object.hasOwn(FIELDS, field ?? '') ? FIELDS[field] : undefined
  if (!read || !/^\d{1,15}$/.test(value ?? ''))
    throw new UsageError(
      `--when '${text}': expected a condition such as hardstate.term>=3, entry.index=120 or role=candidate. Fields: ${[...Object.keys(FIELDS), 'role'].join(' ')}`,
    )
  const wanted = Number(value)
  const passes = field === 'entry.index' || field === 'applied' || field === 'hardstate.commit'
  switch (op) {
    case '>':
      return g => read(g) > wanted
    case '>=':
      return g => read(g) >= wanted
    default:
      return g => (passes ? read(g) >= wanted : read(g) === wanted)
  }
}
