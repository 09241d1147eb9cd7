import * as z from 'zod'
import {SELECTOR_ROLES} from '../base/contracts/action.ts'
import {ANOMALY_HARMS} from '../base/contracts/anomaly.ts'
import {NEED_NAMES} from '../base/contracts/capabilities.ts'
import {CLAIM_IDS} from '../base/contracts/claims.ts'
import {DEFAULT_SETTINGS} from '../base/contracts/node-config.ts'
import {RAPID_PATTERNS} from '../base/contracts/rapid-faults.ts'
import {RESTARTS} from '../base/contracts/restart-case.ts'
import {BUILT_IN_WORKLOAD_NAMES, SHARED_WORKLOAD_NAMES} from '../base/contracts/workload-names.ts'
import {NEMESIS_FAULTS} from '../cluster/faults/nemesis.ts'
import {OPERATION_TYPES} from '../workloads/background/operation-types.ts'
import {TEST_CASES} from '../workloads/conformance/test-cases.ts'
import type {
  App,
  ArmedFault,
  Cluster,
  ConformanceClient,
  LabContext,
  LabOptions,
  LateRequests,
  Load,
  Logs,
  NodeFiles,
  NodeHandle,
  NodeReader,
  Topics,
  TransactionCall,
  Writer,
} from './api.ts'
import {crashSelector} from './crash-selector-schema.ts'
import type {CrashStates} from './crash-states-api.ts'
import type {Restarts} from './restart/api.ts'

/** The arguments of a `chronik/lab` method, by name and in order. */
export type Arguments = Readonly<Record<string, z.ZodType>>

/** The longest delay of a timer. A longer one fires at once. */
const MS_MAX = 2_147_483_647

const text = z.string('must be a string')
const number = z.number('must be a number')
const count = z.int('must be an integer').min(0, 'must be at least 0').max(Number.MAX_SAFE_INTEGER)
const some = z.int('must be an integer').min(1, 'must be at least 1')
const ms = z.number('must be a number of milliseconds').min(0, 'must be at least 0').max(MS_MAX, 'is too long')
const flag = z.boolean('must be true or false')
const nodeId = z.int('must be a node id').min(1, 'must be a node id')
const call = z.custom(v => typeof v === 'function', 'must be a function')
const handle = z.custom(
  v => typeof v === 'object' && v !== null && 'logHash' in v,
  'must be a node handle, such as cluster.node(1)',
)
const within = z.strictObject({withinMs: ms}, 'must be {withinMs: MS}')
/** Options with a timeout. The message names the required ones. */
const withinAnd = (shape: z.ZodRawShape): z.ZodType =>
  z.strictObject({withinMs: ms, ...shape}, `must be {withinMs: MS${requiredIn(shape)}}`)
const requiredIn = (shape: z.ZodRawShape): string =>
  Object.entries(shape)
    .map(([name, rule]) => (z.safeParse(rule, undefined).success ? '' : `, ${name}: N`))
    .join('')
const who = z.union(
  [
    z.strictObject({nodes: z.array(nodeId), group: text.optional()}),
    z.strictObject({
      role: z.enum(SELECTOR_ROLES),
      group: text.optional(),
    }),
  ],
  'must be a selector, such as {nodes: [1, 2]} or {role: "leader"}',
)
const need = z.enum(NEED_NAMES, `must be one of ${NEED_NAMES.join(' ')}`)
const needs = z.array(need, 'must be an array').optional()
const cut = z.strictObject({oneWay: z.enum(['in', 'out']).optional(), clients: flag.optional()})
const CALLS = ['begin', 'send', 'sendOffsets', 'commit', 'abort'] as const satisfies readonly TransactionCall[]
const share = z.number('must be a number').min(0, 'must be between 0 and 100').max(100, 'must be between 0 and 100')

/** The schema of `LabOptions`. */
export const LAB_OPTIONS = z.strictObject({
  name: text,
  proves: text,
  phase: count.optional(),
  seed: text.regex(/^[0-9a-f]{1,16}$/, 'must be 1 to 16 hex digits').optional(),
  command: z
    .union([
      z.strictObject({
        setup: text.optional(),
        run: text,
        check: text,
        timeoutMs: some.optional(),
        needsEnv: z.array(text).optional(),
      }),
      z.strictObject({
        setup: text.optional(),
        adapter: text,
        timeoutMs: some.optional(),
        needsEnv: z.array(text).optional(),
      }),
    ])
    .optional(),
  claims: z.array(z.enum(CLAIM_IDS, `must be one of ${CLAIM_IDS.join(' ')}`)).optional(),
  damages: flag.optional(),
  survivesOneNode: flag.optional(),
  needs,
  continueOnFailure: flag.optional(),
  skipsIdleTime: flag.optional(),
  steps: count.optional(),
  typicalMs: ms.optional(),
  hasBriefForm: flag.optional(),
  withinMs: ms.optional(),
  cluster: z
    .strictObject({
      nodes: z
        .int('must be between 1 and 9')
        .min(1, 'must be between 1 and 9')
        .max(9, 'must be between 1 and 9')
        .optional(),
      controllers: count.optional(),
      nodesMin: some.optional(),
      settings: z.partialRecord(z.enum(Object.keys(DEFAULT_SETTINGS)), z.unknown()).optional(),
      brokerSettings: z.record(z.string(), z.string('must be a string')).optional(),
      testsFsync: flag.optional(),
      tracesLogs: flag.optional(),
      testsDiskFaults: flag.or(z.literal('if-possible')).optional(),
      powerLossOptional: flag.or(z.literal('if-unsupported')).optional(),
      disk: z.literal('lossy', 'must be "lossy"').optional(),
    })
    .optional(),
}) satisfies z.ZodType<LabOptions>

/** Excludes conditions such as `caughtUp`, which are functions that labs do not call. */
type MethodOf<T> = Exclude<
  {[K in keyof T]: T[K] extends (...given: never[]) => unknown ? K : never}[keyof T],
  'caughtUp' | 'opened'
>
type Rules<T> = Record<MethodOf<T>, Arguments>

const cluster: Rules<Cluster> = {
  has: {need},
  whyNot: {need},
  node: {id: nodeId},
  leader: {group: text.optional(), except: z.array(handle, 'must be an array of nodes').optional()},
  showsLeader: {},
  follower: {group: text.optional()},
  replicas: {group: text.optional()},
  act: {action: z.looseObject({do: text}, 'must be an action, such as {do: "kill", who: {role: "leader"}}')},
  kill: {who, options: z.strictObject({losesAll: flag.optional()}).optional()},
  start: {who: who.optional()},
  restart: {who},
  partition: {
    who: z.union([who, z.array(z.array(nodeId))], 'must be a selector, or groups such as [[1, 2], [3]]'),
    options: cut.optional(),
  },
  link: {
    from: nodeId,
    to: nodeId,
    shape: z.strictObject({
      latencyMs: ms.optional(),
      jitterMs: ms.optional(),
      lossPercent: share.optional(),
      bytesPerSecond: some.optional(),
    }),
  },
  request: {
    fault: z.strictObject({
      how: z.enum(
        ['hold', 'delay', 'duplicate', 'drop', 'fail'],
        'must be "hold", "delay", "duplicate", "drop" or "fail"',
      ),
      api: text,
      who: who.optional(),
      from: z.union([z.enum(['clients', 'nodes']), nodeId], 'must be "clients", "nodes" or a node id').optional(),
      response: flag.optional(),
      clientId: text.optional(),
      skip: count.optional(),
      error: text.optional(),
      topic: text.optional(),
      partition: count.optional(),
      count: count.min(1, 'must be at least 1').optional(),
      probability: z.number('must be a number').gt(0, 'must be above 0').max(1, 'must be at most 1').optional(),
      byMs: ms.optional(),
      forMs: ms.optional(),
    }),
  },
  links: {},
  slowDisks: {who, byMs: ms},
  nemesis: {
    spec: z.strictObject({
      faults: z.array(z.enum(NEMESIS_FAULTS, `must be one of ${NEMESIS_FAULTS.join(' ')}`)).min(1, 'must not be empty'),
      everyMs: ms.min(1, 'must be at least 1'),
      forMs: ms,
    }),
  },
  heal: {},
  disks: {},
  snapshot: {},
  ask: {id: nodeId},
  topics: {},
  until: {condition: call, options: within},
  seen: {condition: call, options: within},
}

const node: Rules<NodeHandle> = {
  kill: {},
  crashAt: {point: text, options: withinAnd({powerLoss: flag.optional()})},
  stop: {},
  pause: {},
  resume: {},
  isolate: {options: cut.optional()},
  start: {},
  state: {},
  disk: {},
  logHash: {},
}

const files: Rules<NodeFiles> = {
  save: {groups: z.array(text, 'must be an array of groups').optional()},
  all: {},
  damageable: {},
  indexOf: {file: text, text},
  saveFile: {file: text},
  records: {},
  truncate: {file: text, at: count},
  tear: {group: text, bytes: some},
  wipe: {},
  drop: {file: text},
  flip: {file: text, at: count},
}

/** The schema of a user's `WorkloadDefinition`. */
export const OWN_WORKLOAD = z.object({
  name: text
    .regex(/^[a-z][a-z0-9-]{0,39}$/, 'must have at most 40 lower-case letters, digits and hyphens')
    .refine(
      name => SHARED_WORKLOAD_NAMES.includes(name) || !BUILT_IN_WORKLOAD_NAMES.some(builtIn => builtIn === name),
      'is the name of a built-in workload',
    ),
  title: text,
  client: call,
  setup: call.optional(),
  run: call,
  isResumable: flag.optional(),
  tracedCalls: some.optional(),
  finalRead: call,
  check: call,
})
const builtInWorkload = z.enum(
  BUILT_IN_WORKLOAD_NAMES,
  `must be one of ${BUILT_IN_WORKLOAD_NAMES.join(' ')}, or from defineWorkload`,
)
// A union would hide which field of a definition is wrong.
const workloads = z.unknown().superRefine((list, context) => {
  if (list === 'all' || list === undefined) return
  if (!Array.isArray(list)) return context.addIssue('must be "all" or an array')
  for (const [at, one] of list.entries())
    for (const {message, path} of (typeof one === 'object' ? OWN_WORKLOAD : builtInWorkload).safeParse(one).error
      ?.issues ?? [])
      context.addIssue({code: 'custom', message, path: [at, ...path]})
})

const patterns = z.union(
  [z.literal('all'), z.array(z.enum(RAPID_PATTERNS)).min(1)],
  `must be "all", or some of ${RAPID_PATTERNS.join(' ')}`,
)

const load: Rules<Load> = {
  group: {partition: count.optional()},
  compactedGroup: {},
  start: {
    spec: z
      .strictObject({
        rate: z.number('must be a number').positive('must be greater than 0').optional(),
        acks: z.enum(['all', '1', '0', 'mixed'], 'must be "all", "1", "0" or "mixed"').optional(),
        topic: text.optional(),
        partitions: some.optional(),
        producers: some.optional(),
        groups: count.optional(),
        idempotent: flag.optional(),
        transactions: count.optional(),
        transactionOpenMs: count.optional(),
        keys: count.optional(),
        replicas: some.optional(),
        background: flag.optional(),
        workloads: workloads.optional(),
        mix: z.record(text, some).optional(),
      })
      .optional(),
  },
  acknowledged: {count, options: withinAnd({what: text.optional(), mayTimeOut: flag.optional()})},
  progress: {},
  burst: {writes: count},
  readerOf: {node: handle, partition: count.optional()},
  attempted: {count, options: within},
  before: {
    call: z.enum(CALLS, `must be one of ${CALLS.join(' ')}`),
    run: call,
    options: within,
  },
  after: {type: z.enum(OPERATION_TYPES, `must be one of ${OPERATION_TYPES.join(' ')}`), run: call, options: within},
  workloads: {},
  leaders: {},
  afterCall: {name: text, run: call, options: withinAnd({when: call.optional()})},
  addWorkloads: {workloads},
  readWorkloads: {},
  fence: {options: within},
  leaveOpen: {},
  committed: {count, options: within},
  unavailableMs: {sinceMs: number},
  coordinator: {},
  stopTopicClients: {},
  stop: {options: within.optional()},
}

const topics: Rules<Topics> = {
  create: {
    name: text,
    through: handle,
    options: z
      .strictObject({
        partitions: some.optional(),
        replicas: some.optional(),
        configs: z.record(text, text).optional(),
        on: handle.optional(),
      })
      .optional(),
  },
  addPartitions: {name: text, through: handle, partitions: some},
  remove: {name: text, through: handle},
  wasAskedToRemove: {name: text},
  acknowledged: {name: text},
  writeAndTrim: {name: text, options: z.strictObject({records: some.optional()}).optional()},
  write: {name: text, options: withinAnd({records: some, tracked: flag.optional()})},
  writer: {name: text},
  readBack: {name: text, options: within},
  listedBy: {node: handle, name: text},
}

const partition = text.regex(/^.+\/\d+$/, 'must be TOPIC/PARTITION')
const logs: Rules<Logs> = {
  extent: {node: nodeId, group: text},
  compacted: {group: partition, options: withinAnd({after: count})},
  forceSnapshot: {node: nodeId, options: within},
  upgradeFeatures: {options: within},
  transferLeadership: {group: partition, node: nodeId, options: within},
}

const app: Rules<App> = {
  start: {},
  judge: {run: call},
  done: {inputs: some, options: within},
  compareFinalValues: {},
  loseResponse: {},
  crashBeforeFirstCommit: {},
  kill: {instance: some, options: z.strictObject({commit: z.enum(['before', 'after'])}).optional()},
  pause: {instance: some},
  add: {instance: some},
  cut: {options: z.strictObject({forMs: ms}, 'must be {forMs: MS}')},
  rejectWrites: {options: z.strictObject({forMs: ms}, 'must be {forMs: MS}')},
  refuseWrites: {options: z.strictObject({forMs: ms}, 'must be {forMs: MS}')},
  slow: {options: z.strictObject({byMs: ms}, 'must be {byMs: MS}')},
}

const context: Omit<Rules<LabContext>, 'check'> = {
  step: {
    title: z.preprocess(
      given => (typeof given === 'string' ? {title: given} : given),
      z.strictObject(
        {
          id: text.optional(),
          title: text,
          needs,
          needsLeader: flag.optional(),
          isFinalRead: flag.optional(),
          titleIfGuessed: text.optional(),
        },
        'must be a string',
      ),
    ),
    run: call,
  },
  incident: {
    steps: z.array(z.unknown(), 'must be an array of steps'),
    listener: z.strictObject({step: call.optional(), state: call.optional(), isOver: call.optional()}).optional(),
  },
  cutPower: {},
  rapidFaults: {
    spec: z.strictObject(
      {
        leaderChanges: some,
        atLeastMs: ms.optional(),
        rounds: some.optional(),
        patterns: patterns.optional(),
        isOver: call.optional(),
      },
      'must be {leaderChanges: N}',
    ),
  },
  fitting: {wanted: some, eachMs: ms},
  note: {text},
  missed: {why: text},
  impact: {
    measured: z.strictObject({
      acknowledged: count,
      lost: count.optional(),
      offsetLost: flag.optional(),
      unavailableMs: ms.optional(),
    }),
  },
  time: {name: text, ms: number.optional()},
  now: {},
}

const testCase = z.enum(
  TEST_CASES.map(({name}) => name),
  'must be one of conformance.testCases',
)

/** Every method that a lab can call. */
/** Any value may be shown as what was expected or seen. */
const assertionOptions = z
  .unknown()
  .refine(
    options => ANOMALY_HARMS.includes(Object(options).harm ?? 'loss'),
    `harm must be one of: ${ANOMALY_HARMS.join(', ')}`,
  )

export const RULES = {
  cluster,
  node,
  files,
  load,
  logs,
  topics,
  app,
  context,
  crashStates: {
    trace: {},
    check: {only: crashSelector.optional()},
  } satisfies Rules<CrashStates>,
  restarts: {
    search: {},
    check: {
      one: z.strictObject({
        nodes: z.literal([1, 3], 'must be 1 or 3'),
        settings: z.record(text, text),
        restarts: z.array(z.enum(RESTARTS)).min(1, 'must not be empty'),
        steps: z.array(z.strictObject({call: text, args: z.json(), round: count})),
        ownsServer: flag.optional(),
      }),
    },
  } satisfies Rules<Restarts>,
  conformance: {run: {testCase}} satisfies Rules<ConformanceClient>,
  writer: {
    acknowledged: {count, options: within},
    commit: {options: within},
    committed: {options: within},
    stop: {},
  } satisfies Rules<Writer>,
  reader: {read: {options: within}} satisfies Rules<NodeReader>,
  lateRequests: {
    run: {
      api: z.enum(['EndTxn', 'Produce'], 'must be "EndTxn" or "Produce"'),
      protocol: z.enum(['old', 'KIP-890'], 'must be "old" or "KIP-890"'),
    },
  } satisfies Rules<LateRequests>,
  fault: {undo: {}, triggered: {options: within}} satisfies Rules<ArmedFault>,
  saved: {restore: {}},
  check: {
    equal: {title: text, actual: z.unknown(), expected: z.unknown()},
    that: {title: text, holds: z.unknown(), options: assertionOptions},
    replicas: {},
    workloads: {},
    notApplicable: {title: text, because: text},
    history: {
      title: text,
      history: z.custom(
        v => Array.isArray((v as {operations?: unknown} | null)?.operations),
        'must be the result of load.stop()',
      ),
    },
  },
} as const satisfies Record<string, Record<string, Arguments>>
