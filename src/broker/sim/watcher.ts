import {utf8} from '../../base/bytes.ts'
import type {NodeReply, NodeRequest} from '../../base/contracts/node-control.ts'
import type {GroupChange, GroupState, NodeLive} from '../../base/contracts/node-state.ts'
import {LINE_BYTES_MAX} from '../../base/contracts/rpc.ts'
import type {Connection} from '../../base/io/ports.ts'
import {LineReader} from '../../base/line-reader.ts'

/** The fields of every reported change. */
const REPORTED_FIELDS = [
  'role',
  'leader',
  'term',
  'vote',
  'commit',
  'applied',
  'lastIndex',
  'lastTerm',
  'synced',
  'syncedTerm',
  'serving',
  'voters',
] as const satisfies ReadonlyArray<keyof GroupState>

/** A node also reports when it starts or stops leading, which need not change any reported field. */
const SAME_REPORT_MAX = 2

/**
 * Watches a node over its control socket, as a lab does: it reads the state of all groups, then follows the reported
 * changes.
 */
export class Watcher {
  readonly #connection: Connection
  readonly #waiting = new Map<number, (state: NodeLive) => void>()
  readonly #groups = new Map<string, Partial<GroupState>>()
  #asked = 0
  #isClosed = false
  /** The last change of each group, without its number and time, and how often it was reported in a row. */
  readonly #last = new Map<string, {report: string; times: number}>()
  /** A group for which the same change was reported repeatedly. */
  #repeated: string | undefined

  constructor(connection: Connection) {
    this.#connection = connection
    const lines = new LineReader(line => this.#reported(JSON.parse(line) as NodeReply), LINE_BYTES_MAX)
    const begin = async (): Promise<void> => {
      for (const group of (await this.#ask('watch')).groups) this.#groups.set(group.group, group)
    }
    connection.on({
      open: () => void begin(),
      data: bytes => void lines.push(bytes),
      closed: () => {
        this.#isClosed = true
      },
    })
  }

  #ask(call: 'watch' | 'state'): Promise<NodeLive> {
    const id = ++this.#asked
    const request: NodeRequest = {id, call}
    return new Promise(resolve => {
      this.#waiting.set(id, resolve)
      this.#connection.write([utf8(`${JSON.stringify(request)}\n`)])
    })
  }

  #reported(reply: NodeReply): void {
    if ('change' in reply) this.#changed(reply.change)
    else if ('ok' in reply) this.#waiting.get(reply.id)?.(reply.ok as NodeLive)
  }

  #changed(change: GroupChange): void {
    const report = JSON.stringify({...change, sequence: 0, monotonicMs: 0, wallMs: 0})
    const last = this.#last.get(change.group)
    const times = last?.report === report ? last.times + 1 : 1
    this.#last.set(change.group, {report, times})
    if (times > SAME_REPORT_MAX) this.#repeated = change.group
    this.#groups.set(change.group, {...this.#groups.get(change.group), ...change, ...change.members})
  }

  /** Queries the state of all groups, and resolves to the first one that differs from its reported changes. */
  async wrong(): Promise<string | undefined> {
    if (this.#isClosed) return "a running node closed its monitor's connection"
    if (this.#repeated) return `a monitor repeatedly receives the same state for ${this.#repeated}`
    const {groups, node} = await this.#ask('state')
    for (const group of groups) {
      const reported = this.#groups.get(group.group)
      if (!reported) return `n${node} reported nothing for ${group.group}`
      // The members of a group that is new since then are only in the whole state.
      for (const name of REPORTED_FIELDS)
        if (reported[name] !== undefined && `${reported[name]}` !== `${group[name]}`)
          return `n${node} reported that ${name} of ${group.group} is ${reported[name]}; it is ${group[name]}`
    }
    return undefined
  }

  close(): void {
    this.#connection.close()
  }
}
