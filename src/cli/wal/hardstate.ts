// `hardstate`.
import {EXIT, type ExitCode, messageOf, UsageError} from '../../base/errors.ts'
import type {GroupName, Index, NodeId, Term} from '../../base/ids.ts'
import {groupedBy} from '../../base/lists.ts'
import {hardStateWords} from '../../checks/words.ts'
import type {DecodedHardState, DecodedLog, Replica} from '../../engines/disk/reader.ts'
import {readSettled} from '../../engines/disk/reread.ts'
import {damageText, position} from '../../engines/disk/text.ts'
import {sanitise} from '../render/sanitise.ts'
import {columns} from '../terminal.ts'
import {type Inspection, pathOf, reopened, replicasOf} from './inspection.ts'
import {exitOfVerdicts} from './verdicts.ts'

interface LiveState {
  term: Term
  /** The vote and the commit index are absent if the node does not report them. */
  vote?: NodeId
  commit?: Index
}

/** The state in a node's memory; undefined if the node is not running. */
type ReadLiveState = (node: NodeId, group: GroupName) => Promise<LiveState | undefined>

/** The term, vote and commit index on one disk. */
interface StoredState {
  /** Its file is an absolute path. */
  state?: DecodedHardState
  problem?: {verdict: 'CORRUPT' | 'UNREADABLE' | 'UNKNOWN'; why: string}
  note?: string
  /** `disk`, and the fields of `--json` that only this format has. */
  json: object
}

interface Row extends StoredState, Pick<Replica, 'label' | 'node'> {
  group: GroupName
  live?: LiveState
  verdict?: 'same' | 'ahead' | 'DIFFERS' | 'damaged' | 'unknown'
}

export async function hardState(inspection: Inspection, readLive: ReadLiveState): Promise<ExitCode> {
  const rows = await readSettled<Replica, Row>(holdersOfState(inspection), {
    async read(replica, previous) {
      const {label, node, log} = replica
      const stored = storedState(replica, () => (previous && reopened(inspection.reader, replica)) || log)
      const live = node === undefined ? undefined : await readLive(node, log.group)
      return {...stored, label, node, group: log.group, live, verdict: verdictOf(stored, live)}
    },
    isSuspect: row => row.verdict === 'DIFFERS' || row.problem !== undefined,
    // A node's memory can change while its files do not.
    version: ({node, log}) => (node === undefined ? log.version?.() : undefined),
  })
  if (inspection.asJson) for (const row of rows) inspection.json(jsonOf(row))
  else inspection.out(columns([['NODE', 'ON DISK', 'WHERE', 'LIVE', ''], ...rows.map(cellsOf)]))
  const problems = rows.flatMap(row => row.problem?.verdict ?? [])
  return rows.some(row => row.verdict === 'DIFFERS') ? EXIT.failed : exitOfVerdicts(problems, false)
}

/**
 * A reader that describes its states gets a row for each log. Otherwise, the first log with a state stands
 * for a path.
 */
function holdersOfState(inspection: Inspection): Replica[] {
  const all = replicasOf(inspection, 'default')
  const possible = all.filter(({log}) => log.whyNoHardState === undefined)
  if (possible.length === 0) throw new UsageError(sanitise(all[0].log.whyNoHardState ?? ''))
  return [...groupedBy(possible, ({path}) => path).values()].flatMap(own =>
    own.length === 1 || own[0].log.describeHardState ? own : (own.find(hasState) ?? own[0]),
  )
}

function hasState(replica: Replica): boolean {
  const {state, problem} = storedState(replica, () => replica.log)
  return state !== undefined || problem !== undefined
}

function storedState(replica: Replica, open: () => DecodedLog): StoredState {
  const absolute = <Found extends {file: string}>(found: Found): Found => ({
    ...found,
    file: pathOf(replica, found.file),
  })
  try {
    const log = open()
    const state = log.hardState && absolute(log.hardState)
    const damage = log.hardStateProblem && absolute(log.hardStateProblem)
    const unsure = damage?.isUnreadable ? 'UNREADABLE' : 'UNKNOWN'
    const problem =
      damage && ({verdict: damage.problem === 'corrupt' ? 'CORRUPT' : unsure, why: damageText(damage)} as const)
    const usual = {...(state && {disk: {...state, commit: state.commit ?? null}}), damage: damage && [damage]}
    const {json = usual, note} = log.describeHardState?.() ?? {}
    return {state, problem, note, json}
  } catch (error) {
    const why = messageOf(error)
    return {problem: {verdict: 'UNKNOWN', why}, json: {error: why}}
  }
}

/** Undefined if there is no live state to compare with. */
function verdictOf({state, problem}: StoredState, live: LiveState | undefined): Row['verdict'] {
  if (problem) return problem.verdict === 'CORRUPT' ? 'damaged' : 'unknown'
  if (!live) return undefined
  const {term, vote, commit} = state ?? {term: 0, vote: 0, commit: 0}
  const aheadBy = commit === undefined || live.commit === undefined ? 0 : live.commit - commit
  if (term !== live.term || vote !== (live.vote ?? vote) || aheadBy < 0) return 'DIFFERS'
  return aheadBy > 0 ? 'ahead' : 'same'
}

function cellsOf(row: Row): string[] {
  const {label, state, live, note} = row
  // Kafka can have a node 0, which a live state cannot tell from no vote.
  const voteId = live?.vote === 0 && state?.voteId === 0 ? 0 : undefined
  return [
    label,
    state ? hardStateWords(state) : 'none',
    state ? position(state) : '-',
    live ? hardStateWords({...live, voteId}) : '-',
    [verdictText(row), note].filter(Boolean).join(', '),
  ].map(cell => sanitise(cell))
}

function verdictText({problem, verdict}: Row): string | undefined {
  if (problem) return `${problem.verdict} ${problem.why}`
  return verdict === 'ahead' ? 'ahead (normal: commit is written lazily)' : verdict
}

function jsonOf({node, group, live, verdict, json}: Row): object {
  return {node, group, disk: null, live: live ?? null, verdict: verdict ?? null, ...json}
}
