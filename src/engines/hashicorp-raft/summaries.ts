// What `wal dump` shows of an entry. Of a command, it shows only the operation and names, and never a value or a token.
import {countWithCommas} from '../../base/plural.ts'
import {COMMANDS, type Program} from './commands.ts'
import {decodeValue, fieldOf, textOf} from './msgpack.ts'
import type {RaftLog} from './store.ts'

const TYPES = ['command', 'no-op', 'add peer', 'remove peer', 'barrier', 'configuration']
const SUFFRAGES = ['voter', 'nonvoter', 'staging']
/** The first bytes of the extensions that raft-wal's verifier adds. */
const VERIFIER_MAGIC = Buffer.from('03a59203d6f9d1af', 'hex')

/** What makes the library panic when it applies the entry. */
export function flawOf(log: RaftLog): string | undefined {
  if (log.type >= TYPES.length) return `has the unknown type ${log.type}`
  const isMalformed = TYPES[log.type] === 'configuration' && serversText(decodeValue(log.data)) === undefined
  return isMalformed ? 'has a malformed configuration' : undefined
}

/**
 * The content of any entry but a command is its summary. Servers that bootstrap a cluster together each write their
 * own first entry, with the servers in any order.
 */
export function describe(log: RaftLog, program: Program | undefined): {summary: string; content: Uint8Array | string} {
  if (log.type === 0) return {summary: commandText(log, program), content: log.data}
  const type = TYPES[log.type] ?? `type ${log.type}`
  const value = log.data.length > 0 ? decodeValue(log.data) : undefined
  const servers = Array.isArray(value) ? value.map(textOf).sort().join(', ') : serversText(value)
  const summary = servers ? `${type}: ${servers}` : type
  return {summary, content: servers || log.data.length === 0 ? summary : log.data}
}

/** Of a `raft.Configuration` from msgpack or JSON. Undefined: it is malformed. */
export function serversText(configuration: unknown): string | undefined {
  const servers = fieldOf(configuration, 'Servers')
  if (!Array.isArray(servers)) return servers === null ? '' : undefined
  const texts = servers.map(server => {
    const [suffrage, id, address] = ['Suffrage', 'ID', 'Address'].map(name => fieldOf(server, name))
    const words = [typeof suffrage === 'number' ? SUFFRAGES[suffrage] : undefined, textOf(id), textOf(address)]
    return words.includes(undefined) ? undefined : `${words[2]} (${words[0]} ${words[1]})`
  })
  return texts.includes(undefined) ? undefined : texts.sort().join(', ')
}

function commandText({data, extensions}: RaftLog, program: Program | undefined): string {
  const size = countWithCommas(data.length, 'byte')
  if (extensions.length === 0) return (program && COMMANDS[program](data)) ?? `command of ${size}`
  if (VERIFIER_MAGIC.equals(extensions.subarray(0, VERIFIER_MAGIC.length))) return 'checkpoint of the log verifier'
  // These programs split a large command with go-raftchunking. Its parts are not decoded, because they begin anywhere.
  return program ? `part of a large command, of ${size}` : `command of ${size}`
}
