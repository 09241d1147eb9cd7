// ext4 and XFS list a directory in no useful order, and tmpfs in that of creation. There, a recovery that forgets to
// sort its files would work by luck.
import {opendirSync, renameSync} from 'node:fs'
import {crc32} from '../../../base/crc32.ts'
import {pathBytes} from '../../../base/io/node/file-names.ts'

/**
 * Gives the entries of a directory on tmpfs the order of their hashes, or its reverse. A rename moves one to the end.
 */
export function listInHashOrder(dir: string): void {
  const prefix = Buffer.concat([pathBytesOf(dir), Buffer.from('/')])
  const listed = listingOf(dir).map(name => ({name, hash: crc32(name)}))
  const isSorted = (sign: number): boolean =>
    listed.every(({hash}, at) => at === 0 || sign * (hash - listed[at - 1].hash) >= 0)
  if (isSorted(1) || isSorted(-1)) return
  const temporary = Buffer.concat([prefix, Buffer.from('.chronik-reordering')])
  for (const {name} of listed.sort((a, b) => a.hash - b.hash)) {
    const path = Buffer.concat([prefix, name])
    renameSync(path, temporary)
    renameSync(temporary, path)
  }
}

function pathBytesOf(path: string): Buffer {
  return Buffer.from(pathBytes(path))
}

/** Unlike `readdirSync`, it does not sort the names. */
function listingOf(dir: string): Buffer[] {
  const names: Buffer[] = []
  const handle = opendirSync(pathBytes(dir), {encoding: 'latin1'})
  try {
    for (let entry = handle.readSync(); entry; entry = handle.readSync()) names.push(Buffer.from(entry.name, 'latin1'))
  } finally {
    handle.closeSync()
  }
  return names
}
