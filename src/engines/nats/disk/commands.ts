// The commands in Raft entries. A normal one starts with a JetStream operation code.
import {isUtf8} from 'node:buffer'
import {decompressS2} from './s2.ts'

export interface Command {
  type: number
  data: Buffer
}

/** Which Raft group replicates a stream. */
export interface Assignment {
  account?: string
  stream: string
  group: string
}

const TYPES = ['normal', 'old snapshot', 'peer state', 'add peer', 'remove peer', 'leader transfer', 'snapshot']
const OPERATIONS = [
  'assign stream',
  'assign consumer',
  'remove stream',
  'remove consumer',
  'message',
  'purge stream',
  'delete message',
  'update delivered',
  'update acks',
  'assign consumer (compressed)',
  'update skip',
  'update stream',
  'add pending request',
  'remove pending request',
  'message (compressed)',
  'delete range',
  'batch message',
  'batch commit',
]
const PREVIEW_BYTES = 80

export function describeCommand(command: Command): string {
  const name = nameOf(command)
  if (name === 'message') return `message ${proposedMessage(command.data) ?? '(incomplete)'}`
  const [assignment] = assignmentsInCommand(command)
  return assignment ? `${name} ${assignment.stream} (${assignment.group})` : name
}

export function describeMessage(subject: string, payload: Buffer): string {
  const head = payload.subarray(0, PREVIEW_BYTES)
  const text = isUtf8(payload) ? JSON.stringify(head.toString()) : `0x${head.toString('hex')}`
  return `${subject} ${text}${head.length < payload.length ? `… (${payload.length} bytes)` : ''}`
}

export function assignmentsInCommand(command: Command): Assignment[] {
  const name = nameOf(command)
  if (name === 'snapshot') return assignmentsInSnapshot(command.data)
  return /^(assign|update|remove) stream$/.test(name) ? assignmentsIn(() => command.data.subarray(1)) : []
}

export function assignmentsInSnapshot(state: Buffer): Assignment[] {
  return assignmentsIn(() => decompressS2(state))
}

function assignmentsIn(json: () => Buffer): Assignment[] {
  try {
    const all: Array<{client?: {acc?: string; svc?: string}; stream: {name: string}; group: {name: string}}> = [
      JSON.parse(json().toString()),
    ].flat()
    return all.map(a => ({account: a.client?.svc ?? a.client?.acc, stream: `${a.stream.name}`, group: a.group.name}))
  } catch {
    // The checksum was valid, so this is an empty state or another encoding. Its groups keep their own names.
    return []
  }
}

function nameOf({type, data}: Command): string {
  return type === 0 ? (OPERATIONS[data[0]] ?? `operation ${data[0]}`) : (TYPES[type] ?? `type ${type}`)
}

/** After the code, a sequence and a time come subject, reply subject, headers and payload, each with its length. */
function proposedMessage(data: Buffer): string | undefined {
  const fields: Buffer[] = []
  let at = 17
  for (const lengthBytes of [2, 2, 2, 4]) {
    const from = at + lengthBytes
    if (from > data.length) return undefined
    at = from + data.readUIntLE(at, lengthBytes)
    fields.push(data.subarray(from, at))
  }
  return describeMessage(fields[0].toString(), fields[3])
}
