// KRaft keeps the epoch and the vote in `quorum-state`. It does not store the high watermark.
import {messageOf, UsageError} from '../../../base/errors.ts'
import {linkedFiles} from '../../../base/io/node/linked-files.ts'
import {hardStateWords} from '../../../checks/words.ts'
import {type QuorumState, readQuorumState} from '../../../engines/kafka/disk/files.ts'
import {currentFiles, type Entry} from '../../../engines/kafka/disk/volume.ts'
import {sizesOf} from '../../../engines/wal/reread.ts'
import type {Inspection, Source, StoredState} from '../inspector.ts'
import {nodeDirs} from '../targets.ts'
import {type KafkaSource, kafkaSources} from './sources.ts'

export function storedStates(inspection: Inspection): Array<Source<StoredState>> {
  const nodes = [...nodeDirs(inspection.dir)]
  const states = kafkaSources(inspection, 'metadata').flatMap(source =>
    currentFiles(source.folder, 'quorum-state').map(file => {
      const node = nodes.find(([, dir]) => file.path.startsWith(`${dir}/`))?.[0]
      return {
        read: () => readState({...source, node}, file),
        version: () => (node === undefined ? sizesOf(linkedFiles, file.path) : undefined),
      }
    }),
  )
  if (states.length === 0) throw new UsageError('No quorum-state file found. Only the KRaft metadata log has one.')
  return states
}

function readState({label, node, broker, folder}: KafkaSource, file: Entry): StoredState {
  const place = {file: file.path, at: 0}
  const owner = {label, node, group: folder.name.replace(/-(\d+)$/, '/$1')}
  const json = {broker, group: folder.name}
  const failed = (verdict: 'CORRUPT' | 'UNREADABLE', why: string): StoredState => {
    return {...owner, problem: {verdict, why: `${file.name}: ${why}`}, json: {...json, damage: [{...place, why}]}}
  }
  let stored: QuorumState | string
  try {
    stored = readQuorumState(linkedFiles, file.path)
  } catch (error) {
    return failed('UNREADABLE', file.error ?? messageOf(error))
  }
  if (typeof stored === 'string') return failed('CORRUPT', stored)
  const {leaderEpoch: term, leaderId, votedId} = stored
  // `vote` and `leader` use 0 for "none", as for every engine. `votedId` and `leaderId` are Kafka's own values.
  const state = {term, vote: Math.max(0, votedId), ...place}
  return {
    ...owner,
    state,
    text: {
      state: `term ${term} vote ${nodeText(votedId)} commit -`,
      live: live =>
        live.vote === 0 && votedId !== 0 ? `term ${live.term} vote none commit ${live.commit}` : hardStateWords(live),
      note: `leader ${nodeText(leaderId)}`,
    },
    json: {...json, disk: {...state, commit: null, leader: Math.max(0, leaderId), votedId, leaderId}},
  }
}

/** In Kafka, 0 is a node ID like any other. */
function nodeText(id: number): string {
  return id < 0 ? 'none' : String(id)
}
