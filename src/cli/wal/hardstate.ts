// `hardstate`.
import {EXIT, type ExitCode} from '../../base/errors.ts'
import type {GroupName, NodeId} from '../../base/ids.ts'
import {hardStateWords} from '../../checks/words.ts'
import {readSettled} from '../../engines/wal/reread.ts'
import {Printer} from '../render/printer.ts'
import {sanitise} from '../render/sanitise.ts'
import {columns} from '../terminal.ts'
import type {Inspection, Inspector, LiveState, Source, StateRecord, StoredState} from './inspector.ts'
import {position} from './text.ts'
import {exitOfVerdicts, type StateVerdict, stateVerdict} from './verdicts.ts'

/** The state in a node's memory; undefined if the node is not running. */
type ReadLiveState = (node: NodeId, group: GroupName) => Promise<LiveState | undefined>

interface Row extends StoredState {
  live?: LiveState
  verdict?: StateVerdict
}

export async function hardState(inspector: Inspector, inspection: Inspection, live: ReadLiveState): Promise<ExitCode> {
  const rows = await readSettled<Source<StoredState>, Row>(inspector.storedStates(inspection), {
    read: async source => rowOf(await source.read(), live),
    isSuspect: row => row.verdict === 'DIFFERS' || row.problem !== undefined,
    version: source => source.version(),
  })
  if (inspection.asJson) for (const row of rows) inspection.json(jsonOf(row))
  else inspection.out(columns([['NODE', 'ON DISK', 'WHERE', 'LIVE', ''], ...rows.map(cellsOf)]))
  const problems = rows.flatMap(row => row.problem?.verdict ?? [])
  return rows.some(row => row.verdict === 'DIFFERS') ? EXIT.failed : exitOfVerdicts(problems, false)
}

export async function printHistory(records: Iterable<StateRecord>, {asJson}: Inspection): Promise<ExitCode> {
  const printer = new Printer()
  if (!asJson) await printer.line('NODE  TERM  VOTE  COMMIT  WHERE')
  for (const record of records) await printer.line(asJson ? JSON.stringify(record) : historyLine(record))
  await printer.flush()
  return EXIT.ok
}

function historyLine(record: StateRecord): string {
  const {node, term, vote, voteId = vote, commit} = record
  const numbers = [term, voteId, commit ?? '-'].map((n, i) => String(n).padStart([4, 4, 6][i]))
  return sanitise([(node === undefined ? '-' : `n${node}`).padEnd(4), ...numbers, position(record)].join('  '))
}

async function rowOf(stored: StoredState, readLive: ReadLiveState): Promise<Row> {
  const {node, group} = stored
  const live = node === undefined || group === undefined ? undefined : await readLive(node, group)
  return {...stored, live, verdict: stateVerdict(stored, live)}
}

function cellsOf(row: Row): string[] {
  const {label, state, live, text} = row
  return [
    label,
    state ? (text?.state ?? hardStateWords(state)) : 'none',
    state ? position(state) : '-',
    live ? (text?.live ?? hardStateWords)(live) : '-',
    [verdictText(row), text?.note].filter(Boolean).join(', '),
  ].map(cell => sanitise(cell))
}

function verdictText({problem, verdict}: Row): string | undefined {
  if (problem) return `${problem.verdict === 'CORRUPT' ? 'DAMAGED' : problem.verdict} ${problem.why}`
  return verdict === 'ahead' ? 'ahead (normal: commit is written lazily)' : verdict
}

function jsonOf({node, group, live, verdict, json}: Row): object {
  return {node, group, disk: null, live: live ?? null, verdict: verdict ?? null, ...json}
}
