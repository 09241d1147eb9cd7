import {z} from 'zod'
import {ANOMALY_HARMS, UNKNOWN_REASONS} from '../../src/base/contracts/anomaly.ts'
import {CLAIM_IDS} from '../../src/base/contracts/claims.ts'
import {CRASH_FAULTS, HARMS} from '../../src/base/contracts/crash-search.ts'
import {FILE_SYSTEM_MODELS} from '../../src/base/contracts/power-loss.ts'
import {RAFT_RULES} from '../../src/base/contracts/raft-story.ts'
import {RESTARTS} from '../../src/base/contracts/restart-case.ts'
import {OPEN_REASONS} from '../../src/base/contracts/work.ts'
import {crashSignatureSchema} from '../../src/search/crash/finding/signature-schema.ts'

// `report.json`, schema 1, field by field. `npm run docs` makes the schemas in docs from this. It is strict, so that a
// field that is not described fails.
const count = z.number().int().nonnegative()
const ms = z.number()
const result = z.enum(['pass', 'fail', 'unknown', 'not applicable'])
const exitCode = z.union([0, 1, 2, 3, 4, 5, 70, 74, 130].map(code => z.literal(code)))
// Kafka holds no commit on its disk, and does not always say its vote.
const hardState = {term: count, vote: count.optional(), commit: count.optional()}
const place = {file: z.string(), at: count, bytes: count}

const loss = z.strictObject({permitted: z.boolean(), summary: z.string()}).optional()

const sourceLines = {
  frames: z.array(
    z.strictObject({
      function: z.string(),
      file: z.string().optional(),
      line: count.optional(),
      package: z.strictObject({name: z.string(), version: z.string().optional()}).optional(),
    }),
  ),
  advice: z.string().optional(),
}
const excerpt = z.strictObject({file: z.string(), line: count, firstLine: count, lines: z.array(z.string())})

const raftRule = z.enum(Object.keys(RAFT_RULES))
const termRuns = z.array(z.strictObject({from: count, to: count, term: count}))
const story = z.strictObject({
  group: z.string(),
  broken: z.strictObject({rule: raftRule, node: count, term: count, atMs: ms, stack: z.string().optional()}).optional(),
  entry: z.strictObject({index: count, term: count}).optional(),
  events: z.array(
    z.strictObject({
      atMs: ms,
      source: z.enum(['disk', 'state', 'client', 'fault', 'output']),
      node: count.optional(),
      text: z.string(),
      breaks: raftRule.optional(),
    }),
  ),
  logs: z.array(
    z.strictObject({
      atMs: ms,
      caption: z.string(),
      from: count,
      replicas: z.array(
        z.strictObject({node: count, term: count, isLeader: z.boolean(), runs: termRuns, snapshot: count.optional()}),
      ),
    }),
  ),
  code: z.strictObject({...sourceLines, excerpts: z.array(excerpt)}).optional(),
})

const cite = z.discriminatedUnion('kind', [
  z.strictObject({
    kind: z.literal('place'),
    node: count.optional(),
    ...place,
    note: z.string().optional(),
  }),
  z.strictObject({kind: z.literal('event'), event: count, note: z.string().optional()}),
  z.strictObject({kind: z.literal('operation'), operation: count, note: z.string().optional()}),
  z.strictObject({
    kind: z.literal('reading'),
    node: count,
    incarnation: z.string(),
    source: z.string(),
    pushed: z.boolean(),
    note: z.string().optional(),
  }),
])

const operationAtCrash = z.strictObject({
  index: count,
  call: z.string(),
  path: z.string(),
  text: z.string(),
  outcome: z.enum(['durable', 'kept', 'discarded', 'torn', 'failed', 'later']),
  isCause: z.literal(true).optional(),
  request: z.string().optional(),
  response: z.string().optional(),
})
const fileVersion = z.strictObject({bytes: count, excerpt: z.string()}).optional()

const item = {
  kind: z.enum(['check', 'claim', 'suite', 'run', 'trace', 'state', 'error', 'event', 'comparison', 'difference']),
  name: z.string(),
  count: count.optional(),
  isEssential: z.literal(true).optional(),
  detail: z.string().optional(),
}
const openItem = z.strictObject({...item, result: z.literal('open'), reason: z.enum(OPEN_REASONS)})
const work = z.array(z.union([z.strictObject({...item, result: result.exclude(['unknown'])}), openItem])).optional()
const partial = z.literal(true).optional()

const control = z.enum(['fails', 'passes']).optional()
const limit = z.strictObject({id: z.string(), what: z.string(), why: z.string()})

const coverage = z.strictObject({
  states: count,
  work,
  extent: z.enum(['every state', 'each kind of state']).optional(),
  sensitivity: z.strictObject({emptied: control, withoutSyncs: control, withoutChanges: control}).optional(),
  limits: z.array(limit).optional(),
  fileSystems: z.array(z.string()).optional(),
  hiddenDamage: count.optional(),
  screened: count.optional(),
  untraced: z.array(z.string()).optional(),
  skipped: z.array(z.string()).optional(),
  absent: z.array(z.string()).optional(),
  events: z
    .array(
      z.strictObject({
        name: z.string(),
        isReached: z.boolean(),
        detail: z.string(),
        reason: z.enum([...OPEN_REASONS, 'not applicable']).optional(),
        states: z.int().min(0),
        isCutShort: z.literal(true).optional(),
      }),
    )
    .optional(),
  sites: z.array(
    z.strictObject({
      call: z.string(),
      file: z.string(),
      faults: z.partialRecord(z.enum(CRASH_FAULTS), z.enum(['passed', 'screened', 'failed', 'unknown', 'not tried'])),
      withoutSync: control,
    }),
  ),
  covered: count,
  regression: z
    .strictObject({cause: z.string(), call: z.string(), file: z.string(), harm: z.string()})
    .partial()
    .optional(),
  stacks: z.strictObject({pairs: count, tried: count}).optional(),
  hasUntriedOperations: z.literal(true).optional(),
  usesAio: z.literal(true).optional(),
  neededMs: ms.optional(),
  shard: z.strictObject({index: count, count}).optional(),
  leftToOthers: z.array(z.strictObject({call: z.string(), file: z.string()})).optional(),
  missingShards: z.array(count).optional(),
  earlier: z.strictObject({runs: count, states: count, screened: count}).optional(),
})

const check = z.strictObject({
  number: z.string().regex(/^\d+\.\d+$/),
  check: z.string(),
  title: z.string(),
  result,
  nodes: z.array(count),
  expected: z.string(),
  seen: z.string(),
  because: z.string(),
  lines: z.array(z.strictObject({label: z.string(), text: z.string(), context: z.literal(true).optional()})),
  entries: z
    .array(
      z.strictObject({
        group: z.string(),
        node: count,
        indexes: z.strictObject({from: count, to: count}).optional(),
        offset: count.optional(),
        note: z.string().optional(),
      }),
    )
    .optional(),
  calls: z.array(z.strictObject({number: count, text: z.string()})).optional(),
  cites: z.array(cite),
  occasions: count.optional(),
  loss,
  lacks: z.string().optional(),
  limit: limit.optional(),
  reason: z.enum(UNKNOWN_REASONS).optional(),
  cause: z.string().optional(),
  errorCode: z.string().optional(),
  anomalies: z
    .array(
      z.strictObject({
        kind: z.string(),
        harm: z.enum(ANOMALY_HARMS),
        atMs: z.number().optional(),
        nodes: z.array(count),
        facts: z.record(z.string(), z.unknown()),
        identity: z.array(z.string()).optional(),
        isConfirmed: z.literal(true).optional(),
        text: z.string(),
        undone: z.array(z.string()).optional(),
      }),
    )
    .optional(),
  finding: z
    .strictObject({
      of: z.enum(['crash', 'restart', 'faults', 'run']),
      name: z.string(),
      consequences: z.array(z.string()),
      dir: z.string().optional(),
      test: z.string().optional(),
    })
    .optional(),
  crash: z
    .strictObject({
      cause: z.string().optional(),
      call: z.string().optional(),
      file: z.string().optional(),
      isPossibleOnExt4: z.boolean(),
      selector: z.record(z.string(), z.unknown()),
      harm: z.enum(HARMS).optional(),
      fileSystems: z.array(z.enum(FILE_SYSTEM_MODELS)).optional(),
      repeats: z.strictObject({tried: count, failed: count}).optional(),
      isRepaired: z.literal(true).optional(),
      isBeforeFirstAcknowledgement: z.literal(true).optional(),
      known: z.string().optional(),
      dir: z.string().optional(),
      node: count.optional(),
      operations: z.array(operationAtCrash).optional(),
      code: z
        .array(
          z.strictObject({
            role: z.enum(['guilty', 'lost', 'error', 'handler', 'recovery', 'crash']),
            call: z.string(),
            ...sourceLines,
            source: excerpt.optional(),
          }),
        )
        .optional(),
      files: z
        .array(
          z.strictObject({
            path: z.string(),
            excerptAt: count,
            before: fileVersion,
            written: fileVersion,
            after: fileVersion,
            differs: z.strictObject({from: count, to: count}).optional(),
          }),
        )
        .optional(),
      cells: z.array(z.strictObject({call: z.string(), file: z.string(), fault: z.enum(CRASH_FAULTS)})).optional(),
      requests: count.optional(),
    })
    .optional(),
  story: story.optional(),
  kills: z
    .array(
      z.strictObject({
        node: count,
        fault: z.enum(['kill', 'power loss']),
        step: count.optional(),
        operations: z.array(
          operationAtCrash
            .omit({isCause: true, request: true, response: true})
            .extend({index: z.number().int(), outcome: z.enum(['durable', 'unsynced', 'failed'])}),
        ),
      }),
    )
    .optional(),
  restart: z
    .strictObject({
      nodes: count,
      settings: z.record(z.string(), z.string()),
      restarts: z.array(z.enum(RESTARTS)),
      steps: z.array(z.strictObject({call: z.string(), args: z.unknown(), round: count})),
      ownsServer: z.boolean().optional(),
      kind: z.string(),
      differences: z.array(
        z.strictObject({path: z.string(), before: z.unknown().optional(), after: z.unknown().optional()}),
      ),
      repeats: z.strictObject({failed: count, tried: count}),
      dir: z.string().optional(),
    })
    .optional(),
  restartCounts: z
    .strictObject({
      servers: count,
      sequences: count,
      calls: count,
      refused: count,
      comparisons: count,
      starts: z.strictObject({afterCrash: count, withReplay: count}).optional(),
      unknown: count,
      differing: count,
      explained: count,
      changeByThemselves: count,
      ignored: z.array(z.strictObject({field: z.string(), reason: z.string(), count})),
    })
    .optional(),
  warning: z.literal(true).optional(),
  accepted: z.string().optional(),
  faults: z
    .strictObject({isRapid: z.literal(true).optional(), consequences: z.array(z.string()), dir: z.string().optional()})
    .optional(),
  signature: z
    .union([
      crashSignatureSchema,
      z.strictObject({differences: z.array(z.string()), case: z.looseObject({})}),
      z.strictObject({
        check: z.string(),
        anomalies: z.array(z.string()).optional(),
        callPaths: z.array(z.string()).optional(),
        suite: z.string().optional(),
        step: z.string().optional(),
        seed: z.string().optional(),
        consequences: z.array(z.string()).optional(),
      }),
    ])
    .optional(),
  acceptedBy: z.array(crashSignatureSchema).optional(),
  work,
  partial,
  source: z.literal('client history').optional(),
  again: z.string(),
})

const step = z.strictObject({
  number: count,
  id: z.string().optional(),
  title: z.string(),
  result,
  atMs: ms.optional(),
  tookMs: ms,
  note: z.string(),
  missed: z.string().optional(),
  hasRapidFaults: z.literal(true).optional(),
  followsRandomFaults: z.literal(true).optional(),
  checks: z.array(check),
  powerLosses: z
    .array(
      z.strictObject({
        node: count,
        bytes: count,
        preallocated: count,
        changes: count,
        files: z.array(z.string()),
        reverted: z.array(z.strictObject({path: z.string(), what: z.string(), bytes: count})).optional(),
        ageMs: ms.optional(),
        fileSystem: z.enum(FILE_SYSTEM_MODELS).optional(),
        notOnExt4: z.array(z.string()).optional(),
      }),
    )
    .optional(),
  impact: z
    .strictObject({
      acknowledged: count,
      lost: count.optional(),
      offsetLost: z.boolean().optional(),
      unavailableMs: ms.optional(),
    })
    .optional(),
  advice: z
    .strictObject({
      changes: z.array(z.string()),
      edits: z.array(z.string()).optional(),
      instructions: z.array(z.string()).optional(),
      result: z.enum(['prevented', 'not prevented', 'untested']),
      detail: z.string(),
      run: z.string().optional(),
    })
    .optional(),
  loss,
})

export const reportSchema = z.strictObject({
  schema: z.literal(1),
  chronik: z.string(),
  run: z.string(),
  suite: z.string(),
  phase: count.optional(),
  proves: z.string(),
  startedAt: z.string(),
  tookMs: ms,
  result,
  partial,
  exitCode,
  required: count.optional(),
  closed: count.optional(),
  open: z.array(openItem).optional(),
  loss,
  records: z
    .strictObject({
      acknowledged: count,
      lost: count,
      unread: count,
      duplicated: count,
      reordered: count,
      unordered: z.literal(true).optional(),
      staleReads: count.optional(),
      examples: z.array(z.string()),
    })
    .optional(),
  promise: z.enum(['synced', 'kafka']).optional(),
  counts: z.strictObject({
    passed: count,
    failed: count,
    unknown: count,
    notApplicable: count,
    warnings: count.optional(),
    accepted: count.optional(),
  }),
  program: z.string().optional(),
  acceptedFindings: z
    .strictObject({
      file: z.string(),
      scope: z.strictObject({engine: z.string().optional(), fileSystem: z.string().optional()}),
      unmatched: z.array(z.looseObject({reason: z.string()})),
      gone: z.array(z.looseObject({reason: z.string()})),
    })
    .optional(),
  coverage: coverage.optional(),
  rapidFaults: z
    .strictObject({
      faults: count,
      leaderChanges: count.optional(),
      patterns: z.array(z.string()).optional(),
      electionMs: z.number(),
    })
    .optional(),
  interrupted: z.boolean(),
  interruptedIn: count.optional(),
  leftOpen: z.array(openItem).optional(),
  timeLimitMs: ms.optional(),
  claims: z
    .array(
      z.strictObject({
        id: z.enum(CLAIM_IDS),
        result: z.enum(['tested', 'open', 'waived', 'not applicable']),
        occasions: count,
        text: z.string(),
        reason: z.enum(OPEN_REASONS).optional(),
      }),
    )
    .optional(),
  limits: z.array(limit).optional(),
  basis: z.strictObject({evidence: z.array(z.string()), lacks: z.array(z.string()), summary: z.string()}).optional(),
  findings: z.array(z.string()).optional(),
  cluster: z
    .strictObject({
      scratch: z.boolean(),
      name: z.string(),
      nodes: count,
      controllers: count.optional(),
      engine: z.string(),
      release: z.string().optional(),
      settings: z.record(z.string(), z.string()).optional(),
      derived: z.array(z.string()).optional(),
      searchOnly: z.array(z.string()).optional(),
      warnings: z.array(z.string()).optional(),
      notes: z.array(z.string()).optional(),
      program: z
        .strictObject({
          command: z.string(),
          instances: count,
          inputs: z.array(z.string()).optional(),
          outputs: z.array(z.string()).optional(),
        })
        .optional(),
      command: z
        .strictObject({setup: z.string(), run: z.string(), check: z.string(), adapter: z.string()})
        .partial()
        .optional(),
      directories: z.strictObject({before: z.string(), after: z.string()}).optional(),
    })
    .optional(),
  seed: z.string(),
  plant: z.string().optional(),
  powerLoss: z.literal(true).optional(),
  skippedMs: count.optional(),
  whyRealTime: z.string().optional(),
  skippedByOptIn: z.literal(true).optional(),
  mostlyIdle: z.strictObject({files: z.array(z.string())}).optional(),
  machine: z.strictObject({
    platform: z.string(),
    arch: z.string(),
    node: z.string(),
    cpus: count,
    withheldMs: count.optional(),
  }),
  steps: z.array(step),
  table: z.array(
    z.strictObject({
      node: count,
      group: z.string().optional(),
      before: z
        .strictObject({...hardState, ...place, vote: z.int().min(-1).optional(), voteId: z.string().optional()})
        .optional(),
      after: z.strictObject(hardState).optional(),
      match: z.strictObject({result: z.enum(['same', 'not exact', 'differs']), why: z.string().optional()}).optional(),
    }),
  ),
  times: z.record(z.string(), ms),
  load: z
    .strictObject({
      topic: z.string(),
      rate: z.number(),
      sentPerSecond: count.optional(),
      sent: count,
      acknowledged: count,
      failed: count,
      undecided: count,
      readBack: count,
    })
    .optional(),
  faults: z.array(z.string()).optional(),
  error: z
    .strictObject({code: z.string(), message: z.string(), exitCode: z.number(), next: z.string().optional()})
    .optional(),
  // Its other fields are the flags that were given.
  request: z.looseObject({suite: z.string(), seed: z.string()}).optional(),
  again: z.string(),
  stopped: count.optional(),
  filesWithSecrets: z.array(z.string()).optional(),
})

const {shape} = reportSchema

/** `report.json` of several runs. */
export const summarySchema = z.strictObject({
  schema: z.literal(1),
  chronik: z.string(),
  result,
  partial,
  exitCode,
  required: count,
  closed: count,
  open: z.array(openItem),
  loss,
  runs: z.array(
    z.strictObject({
      dir: z.string(),
      suite: z.string(),
      brief: z.literal(true).optional(),
      optional: z.literal(true).optional(),
      seed: z.string(),
      result,
      partial,
      exitCode,
      open: shape.open,
      loss,
      counts: shape.counts,
      coverage: shape.coverage,
      limits: shape.limits,
      tookMs: ms,
      engine: z.string().optional(),
    }),
  ),
  limits: shape.limits,
  settingWarnings: z.array(z.string()).optional(),
  coverage: shape.coverage,
  acceptedFindings: shape.acceptedFindings,
  failures: z
    .array(
      z.strictObject({
        headline: z.string(),
        title: z.string(),
        seen: z.string(),
        also: z.array(z.string()).optional(),
        runs: z.array(z.string()),
        needs: z.array(z.string()).optional(),
        again: z.string(),
      }),
    )
    .optional(),
  reach: z
    .array(
      z.strictObject({
        of: z.enum(['events', 'faults', 'leaders', 'explore', 'sites', 'steps', 'suites']),
        isReached: z.boolean(),
        what: z.array(z.string()),
        why: z.string().optional(),
      }),
    )
    .optional(),
  explored: z
    .strictObject({passed: count, failed: count, unknown: count, accepted: count, permittedLoss: count})
    .optional(),
  requiredDoneMs: ms.optional(),
  missing: z.array(z.string()).optional(),
  engines: z.array(z.strictObject({columns: z.array(z.string()), rows: z.array(z.array(z.string()))})).optional(),
})
