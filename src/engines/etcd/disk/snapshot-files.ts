// A `.snap` file holds a CRC-32C and a Raft snapshot with the members. The keys are in the database.
import {crc32c} from '../../../base/crc32c.ts'
import {contentOf} from '../../../base/io/node/live-files.ts'
import {Message, unlessMalformed} from '../../../protocol/protobuf-message.ts'
import {numbersOf} from './layout.ts'

export interface SnapshotFile {
  file: string
  bytes: number
  /** From the name, if the file is damaged. */
  index: number
  term: number
  voters: string[]
  damage?: string
}

export function readSnapshotFiles(paths: readonly string[]): SnapshotFile[] {
  return paths.flatMap(file => {
    const bytes = contentOf(file)
    if (!bytes) return []
    const [term, index] = numbersOf(file)
    const decoded = unlessMalformed(() => decode(new Message(bytes))) ?? {damage: 'not a complete snapshot'}
    return {file, bytes: bytes.length, term, index, voters: [], ...decoded}
  })
}

function decode(envelope: Message): Partial<SnapshotFile> {
  if (envelope.bytes(2).length === 0) return {damage: 'the snapshot is empty'}
  if (envelope.number(1) !== crc32c(envelope.bytes(2))) return {damage: 'the CRC-32C does not match'}
  const metadata = envelope.message(2).message(2)
  return {voters: metadata.message(1).ids(1), index: metadata.number(2), term: metadata.number(3)}
}
