// A member's `config`: one map as text, without a checksum. Values that it repeats are compared with each other.
import {basename, dirname, join} from 'node:path'
import {contentOf} from '../../../base/io/node/live-files.ts'
import {once} from '../../../base/once.ts'
import {METADATA_GROUP} from '../names.ts'
import {parseTerms} from './term-text.ts'
import type {Term} from './terms.ts'

export interface MemberConfig {
  file: string
  bytes?: number
  name?: string
  parsed(): Parsed
}

interface Parsed {
  /** When a queue's member was created. */
  createdMs?: number
  /** The nodes of the group's first members. */
  nodes?: string[]
  /** The virtual host and the name of a queue, if they are ASCII. */
  queue?: string[]
  /** `isFatal`: Ra cannot run the member with it. */
  damage?: {why: string; isFatal: boolean}
}

type Fields = Record<string, Term | undefined>

/** This finds the name also in a file that cannot be parsed. */
const NAME = /\bcluster_name =>\s*(?:'((?:[^'\\]|\\.)*)'|(\w+))/
const MACHINES = new Map([
  [METADATA_GROUP, 'khepri_machine'],
  ['rabbit_stream_coordinator', 'rabbit_stream_coordinator'],
])

export function readConfig(memberDir: string): MemberConfig {
  const file = join(memberDir, 'config')
  const bytes = contentOf(file)
  const [, quoted, bare] = NAME.exec(`${bytes}`) ?? []
  return {file, bytes: bytes?.length, name: quoted ?? bare, parsed: once(() => parse(bytes, memberDir))}
}

function parse(bytes: Buffer | undefined, memberDir: string): Parsed {
  const terms = bytes?.length ? parseTerms(bytes) : `the file is ${bytes ? 'empty' : 'missing'}`
  if (typeof terms === 'string') return {damage: {why: terms, isFatal: true}}
  const config: Fields = Object(terms[0])
  const fatal = firstInvalid(requiredFields(config, memberDir))
  const wrong =
    fatal ??
    firstInvalid({
      initial_members: Array.isArray(config.initial_members),
      log_init_args: Object(config.log_init_args).uid === config.uid,
    })
  const damage = wrong === undefined ? undefined : {why: `${wrong} is missing or wrong`, isFatal: fatal !== undefined}
  const {created, queue_resource: resource} = Object([config.machine].flat()[2])
  const queue = [resource?.[1], resource?.[3]]
  return {
    createdMs: created,
    nodes: [config.initial_members ?? []].flat().map(id => String([id].flat()[1])),
    queue: queue.every(part => typeof part === 'string' && /^[ -~]+$/.test(part)) ? queue : undefined,
    damage,
  }
}

function requiredFields(config: Fields, memberDir: string): Record<string, boolean> {
  const [name, node] = [config.id].flat()
  const [kind, module, settings] = [config.machine].flat()
  const {name: ownName, queue_resource: resource, member, store_id: store}: Fields = Object(settings)
  const isQueue = module === 'rabbit_fifo' || resource !== undefined
  const machine = isQueue ? 'rabbit_fifo' : (MACHINES.get(String(name)) ?? module)
  const [tag, , type] = [resource].flat()
  const system = basename(dirname(memberDir))
  return {
    id: name !== undefined && name === config.cluster_name && (node === system || !system.includes('@')),
    uid: config.uid === basename(memberDir),
    log_init_args: typeof config.log_init_args === 'object',
    machine: kind === 'module' && module === machine && settings !== undefined,
    member: name !== METADATA_GROUP || (store === name && `${member}` === `${config.id}`),
    queue_resource: !isQueue || (ownName === name && tag === 'resource' && type === 'queue'),
  }
}

function firstInvalid(fields: Record<string, boolean>): string | undefined {
  return Object.keys(fields).find(name => !fields[name])
}
