import type {FirstMembers} from '../../../base/contracts/first-members.ts'
import {METADATA_GROUP, METADATA_TOPIC} from '../../../base/ids.ts'
import type {Io} from '../../../base/io/ports.ts'
import type {Group} from '../group/group.ts'
import type {Groups} from '../group/groups.ts'
import type {MetadataMachine} from './machine.ts'

export const METADATA_DIR = `wal/__meta/${METADATA_TOPIC}/0`
export const METADATA_SNAPSHOT_DIR = `wal/__meta/${METADATA_TOPIC}/snapshots`

/**
 * Opens the metadata group from its log, or creates it, and logs what recovery found in the phrases that people search
 * for. Undefined when its log is damaged.
 */
export async function openMetadata(
  io: Pick<Io, 'disk' | 'log'>,
  {voters, observers}: FirstMembers,
  groups: Groups,
  machine: MetadataMachine,
): Promise<Group | undefined> {
  io.log('INFO', `Starting Raft WAL recovery from "${METADATA_DIR}"`)
  if ((await io.disk.list(METADATA_DIR)).length === 0)
    io.log('INFO', 'No Raft WAL directory found - starting with empty state')
  const group = await groups.open({
    name: METADATA_GROUP,
    topic: METADATA_TOPIC,
    topicId: '',
    partition: 0,
    dir: METADATA_DIR,
    snapshotDir: METADATA_SNAPSHOT_DIR,
    voters,
    learners: observers,
    machine,
    compacted: true,
  })
  if (!group) return undefined
  const {report} = group.log
  for (const cut of report.cuts) io.log('WARN', `cut ${cut.bytes} bytes at ${cut.file}@${cut.at}: ${cut.why}`)
  if (!report.born) {
    io.log('INFO', `Recovered ${report.entries} Raft entries (index ${report.firstIndex}-${report.lastIndex})`)
    io.log('INFO', `Recovered HardState: term=${report.term}, vote=${report.vote}, commit=${report.commit}`)
  }
  io.log('INFO', 'Raft WAL storage initialized (persistent)')
  return group
}
