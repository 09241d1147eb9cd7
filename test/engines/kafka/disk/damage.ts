import {mkdirSync, readdirSync} from 'node:fs'
import {METADATA_LOG} from '../../../../src/engines/kafka/disk/names.ts'
import type {Reaction, Verdict} from '../../../../src/engines/kafka/disk/verify/findings.ts'
import {fileName, orders, type Volume} from './volume.ts'

/** `apply` returns the file that `wal verify` must name. The differential test confirms `action` with Kafka. */
type Damage = [name: string, verdict: Verdict, action: Reaction['action'] | undefined, apply: (v: Volume) => string]

const EPOCHS = 'orders-0/leader-epoch-checkpoint'
const TOPIC_ID = 'orders-0/partition.metadata'
const QUORUM_STATE = `${METADATA_LOG}/quorum-state`
const OTHER_ID = 'version: 0\ntopic_id: Hy49TFtqR5iHdmVUQzIhEA'
const FOOTER_BYTES = 75
const snapshot = (v: Volume): string => v.metadata('checkpoint').at(-1)!
const metadata = (v: Volume, n: number): string => v.metadata('log').at(n)!

export const DAMAGE: Damage[] = [
  ['torn tail after a crash', 'TORN', 'truncates', v => v.crash(20).cut(orders(20), 7)],
  ['zeros at the end after a crash', 'TORN', 'truncates', v => v.crash(20).appendZeros(orders(20), 512)],
  ['bit flip above the recovery point', 'CORRUPT', 'truncates', v => v.crash(10).flip(orders(10), -3)],
  ['bit flip below the recovery point', 'CORRUPT', 'none', v => v.crash(20).flip(orders(10), -3)],
  ['bit flip after a clean shutdown', 'CORRUPT', 'none', v => v.flip(orders(20), 70)],
  ['zeros at the end after a clean shutdown', 'CORRUPT', 'refuses-to-start', v => v.appendZeros(orders(20), 512)],
  ['truncated flushed segment', 'CORRUPT', 'none', v => v.cut(orders(0), 7)],
  [
    'bit flip in a segment without an index',
    'CORRUPT',
    'truncates',
    v => v.remove(orders(10, 'index')) && v.flip(orders(10), -3),
  ],
  ['missing middle segment', 'CORRUPT', 'none', v => v.removeSegment(orders(10)) && orders(20)],
  ['missing last segment', 'CORRUPT', 'truncates', v => v.removeSegment(orders(20)) && orders(10)],
  ['index without its segment', 'CORRUPT', 'repairs', v => v.remove(orders(0)) && orders(0, 'index')],
  ['missing partition directory', 'CORRUPT', 'repairs', v => v.remove('payments-0')],
  [
    'log start offset beyond the end',
    'CORRUPT',
    'truncates',
    v => v.write('log-start-offset-checkpoint', '0\n1\norders 0 99\n') && orders(20),
  ],
  ['wrong position in a flushed index', 'CORRUPT', 'none', v => v.flip(orders(0, 'index'), 7)],
  ['wrong position in an unflushed index', 'TORN', 'repairs', v => v.crash(20).flip(orders(20, 'index'), 7)],
  ['wrong timestamp in a time index', 'CORRUPT', 'none', v => v.flip(orders(0, 'timeindex'), 7)],
  ['missing transaction index', 'CORRUPT', 'none', v => v.remove(`payments-0/${fileName(0, 'txnindex')}`)],
  [
    'wrong last stable offset in a transaction index',
    'CORRUPT',
    'none',
    v => v.flip(`payments-0/${fileName(0, 'txnindex')}`, 31),
  ],
  ['bit flip in a producer snapshot', 'CORRUPT', 'repairs', v => v.flip(orders(30, 'snapshot'), 3)],
  ['malformed epoch checkpoint', 'CORRUPT', 'fails-log-dir', v => v.write(EPOCHS, Buffer.alloc(12))],
  ['wrong offset in the epoch checkpoint', 'CORRUPT', 'none', v => v.replace(EPOCHS, / 15/, ' 12')],
  [
    'malformed recovery points',
    'CORRUPT',
    'fails-log-dir',
    v => v.write('recovery-point-offset-checkpoint', Buffer.alloc(40)),
  ],
  [
    'malformed high watermarks',
    'CORRUPT',
    'fails-log-dir',
    v => v.write('replication-offset-checkpoint', '0\n2\norders 0 30\n'),
  ],
  ['invalid UTF-8 in a topic name', 'CORRUPT', 'fails-log-dir', v => v.flip('replication-offset-checkpoint', 5, 0x80)],
  ['malformed cleaner offsets', 'CORRUPT', 'fails-log-dir', v => v.write('cleaner-offset-checkpoint', '7\n')],
  ['wrong topic ID', 'CORRUPT', 'discards-partition', v => v.write(TOPIC_ID, OTHER_ID)],
  ['missing partition.metadata', 'CORRUPT', 'discards-partition', v => v.remove(TOPIC_ID)],
  ['empty partition.metadata', 'CORRUPT', 'refuses-to-start', v => v.write(TOPIC_ID, '')],
  ['missing meta.properties', 'CORRUPT', 'refuses-to-start', v => v.remove('meta.properties')],
  ['missing cluster ID', 'CORRUPT', 'refuses-to-start', v => v.replace('meta.properties', /cluster.id=.*/, '')],
  [
    'lost+found',
    'CORRUPT',
    'refuses-to-start',
    v => mkdirSync(v.path('lost+found'), {recursive: true})! && 'lost+found',
  ],
  [
    'copy of a segment named *.log',
    'CORRUPT',
    'refuses-to-start',
    v => v.write('orders-0/backup.log', v.read(orders(0))),
  ],
  ['empty bootstrap.checkpoint', 'CORRUPT', 'refuses-to-start', v => v.write('bootstrap.checkpoint', '')],
  ['torn metadata log', 'TORN', 'truncates', v => v.cut(metadata(v, -1), 7)],
  ['bit flip in the metadata log', 'CORRUPT', 'truncates', v => v.flip(metadata(v, -2), -3)],
  ['missing metadata segment', 'CORRUPT', 'none', v => metadata(v.removeSegment(metadata(v, -2)), -1)],
  [
    'metadata log without its start',
    'CORRUPT',
    'refuses-to-start',
    v => {
      for (const file of v.metadata('checkpoint')) v.remove(file)
      return metadata(v.removeSegment(metadata(v, 0)), 0)
    },
  ],
  ['empty snapshot', 'CORRUPT', 'refuses-to-start', v => v.write(snapshot(v), '')],
  ['snapshot without a footer', 'CORRUPT', 'none', v => v.cut(snapshot(v), FOOTER_BYTES)],
  ['snapshot that ends inside a batch', 'CORRUPT', 'none', v => v.cut(snapshot(v), 7)],
  ['bit flip in the snapshot', 'CORRUPT', 'refuses-to-start', v => v.flip(snapshot(v), 200)],
  ['empty quorum-state', 'CORRUPT', 'refuses-to-start', v => v.write(QUORUM_STATE, '')],
  ['missing quorum-state', 'CORRUPT', 'repairs', v => v.remove(QUORUM_STATE)],
  [
    'wrong topic ID of the metadata log',
    'CORRUPT',
    'refuses-to-start',
    v => v.write(`${METADATA_LOG}/partition.metadata`, OTHER_ID),
  ],
]

/** Changes that Kafka accepts without losing a record. */
export const HARMLESS: Record<string, (v: Volume) => void> = {
  'no change': () => {},
  'CRLF line endings': v => {
    for (const file of readdirSync(v.dir, {recursive: true, encoding: 'utf8'}))
      if (/(-checkpoint|\.properties|\.metadata)$/.test(file)) v.replace(file, /\n/g, '\r\n')
  },
  'temporary, foreign and missing optional files': v => {
    const files = [orders(0, 'log.deleted'), orders(10, 'log.cleaned'), orders(0, 'log.bak'), `${EPOCHS}.tmp`]
    for (const file of [...files, `${snapshot(v)}.part`, '.DS_Store', 'orders-0/notes.txt']) v.write(file, 'junk')
    v.remove(orders(0, 'index'))
    v.write('log-start-offset-checkpoint', '')
  },
  'an interrupted segment swap': v => {
    v.write(orders(0, 'log.swap'), Buffer.concat([v.read(orders(0)), v.read(orders(10))]))
    v.removeSegment(orders(0))
  },
}
