// Vault keeps its state in the bolt file `vault.db`, and gives the library that file as its only snapshot. It deletes
// everything in `raft/snapshots` when it starts.
import {dirname, join} from 'node:path'
import {isWithin, linkedFiles} from '../../base/io/node/linked-files.ts'
import {Message, unlessMalformed} from '../../protocol/protobuf-message.ts'
import type {ReadCache} from '../disk/read-cache.ts'
import {affectsBoltFile, checkPages, readBucket} from './bolt-file.ts'
import {CANNOT_TELL, type CheckedSnapshots, type Damage, type Snapshot, type SnapshotStore} from './store.ts'
import {serversText} from './summaries.ts'

export const VAULT_DB = 'vault.db'

export function vaultSnapshots(file: string, cache: ReadCache): SnapshotStore {
  const check = (): CheckedSnapshots => cache.ofPath(file, 'state', () => readState(file))
  return {
    list: () => [check().restored ?? []].flat(),
    check,
    files: () => (readState(file).isUnknown ? [] : [checkPages(file, "Vault's encrypted data")]),
    isLeftOver: other => isWithin(other, join(dirname(file), 'raft/snapshots')),
    isAffectedBy: change => affectsBoltFile(file, change, cache),
  }
}

/** Vault fills the file before it creates its log. */
function emptied(file: string): Damage | undefined {
  if (linkedFiles.stat(file)?.size !== 0 || !linkedFiles.stat(join(dirname(file), 'raft'))) return undefined
  return {file, problem: 'corrupt', why: 'the file is empty', nextStart: CANNOT_TELL}
}

function readState(file: string): CheckedSnapshots {
  const {pairs, damage = emptied(file)} = readBucket(file, 'config')
  if (damage) return {items: [damage], skipped: [], isUnknown: true}
  const latest = pairs.get('latest_indexes')
  if (!latest) return {items: [], skipped: []}
  const restored = unlessMalformed((): Snapshot => {
    const applied = new Message(latest.value)
    const servers = new Message(pairs.get('latest_config')?.value ?? Buffer.alloc(0)).messages(2)
    const Servers = servers.map(one => ({Suffrage: one.number(1), ID: one.bytes(2), Address: one.bytes(3)}))
    const place = {file, at: latest.at, bytes: latest.value.length}
    return {...place, term: applied.number(1), index: applied.number(2), summary: serversText({Servers})}
  })
  if (restored) return restored.index > 0 ? {items: [restored], restored, skipped: []} : {items: [], skipped: []}
  const why = 'its applied index or its configuration is malformed'
  return {items: [{file, at: latest.at, problem: 'corrupt', why, nextStart: CANNOT_TELL}], skipped: [], isUnknown: true}
}
