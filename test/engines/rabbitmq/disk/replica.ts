// Writes the Ra system of a node with one queue, `orders`, for histories that take a cluster to produce.
import {mkdirSync, writeFileSync} from 'node:fs'
import {join} from 'node:path'
import adler32 from 'adler-32'
import {crc32} from '../../../../src/base/crc32.ts'

export interface Replica {
  /** The WAL, such as `1-3:1 !9-12:2x`: indexes and term. `!` truncates, and a letter is the content. */
  log: string
  applied: number
  snapshot?: {index: number; term: number; live?: [number, number]}
  /** Entry N is written N ms after `startMs`. The member is created at `createdMs`, by default the same time. */
  startMs?: number
  createdMs?: number
  uid?: string
}

const concat = (...parts: Array<Buffer | number[] | string>): Buffer => Buffer.concat(parts.map(p => Buffer.from(p)))
const uint = (bytes: number, value: number): Buffer => Buffer.from(value.toString(16).padStart(2 * bytes, '0'), 'hex')
const atom = (name: string): Buffer => concat([119, name.length], name)
const integer = (value: number): Buffer => concat([98], uint(4, value))
const binary = (text: string): Buffer => concat([109], uint(4, text.length), text)
const tuple = (...items: Buffer[]): Buffer => concat([104, items.length], ...items)
const term = (body: Buffer): Buffer => concat([131], body)
const map = (fields: Record<string, number>): Buffer => {
  const pairs = Object.entries(fields).map(([key, value]) => concat(atom(key), integer(value)))
  return concat([116], uint(4, pairs.length), ...pairs)
}

export function writeReplica(dir: string, replica: Replica): string {
  const {applied, snapshot, startMs = 1_000, createdMs = startMs, uid = 'ORDERS'} = replica
  const system = join(dir, 'quorum/n1@localhost')
  const write = (name: string, content: Buffer | string): void => {
    mkdirSync(join(system, name, '..'), {recursive: true})
    writeFileSync(join(system, name), content)
  }
  write('0000000000000001.wal', concat('RAWA', [1], ...records(replica.log, uid, startMs)))
  write('names.dets', table(tuple(atom('%2F_orders'), binary(uid))))
  write('meta.dets', table(tuple(binary(uid), integer(9), atom('undefined'), integer(applied))))
  write(
    `${uid}/config`,
    `#{id => {'%2F_orders',n1@localhost}, cluster_name => '%2F_orders', uid => <<"${uid}">>, initial_members => [],
       machine => {module,rabbit_fifo,#{created => ${createdMs}, name => '%2F_orders',
         queue_resource => {resource,<<"/">>,queue,<<"orders">>}}}, log_init_args => #{uid => <<"${uid}">>}}.`,
  )
  if (!snapshot) return dir
  const metadata = term(map({index: snapshot.index, term: snapshot.term}))
  const checked = concat(uint(4, metadata.length), metadata, term(atom('state')))
  write(`${uid}/snapshots/1/snapshot.dat`, concat('RASN', [1], uint(4, crc32(checked)), checked))
  const live = snapshot.live && term(concat([108], uint(4, 1), tuple(...snapshot.live.map(integer)), [106]))
  if (live) write(`${uid}/snapshots/1/indexes`, concat('RASI', [1], uint(4, crc32(live)), live))
  return dir
}

function* records(log: string, uid: string, startMs: number): Generator<Buffer> {
  for (const [, mark, from, to, raftTerm, content] of log.matchAll(/(!?)(\d+)-(\d+):(\d+)([a-z]?)/g))
    for (let index = Number(from); index <= Number(to); index++) {
      const data = term(tuple(atom('$usr'), map({ts: startMs + index}), atom(`c${content}`), atom('noreply')))
      const checked = concat(uint(8, index), uint(8, Number(raftTerm)), data)
      const head = [mark && index === Number(from) ? 0x80 : 0, 0, 0]
      yield concat(head, uint(2, uid.length), uid, uint(4, adler32.buf(checked) >>> 0), uint(4, data.length), checked)
    }
}

/** As after a crash: not closed, and so without a hash table. */
function table(row: Buffer): Buffer {
  const header = Buffer.alloc(1_336)
  header.writeUInt32BE(0xabcdef, 4)
  header.writeUInt32BE(9, 16)
  return concat(header, uint(4, row.length + 13), uint(4, 0x12345678), uint(4, row.length + 5), term(row))
}
