// The workloads and the check of a store. They are the same in every run, so that a result in CI does not vary.
import type {TraceScript} from '../../subject.ts'
import {MAIN_SCRIPT, type Phase} from '../../trace/timeline.ts'
import {BATCH_VALUES_MAX, type ConcurrentAction, type StoreClient} from './client.ts'
import type {Intent} from './model.ts'
import type {Repeats} from './repeats.ts'
import type {Store} from './store.ts'
import {sentSteps, type Workload, type WorkloadStep, type Write} from './workload.ts'

const LONG_SCRIPT = 'many writes'
const CONCURRENT_SCRIPT = 'concurrent writes'
const RAFT_SCRIPT = 'terms and snapshots'
export const LARGEST_VALUE_BYTES = 60_000

export interface ScriptContext {
  client: StoreClient
  phase(name: string, options?: Pick<Phase, 'isWide' | 'isClosing' | 'isDetailed'>): void
  repeats: Repeats
}

export type Script = (context: ScriptContext) => Promise<void>

const MIX: readonly Intent[] = [
  'add',
  'add',
  'batch',
  'other',
  'replace',
  'add',
  'remove',
  'batch',
  'replace',
  'remove',
  'other',
]
/** Its length and that of `MIX` have no common factor, so that each kind of write gets several sizes. */
const SIZES = [12, 700, 40, 5_000, 20, 150, 13_000]
const GROWTH: readonly Intent[] = ['add', 'batch', 'add', 'remove', 'add', 'other', 'batch', 'add', 'remove', 'replace']
const SMALL_BYTES = 100
const SYNC_EVERY = 3
const SMALL_WRITES = {min: 120, max: 1_000}
/** LevelDB and its descendants flush their first table at 4 MB. */
const LARGE_BYTES = {min: 5_000_000, max: 12_000_000}
/** The number of large values that a wide request concerns. It grows until such requests remove several files. */
const REACHES = [3, 6, 12, 24, 48]
/** Three values of this size do not fit into one segment of 64 KiB. */
const THIRD_OF_SEGMENT_BYTES = 23_000

/** The first request of each group reaches its sync, and the others arrive meanwhile. */
const CONCURRENT_GROUPS: ReadonlyArray<readonly ConcurrentAction[]> = [
  writesOf(40, 'add', 'add', 'add', 'add'),
  [...writesOf(40, 'other', 'remove'), ...writesOf(2_000, 'batch', 'add')],
  [...writesOf(40, 'add'), ...writesOf(THIRD_OF_SEGMENT_BYTES, 'add', 'add', 'add'), ...writesOf(40, 'other')],
  ['maintain', ...writesOf(40, 'add', 'other')],
  [...writesOf(2 * THIRD_OF_SEGMENT_BYTES, 'add'), ...writesOf(THIRD_OF_SEGMENT_BYTES, 'add'), 'maintain'],
]

function writesOf(bytes: number, ...intents: Intent[]): Write[] {
  return intents.map(intent => ({intent, bytes}))
}

async function create({client, phase}: ScriptContext): Promise<void> {
  phase('the creation of the store')
  await client.open()
}

async function maintain({client, phase}: ScriptContext): Promise<void> {
  if (client.store.supports.has('maintain')) phase('maintenance')
  await client.maintain()
}

async function reopen({client, phase}: ScriptContext): Promise<void> {
  phase('reopening')
  await client.reopen()
}

async function mixedWrites(context: ScriptContext): Promise<void> {
  const {client, phase} = context
  let nth = 0
  const write = async (count: number): Promise<void> => {
    phase('writes')
    for (const end = nth + count; nth < end; nth++) {
      await client.write(MIX[nth % MIX.length], SIZES[nth % SIZES.length])
      if ((nth + 1) % SYNC_EVERY === 0) await client.sync()
    }
  }
  await create(context)
  await write(12)
  await reopen(context)
  await write(9)
  await maintain(context)
  await write(7)
  await reopen(context)
  await write(5)
  await maintain(context)
  await write(3)
  await client.read()
  await close(context)
}

async function manyWrites(context: ScriptContext): Promise<void> {
  const {client, phase, repeats} = context
  let nth = 0
  const write = async (intent: Intent, bytes: number): Promise<number> => {
    const sent = await client.write(intent, bytes)
    if (++nth % (4 * SYNC_EVERY) === 0) await client.sync()
    return sent
  }
  await create(context)
  phase('many small writes')
  await repeats.whileSitesAreNew(SMALL_WRITES, () => write(GROWTH[nth % GROWTH.length], SMALL_BYTES).then(() => 1))
  phase('many large writes')
  // With a low limit on values, as many writes are made as without one.
  const scale = LARGEST_VALUE_BYTES / client.store.valueBytesMax
  await repeats.whileSitesAreNew(LARGE_BYTES, async () => scale * (await write('churn', LARGEST_VALUE_BYTES)))
  await repeats.untilSeveralFiles(REACHES, reach => wideRequests(context, reach))
  await maintain(context)
  await write('add', SMALL_BYTES)
  await client.read()
  await close(context)
}

/** Returns the smallest number of files that one of its removals has deleted or truncated. */
async function wideRequests({client, phase, repeats}: ScriptContext, reach: number): Promise<number> {
  const {kind, supports} = client.store
  const fill = async (): Promise<void> => {
    phase('many large writes')
    for (let nth = 0; nth < reach; nth++) await client.write('add', LARGEST_VALUE_BYTES)
    await client.sync()
  }
  const removal = async (name: string, work: () => Promise<unknown>): Promise<number> => {
    await fill()
    phase(name, {isWide: true})
    return repeats.filesRemovedBy(async () => {
      await work()
      await client.sync()
    })
  }
  const deleteAll = async (): Promise<void> => {
    for (let nth = 0; nth < reach; nth++) await client.write('remove', SMALL_BYTES, reach)
    await client.maintain()
  }

  phase('a large batch', {isWide: true})
  await client.write('batch', LARGEST_VALUE_BYTES, Math.min(reach, BATCH_VALUES_MAX))
  const removed: number[] = []
  if (supports.has('truncate'))
    removed.push(await removal('a long truncation', () => client.write('replace', SMALL_BYTES, reach)))
  if (supports.has('compact'))
    removed.push(await removal('a long compaction', () => client.write('remove', SMALL_BYTES, Infinity)))
  if (supports.has('delete') || kind === 'queue') removed.push(await removal('many deletions', deleteAll))
  return Math.min(...removed)
}

async function concurrentWrites(context: ScriptContext): Promise<void> {
  const {client, phase} = context
  await create(context)
  phase('concurrent writes', {isDetailed: true})
  for (const group of CONCURRENT_GROUPS) {
    const [first, ...others] = group
    // A write of a buffered store makes no sync, so the others arrive during the request that does.
    if (client.store.isBuffered && first !== 'maintain') {
      await client.concurrently([first])
      await client.concurrently(['sync', ...others])
    } else await client.concurrently(group)
    await client.sync()
  }
  // Another run may form fewer groups, and must still have as many operations for an error to hit.
  phase('writes')
  for (let nth = 0; nth < 4; nth++) await client.write('add', 40)
  await client.read()
  await close(context)
}

/** What a Raft node does to its log besides the requests of the main script. */
async function termsAndSnapshots(context: ScriptContext): Promise<void> {
  const {client, phase} = context
  const {supports} = client.store
  const write = async (intent: Intent, bytes = 40, reach?: number): Promise<void> => {
    await client.write(intent, bytes, reach)
    await client.sync()
  }
  const detailed = async (name: string, ...intents: Intent[]): Promise<void> => {
    phase(name, {isDetailed: true})
    for (const intent of intents) await write(intent)
  }
  const fillSegment = async (): Promise<void> => {
    phase('writes')
    for (let nth = 0; nth < 2; nth++) await write('batch', THIRD_OF_SEGMENT_BYTES, 2)
  }

  await create(context)
  await detailed(
    'an election',
    'add',
    ...(supports.has('a term without a vote') ? (['new term', 'other'] as const) : []),
  )
  if (supports.has('compaction of the whole log')) {
    await fillSegment()
    // The entries that this truncation removes lie beyond the compaction, and must not return.
    await write('replace', 40, 3)
    await detailed('a compaction of the whole log', 'remove all')
    await reopen(context)
    await detailed('an append to the empty log', 'add')
  }
  if (supports.has('truncation of the whole log')) {
    await fillSegment()
    await detailed('a truncation of the whole log', 'replace all')
  }
  if (supports.has('snapshot')) {
    await fillSegment()
    await detailed('a snapshot', 'snapshot', 'add', 'snapshot')
    await reopen(context)
    await detailed('an append to the empty log', 'add')
  }
  await client.read()
  await close(context)
}

async function close({client, phase}: ScriptContext): Promise<void> {
  phase('closing')
  await client.sync()
  await client.close()
}

export const SCRIPTS: Readonly<Record<string, Script>> = {
  [MAIN_SCRIPT]: mixedWrites,
  [CONCURRENT_SCRIPT]: concurrentWrites,
  [RAFT_SCRIPT]: termsAndSnapshots,
  [LONG_SCRIPT]: manyWrites,
}

/** The scripts that a store gets besides the main one. */
export function furtherScriptsFor({supports}: Store): TraceScript[] {
  const ofRaft = [
    'a term without a vote',
    'compaction of the whole log',
    'truncation of the whole log',
    'snapshot',
  ] as const
  return [
    ...(supports.has('concurrent writers') ? [CONCURRENT_SCRIPT] : []),
    ...(ofRaft.some(feature => supports.has(feature)) ? [RAFT_SCRIPT] : []),
    LONG_SCRIPT,
  ].map(name => ({name}))
}

/** The script that sends a workload. `onStep` gets each step, and the number of its call if that is not the next. */
export function scriptOf(workload: Workload, onStep: (step: WorkloadStep, call?: number) => void): Script {
  return async context => {
    const {client, phase} = context
    await create(context)
    for (const steps of concurrentSteps(sentSteps(workload))) {
      const [{action}] = steps
      onStep(steps[0])
      if (steps.length > 1) {
        phase('concurrent writes')
        const actions = steps.map(step => step.action as ConcurrentAction)
        await client.concurrently(actions, (nth, call) => onStep(steps[nth], call))
      } else if (action === 'reopen') await reopen(context)
      else if (action === 'maintain') await maintain(context)
      else {
        phase('writes')
        await (action === 'sync' ? client.sync() : client.write(action.intent, action.bytes, action.reach, action.keys))
      }
    }
    if (workload.endsWithRead) await client.readAll()
    // The harm of an error may show only in the running store.
    else if (client.error?.hasOccurred()) await client.read()
    phase('closing')
    await client.close()
  }
}

/** Divides the steps into those that are sent together. */
function concurrentSteps(steps: readonly WorkloadStep[]): WorkloadStep[][] {
  const groups: WorkloadStep[][] = []
  for (const step of steps) {
    const last = groups.at(-1)
    if (last && step.group !== undefined && step.group === last[0].group) last.push(step)
    else groups.push([step])
  }
  return groups
}

/** The part of the check that gets second crashes and errors. */
export async function recover({client, phase}: ScriptContext): Promise<void> {
  await client.open()
  await client.read()
  phase('writes after recovery')
  await client.write('add', 40)
  await client.write('other', 5_000)
  await client.sync()
  phase('closing after recovery', {isClosing: true})
  await client.close()
}

/** Maintenance comes last, because it may repair what a reopening would lose. */
export async function reread({client}: ScriptContext): Promise<void> {
  await client.open()
  await client.read()
  await client.write('replace', 40)
  await client.write('remove', 40)
  await client.maintain()
  await client.sync()
  await client.reopen()
  await client.readAll()
  await client.close()
}
