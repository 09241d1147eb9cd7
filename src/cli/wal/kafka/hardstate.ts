import {EXIT, type ExitCode, messageOf, UsageError} from '../../../base/errors.ts'
import {type QuorumState, readQuorumState} from '../../../inspect/kafka/files.ts'
import {currentFiles, type Entry} from '../../../inspect/kafka/volume.ts'
import {readSettled} from '../../../inspect/reread.ts'
import {nodeFiles} from '../../../io/node/read-only-files.ts'
import {hardStateWords} from '../../../judge/words.ts'
import {sanitise} from '../../render/sanitise.ts'
import {columns} from '../../terminal.ts'
import type {HardStateOptions, Inspection, LiveState} from '../inspector.ts'
import {nodeDirs} from '../targets.ts'
import {type KafkaSource, kafkaSources} from './sources.ts'

interface StateFile extends KafkaSource {
  file: Entry
}

interface Row extends StateFile {
  /** A string if the file cannot be read. */
  state: QuorumState | string
  live?: LiveState
  verdict?: 'same' | 'DIFFERS' | 'damaged' | 'unknown'
}

const isFailure = ({verdict}: Row): boolean => verdict === 'DIFFERS' || verdict === 'damaged'

/** KRaft keeps the epoch and the vote in `quorum-state`. It does not store the high watermark. */
export async function hardState(inspection: Inspection, options: HardStateOptions): Promise<ExitCode> {
  const nodes = [...nodeDirs(inspection.dir)]
  const files = kafkaSources(inspection, 'metadata').flatMap(source =>
    currentFiles(source.folder, 'quorum-state').map((file): StateFile => {
      return {...source, file, node: nodes.find(([, dir]) => file.path.startsWith(`${dir}/`))?.[0]}
    }),
  )
  if (files.length === 0) throw new UsageError('No quorum-state file found. Only the KRaft metadata log has one.')
  const rows = await readSettled<StateFile, Row>(files, {
    read: file => readRow(file, options),
    isSuspect: row => isFailure(row) && row.live !== undefined,
    version: () => undefined,
  })
  if (inspection.asJson) for (const row of rows) inspection.json(rowJson(row))
  else inspection.out(columns([['NODE', 'ON DISK', 'WHERE', 'LIVE', ''], ...rows.map(cells)]))
  if (rows.some(isFailure)) return EXIT.failed
  return rows.some(row => row.verdict === 'unknown') ? EXIT.environment : EXIT.ok
}

async function readRow(source: StateFile, {liveState}: HardStateOptions): Promise<Row> {
  let state: Row['state']
  try {
    state = readQuorumState(nodeFiles, source.file.path)
  } catch (error) {
    return {...source, state: source.file.error ?? messageOf(error), verdict: 'unknown'}
  }
  const group = source.folder.name.replace(/-(\d+)$/, '/$1')
  const live = source.node === undefined ? undefined : await liveState(source.node, group)
  if (typeof state === 'string') return {...source, state, live, verdict: 'damaged'}
  // In the live state, 0 means no vote.
  const vote = Math.max(0, state.votedId)
  const verdict = live && (state.leaderEpoch === live.term && vote === (live.vote ?? vote) ? 'same' : 'DIFFERS')
  return {...source, state, live, verdict}
}

/** In Kafka, 0 is a node ID like any other. */
const nodeText = (id: number): string => (id < 0 ? 'none' : String(id))

function cells({label, file, live, state, verdict}: Row): string[] {
  const where = `${sanitise(file.name)}@0`
  if (typeof state === 'string') {
    const why = `${verdict === 'damaged' ? 'DAMAGED' : 'UNREADABLE'}: ${sanitise(state)}`
    return [label, 'none', where, live ? hardStateWords(live) : '-', why]
  }
  const hasNoVote = live?.vote === 0 && state.votedId !== 0
  return [
    label,
    `term ${state.leaderEpoch} vote ${nodeText(state.votedId)} commit -`,
    where,
    !live ? '-' : hasNoVote ? `term ${live.term} vote none commit ${live.commit}` : hardStateWords(live),
    `${verdict ? `${verdict}, ` : ''}leader ${nodeText(state.leaderId)}`,
  ]
}

function rowJson({file, folder, live, node, broker, state, verdict}: Row): object {
  const place = {file: file.path, at: 0}
  const row = {node, broker, group: folder.name, disk: null, live: live ?? null, verdict: verdict ?? null}
  if (typeof state === 'string') return {...row, damage: [{...place, why: state}]}
  const {leaderEpoch: term, leaderId, votedId} = state
  // `vote` and `leader` use 0 for "none", as for every engine. `votedId` and `leaderId` are Kafka's own values.
  const disk = {term, vote: Math.max(0, votedId), commit: null, leader: Math.max(0, leaderId), votedId, leaderId}
  return {...row, disk: {...disk, ...place}}
}
