// Engine files are not type-checked, so the definition and everything that its functions return is validated here.

import {inspect} from 'node:util'
import * as z from 'zod/mini'
import {KAFKA_FEATURES} from '../../base/contracts/capabilities.ts'
import {type BrokerRules, type KafkaDifference, REPORTS} from '../../base/contracts/engine.ts'
import {ALL_VOTE_MAX, NODES_MAX} from '../../base/contracts/first-members.ts'
import {WORKLOAD_NAMES} from '../../base/contracts/workload-names.ts'
import {nearest} from '../../base/nearest.ts'
import type {BrokerId, DiskList, DiskLog, DiskState, Durability, EngineDefinition} from '../api.ts'
import {READER_NAMES} from '../readers.ts'
import {type Definition, hasOwnClient} from './definition.ts'
import {mistakeIn, thrownBy} from './mistakes.ts'
import {numberOf, portsOf} from './node.ts'

const text = z.string('a string')
const flag = z.boolean('true or false')
const count = z.custom<number>(value => Number.isSafeInteger(value) && Number(value) >= 0, 'a whole number')
const size = (most: number): z.ZodMiniType => count.check(z.refine(n => n >= 1 && n <= most, `between 1 and ${most}`))
const func = z.custom(value => typeof value === 'function', 'a function')
const id = z.union([text, count], 'a string or a whole number')
const word = z.union([text, z.number(), z.object({host: text, port: count})], 'a string, a number or an address')
const reasons = z.record(text, text, 'an object')

const oneOf = (...values: string[]): z.ZodMiniType => z.enum(values, values.map(value => `'${value}'`).join(' or '))
const list = (of: z.ZodMiniType): z.ZodMiniArray => z.array(of, 'an array')

type Shape = Record<string, z.ZodMiniType>

/** Rejects unknown properties, and suggests the nearest known one. */
function object(required: Shape, optional: Shape = {}): z.ZodMiniType {
  const shape = {...required, ...z.partial(z.object(optional)).shape}
  return z.strictObject(shape, {
    error: issue => {
      if (issue.code !== 'unrecognized_keys') return 'an object'
      const like = nearest(issue.keys[0], Object.keys(shape))
      return like ? `Did you mean ${like}?` : `Known properties: ${Object.keys(shape).join(', ')}.`
    },
  })
}

const storage = oneOf('fsynced', 'in-page-cache')
const fsyncSetting = object({name: text, value: text}, {brokerName: text, since: text})
const safeSettings = list(
  object({name: text, safe: id, protects: oneOf('records', 'last-replica', 'offsets', 'transactions'), risk: text}),
)

const DURABILITY = object({acknowledged: storage}, {
  replicas: oneOf('majority', 'isr'),
  metadata: storage,
  fsyncsVotesSince: text,
  fsyncSetting,
  safeSettings,
} satisfies Record<Exclude<keyof Durability, 'acknowledged'>, z.ZodMiniType>)

const DIFFERENCES: Record<KafkaDifference, true> = {
  'leader-only-reads': true,
  'linearizable-metadata': true,
  'durable-log-bounds': true,
  'strict-validation': true,
  'partition-limit': true,
  'small-segments': true,
  'prompt-deletion': true,
  'nonempty-logs': true,
  'one-controller': true,
  'rotating-leaders': true,
  'optional-acls': true,
}

const RULES = {
  brokersStandAlone: flag,
  catchesUpByIsr: flag,
  conformsWith: z.record(text, text),
  cutsAndFetchesAgain: flag,
  describesConfigs: flag,
  differsFromKafka: list(oneOf(...Object.keys(DIFFERENCES))),
  exitsOnDiskError: flag,
  followerCommitMayFall: flag,
  preVoteStoresOwnVote: flag,
  highWatermarkMayLag: flag,
  leaderWithinMs: count,
  leadsWithoutQuorum: flag,
  linearizableReads: flag,
  loadAcks: oneOf('1', 'all'),
  localReads: flag,
  logStartMayFall: flag,
  loneLeaderCommitsEarlyBefore: text,
  recordOverheadBytes: count.check(z.refine(bytes => bytes <= 4_096, 'at most 4,096')),
  rejoinsAfterWipe: flag,
  sendsSnapshots: flag,
  servesStaleMetadata: flag,
  sessionTimeoutMs: count,
  winnerForgetsItsVote: flag,
} satisfies Record<keyof BrokerRules, z.ZodMiniType>

const CRASH_POINTS = list(
  object(
    {name: text.check(z.regex(/^\w[\w.-]*$/, 'a name of letters, digits, dots and hyphens')), means: text},
    {isFrequent: flag},
  ),
).check(
  z.minLength(1, 'at least one point'),
  z.refine(
    points => new Set(points.map(point => Object(point).name)).size === points.length,
    'points with distinct names',
  ),
)

const DEFINITION = object({command: func}, {
  durability: DURABILITY,
  rules: object({}, RULES),
  intercept: flag,
  skipsIdleTime: flag,
  lightweight: flag,
  metadataGroup: text.check(z.regex(/^[^/]+\/\d+$/, 'a name such as metadata/0')),
  maxNodes: size(NODES_MAX),
  minNodes: size(ALL_VOTE_MAX),
  separateControllers: flag,
  membership: object({list: func, remove: func}, {staticQuorum: flag, add: func, move: func}),
  reconfiguration: object({
    updatePeers: func,
    admit: func,
    retire: func,
    prepareRebuild: func,
  }),
  transferLeadership: func,
  crashPoints: object({points: CRASH_POINTS, arm: func}),
  simulatedDisk: object({setFaults: func, losePower: func}),
  setClock: func,
  plants: func,
  repair: object({findDamage: func, bytesOf: func, reset: func}),
  exitsWithStdin: flag,
  reports: list(oneOf(...REPORTS)),
  nodeId: func,
  ports: list(text.check(z.regex(/^(?!(client|peer)$)./, 'a name other than client and peer'))).check(
    z.maxLength(8, 'at most 8 names'),
  ),
  cwd: func,
  env: func,
  config: func,
  files: func,
  format: func,
  ready: func,
  state: func,
  recovered: func,
  isLeader: func,
  partitions: func,
  disk: z.union([func, oneOf(...READER_NAMES)], `a function, or one of ${READER_NAMES.join(', ')}`),
  alone: object({read: func}, {command: func}),
  damage: list(text.check(z.regex(/^(?!\/|.*\.\.)./, 'a pattern inside the data directory'))),
  client: func,
  workloads: object({}, Object.fromEntries(WORKLOAD_NAMES.map(name => [name, func]))),
  unsupported: object({}, Object.fromEntries(KAFKA_FEATURES.map(feature => [feature, text]))),
  maintenanceSettings: z.record(text, text),
  variedSettings: func,
  generatedCalls: func,
  accepts: list(oneOf('binary', 'kafkaHome', 'properties', 'release', 'security', 'settings')),
  latestRelease: text,
  release: func,
  configure: func,
  defaults: func,
  locate: func,
  install: func,
  portLayout: object(
    {first: count, step: count, listenOffset: count, offsets: z.catchall(z.object({peer: count}, 'an object'), count)},
    {direct: list(text), peerProtocol: oneOf('kafka', 'http2', 'chronik')},
  ),
  monitor: func,
} satisfies Record<Exclude<keyof EngineDefinition, 'command'>, z.ZodMiniType>)

const POSITION = {file: text, at: z.optional(count), bytes: z.optional(count)}
const content = z.union([text, z.instanceof(Uint8Array)], 'a string or bytes')
const ITEM = {...POSITION, summary: z.optional(text), content: z.optional(content)}
const ENTRY = z.object(
  {...ITEM, index: count, term: count, commit: z.optional(count), overwritten: z.optional(flag)},
  'an object',
)
const MARKER = z.discriminatedUnion(
  'marker',
  [
    z.object({
      ...POSITION,
      marker: z.literal('HardState'),
      term: count,
      vote: z.nullable(id),
      commit: z.optional(count),
    }),
    z.object({...ITEM, marker: z.literal('SnapshotMarker'), index: count, term: count}),
    z.object({...POSITION, marker: z.literal('Metadata'), summary: text}),
  ],
  "'HardState', 'SnapshotMarker' or 'Metadata'",
)
const RETENTION = z.object({key: z.optional(text), perKey: z.optional(count), expires: z.optional(flag)}, 'an object')
const RECORD = z.object(
  {
    ...ITEM,
    offset: count,
    value: z.optional(text),
    deleted: z.optional(flag),
    deletedFrom: z.optional(count),
    retention: z.optional(RETENTION),
  },
  'an object',
)
const NEXT_START = object({action: oneOf('refuses-to-start', 'truncates', 'repairs', 'none', 'unknown'), text}, {})
const LOSS = z.looseObject({kind: oneOf('none', 'state', 'since-backup', 'unbounded', 'bounded', 'tail')}, 'an object')
const NEXT_STEP = object(
  {text, loses: text},
  {remedies: list(text), commands: list(text), losses: list(LOSS), source: text},
)
const FILE = z.object({...POSITION, summary: text, checked: flag, holdsData: z.optional(flag)}, 'an object')
const PROBLEM = z.object({
  ...POSITION,
  problem: oneOf('corrupt', 'torn', 'undecoded', 'warning'),
  loss: z.optional(oneOf('known', 'possible')),
  why: text,
  nextStart: z.optional(NEXT_START),
})
const ITEMS = z.custom(value => Symbol.iterator in Object(value), 'an array or another iterable')
const COMMAND = list(word).check(z.minLength(1, 'a program and its arguments'))
const RECOVERED_LOG = object(
  {name: text},
  {
    term: count,
    vote: z.nullable(id),
    end: count,
    records: list(z.object({offset: count, value: text}, 'an object')),
    unapplied: list(content),
    counters: z.record(text, count, 'an object'),
  },
)
const LOST = z.object(
  {path: text, at: count, bytes: count, what: oneOf('bytes', 'truncation', 'name', 'removal', 'replacement')},
  'an object',
)
const amount = z.number('a number')
const ignored = z.unknown()
/** What the methods of each member that is an object must return. */
const METHOD_RESULTS = {
  membership: {list: list(id), add: ignored, remove: ignored, move: ignored},
  reconfiguration: {
    updatePeers: ignored,
    admit: ignored,
    retire: ignored,
    prepareRebuild: ignored,
  },
  alone: {command: z.optional(COMMAND), read: list(RECOVERED_LOG)},
  crashPoints: {arm: ignored},
  repair: {findDamage: list(object({group: text, file: text, at: count, why: text})), bytesOf: count, reset: ignored},
  simulatedDisk: {
    setFaults: z.object({freeBytes: amount, syncMs: z.optional(amount)}, 'an object'),
    losePower: z.object({unsyncedBytes: count, unsyncedNames: count, lost: list(LOST)}, 'an object'),
  },
} satisfies Partial<Record<keyof EngineDefinition, Shape>>
const ADDRESS = {topic: text, partition: count}
const MAY_BE_ASYNC: ReadonlySet<string> = new Set([
  'command',
  'format',
  'ready',
  'state',
  'isLeader',
  'partitions',
  'client',
  'locate',
  'release',
  'install',
  'list',
  'add',
  'remove',
  'move',
  'read',
  'updatePeers',
  'transferLeadership',
  'admit',
  'retire',
  'arm',
  'setFaults',
  'setClock',
  'plants',
  'variedSettings',
])

function resultsOf(definition: Definition): Partial<Record<keyof Definition, z.ZodMiniType>> {
  const node = z.custom(
    value => value === null || numberOf(definition, value as BrokerId) !== undefined,
    'null or the id of a node (see nodeId)',
  )
  const role = oneOf('leader', 'follower', 'candidate', 'pre-candidate')
  const state = z.object(
    {
      role,
      term: count,
      commit: z.optional(count),
      applied: z.optional(count),
      lastIndex: z.optional(count),
      vote: z.optional(node),
      leader: z.optional(node),
    },
    'an object',
  )
  const hardState = z.object({...POSITION, term: count, vote: node, commit: z.optional(count)}, 'an object')
  const log = {
    hardState,
    hardStateProblem: PROBLEM,
    snapshots: ITEMS,
    entries: ITEMS,
    entriesFrom: func,
    isAffectedBy: func,
    records: ITEMS,
    hasChecksums: flag,
    files: ITEMS,
    id: text,
    lifetime: object({}, {createdMs: count, lastWriteMs: count}),
  }
  const fileName = text.check(z.regex(/^(?!\.\.?$)[^/]+$/))
  return {
    command: COMMAND,
    nodeId: id,
    env: z.record(text, word, 'an object'),
    cwd: text,
    config: text,
    files: z.record(fileName, text, 'an object whose keys are file names without a slash'),
    format: z.unknown(),
    transferLeadership: ignored,
    variedSettings: z.record(text, list(text).check(z.minLength(1, 'at least one value')), 'an object'),
    ready: flag,
    isLeader: flag,
    recovered: z.optional(object({term: count}, {vote: node, commit: count, lastIndex: count})),
    state,
    partitions: list(
      object(
        {...ADDRESS, leader: node, replicas: list(node), inSync: list(node)},
        {end: count, raft: state, raftId: text},
      ),
    ),
    disk: object(
      {},
      {
        ...log,
        nextStart: NEXT_START,
        whyUndecided: text,
        nextSteps: list(NEXT_STEP),
        isUnused: func,
        partitions: list(object(ADDRESS, log)),
      },
    ),
    client: z.object(
      {create: func, append: func, read: func, close: func, delete: z.optional(func), stepDown: z.optional(func)},
      'an object',
    ),
    defaults: object({}, {release: text, binary: text, kafkaHome: text, jvmOptions: list(text), properties: reasons}),
    configure: object({properties: reasons}, {settings: reasons, notes: list(text)}),
    setClock: z.object({wallMs: amount}, 'an object'),
    plants: list(
      object({name: text, change: text}, {id: text, caughtBy: text, harmless: flag, settings: z.record(text, id)}),
    ),
    locate: text,
    release: text,
    install: z.object({home: text}, 'an object'),
    monitor: z.object({source: text, status: func, close: func}, 'an object'),
  }
}

/** The first problem of a value, and the top-level property that has it. */
function problemOf(schema: z.ZodMiniType, value: unknown, name = ''): {part: string; message: string} | undefined {
  const issues = schema.safeParse(value, {reportInput: true}).error?.issues ?? []
  // A misspelt property also makes the right one missing.
  const unknown = issues.find(issue => issue.code === 'unrecognized_keys')
  const issue = unknown ?? issues.at(0)
  if (!issue) return undefined
  const path = unknown ? [...unknown.path, unknown.keys[0]] : issue.path
  const steps = path.map(key => (typeof key === 'number' ? `[${key}]` : `.${String(key)}`))
  const where = `${name}${steps.join('')}`.replace(/^\./, '')
  const got = inspect(issue.input, {depth: 0, maxStringLength: 60, maxArrayLength: 3})
  const message = unknown
    ? `unknown property ${where}. ${issue.message}`
    : `${where} must be ${issue.message}; got ${got}.`
  return {part: String(path[0]), message}
}

/** The definition in an engine file. Its functions throw errors that name the line. */
export function validated(exported: unknown, file: string): Definition {
  if (typeof exported !== 'object' || exported === null || 'chronikLab' in exported)
    throw mistakeIn(file, undefined, 'an engine file needs `export default defineEngine({…})`.')
  const problem = problemOf(DEFINITION, exported)
  if (problem) throw mistakeIn(file, problem.part, problem.message)
  const definition = {...exported} as Definition
  if (!definition.durability)
    throw mistakeIn(file, 'durability', "add durability: {acknowledged: 'fsynced'}, or 'in-page-cache' without fsync.")
  for (const [part, schema] of Object.entries(resultsOf(definition))) {
    const call: unknown = Reflect.get(definition, part)
    if (typeof call === 'function') Reflect.set(definition, part, checked(call.bind(exported), schema, file, part))
  }
  const {disk} = definition
  if (typeof disk === 'function') definition.disk = dir => withCheckedItems(disk(dir), file)
  for (const [part, results] of Object.entries(METHOD_RESULTS)) {
    const owner: object | undefined = Reflect.get(definition, part)
    if (owner) Reflect.set(definition, part, checkedMethods(owner, results, file))
  }
  checkCombinations(definition, file)
  checkPorts(definition, file)
  return definition
}

function checkCombinations(definition: Definition, file: string): void {
  if (definition.recovered && (!definition.state || definition.monitor))
    throw mistakeIn(file, 'recovered', 'recovered needs state, and cannot be combined with monitor.')
  const {maxNodes = 1, membership, monitor, reconfiguration, reports = []} = definition
  if (membership?.move && hasOwnClient(definition) && !definition.partitions)
    throw mistakeIn(file, 'membership', 'membership.move needs partitions, to see where the replicas are.')
  if (definition.partitions && (!hasOwnClient(definition) || monitor))
    throw mistakeIn(file, 'partitions', 'partitions needs client, and cannot be combined with monitor.')
  if (reports.length > 0 && !monitor) throw mistakeIn(file, 'reports', 'reports needs monitor.')
  if (reconfiguration && membership)
    throw mistakeIn(file, 'reconfiguration', 'use either membership or reconfiguration.')
  if (reconfiguration && !(reports.includes('partition-raft') && reports.includes('raft-members')))
    throw mistakeIn(file, 'reconfiguration', "reconfiguration needs reports: ['partition-raft', 'raft-members'].")
  if (definition.variedSettings && !definition.accepts?.includes('properties'))
    throw mistakeIn(file, 'variedSettings', "variedSettings needs accepts: ['properties'].")
  if (definition.repair && !reports.includes('raft-members'))
    throw mistakeIn(file, 'repair', "repair needs reports: ['raft-members'].")
  if (maxNodes > ALL_VOTE_MAX && !reconfiguration)
    throw mistakeIn(file, 'maxNodes', `maxNodes must be between 1 and ${ALL_VOTE_MAX}; got ${maxNodes}.`)
}

type Part = (...args: unknown[]) => unknown

function checked(call: Part, schema: z.ZodMiniType, file: string, part: string): Part {
  const accept = (result: unknown): unknown => {
    const problem = problemOf(schema, result, `${part}()`)
    if (problem) throw mistakeIn(file, part, problem.message)
    return result
  }
  const reject = (thrown: unknown): never => {
    throw thrownBy(file, part, thrown)
  }
  return (...args) => {
    let result: unknown
    try {
      result = call(...args)
    } catch (thrown) {
      reject(thrown)
    }
    if (!(result instanceof Promise)) return accept(result)
    if (MAY_BE_ASYNC.has(part)) return result.then(accept, reject)
    result.catch(() => undefined)
    throw mistakeIn(file, part, `${part}() must not be async.`)
  }
}

function checkedMethods<Owner extends object>(owner: Owner, results: Shape, file: string): Owner {
  const methods = Object.entries(results).flatMap(([name, schema]) => {
    const call = Reflect.get(owner, name) as Part | undefined
    return call ? [[name, checked(call.bind(owner), schema, file, name)]] : []
  })
  return {...owner, ...Object.fromEntries(methods)}
}

function withCheckedItems(disk: DiskState, file: string): DiskState {
  function* each<Item>(all: Iterable<Item>, schema: z.ZodMiniType, name: string): Generator<Item> {
    let problem: ReturnType<typeof problemOf>
    try {
      for (const item of all) {
        const expected = 'problem' in Object(item) ? PROBLEM : 'marker' in Object(item) ? MARKER : schema
        problem = problemOf(expected, item, `disk().${name}[]`)
        if (problem) break
        yield item
      }
    } catch (thrown) {
      throw thrownBy(file, 'disk', thrown)
    }
    if (problem) throw mistakeIn(file, 'disk', problem.message)
  }
  function calling<Result>(call: () => Result): Result {
    try {
      return call()
    } catch (thrown) {
      throw thrownBy(file, 'disk', thrown)
    }
  }
  function checkedList<Item>(list: DiskList<Item>, schema: z.ZodMiniType, name: string): DiskList<Item> {
    const readParts = list.fromEnd?.bind(list)
    function* fromEnd(): Generator<Iterable<Item>> {
      const parts = calling(() => readParts?.() ?? [])
      for (const part of each(parts, ITEMS, `${name}.fromEnd()`)) yield each(part, schema, name)
    }
    return {[Symbol.iterator]: () => each(list, schema, name), fromEnd: readParts && fromEnd}
  }
  const checkedLog = <Log extends DiskLog>(log: Log): Log => ({
    ...log,
    snapshots: log.snapshots && each(log.snapshots, ENTRY, 'snapshots'),
    entries: log.entries && checkedList(log.entries, ENTRY, 'entries'),
    entriesFrom:
      log.entriesFrom &&
      ((position: {file: string; at: number}) => {
        const entries = calling(() => log.entriesFrom?.(position) ?? [])
        return each(entries, ENTRY, 'entriesFrom()')
      }),
    records: log.records && checkedList(log.records, RECORD, 'records'),
    files: log.files && each(log.files, FILE, 'files'),
  })
  return {...checkedLog(disk), partitions: disk.partitions?.map(checkedLog)}
}

function checkPorts(definition: Definition, file: string): void {
  const {step, raftOffset, more} = portsOf(definition)
  const ports = Array.from({length: definition.maxNodes ?? ALL_VOTE_MAX}, (_, node) =>
    [0, raftOffset, ...more].map(offset => node * step + offset),
  ).flat()
  if (new Set(ports).size < ports.length) throw mistakeIn(file, 'portLayout', 'portLayout uses a port twice.')
}
