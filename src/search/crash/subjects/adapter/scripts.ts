// The workloads and the check of a store. They are the same in every run, so that a result in CI does not vary.
import {MAIN_SCRIPT, type Phase} from '../../trace/timeline.ts'
import {BATCH_VALUES_MAX, type StoreClient} from './client.ts'
import type {Intent} from './model.ts'
import type {Repeats} from './repeats.ts'
import {sentSteps, type Workload, type WorkloadStep} from './workload.ts'

export const LONG_SCRIPT = 'many writes'
export const LARGEST_VALUE_BYTES = 60_000

export interface ScriptContext {
  client: StoreClient
  phase(name: string, options?: Pick<Phase, 'isWide' | 'isClosing'>): void
  repeats: Repeats
  /** Takes the error of the last read of a further script, and throws it again unless the script may go on. */
  onWrongRead(error: unknown): void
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
  await client.read().catch(context.onWrongRead)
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
    removed.push(await removal('a long compaction', () => client.write('remove', SMALL_BYTES, reach)))
  if (supports.has('delete') || kind === 'queue') removed.push(await removal('many deletions', deleteAll))
  return Math.min(...removed)
}

async function close({client, phase}: ScriptContext): Promise<void> {
  phase('closing')
  await client.sync()
  await client.close()
}

export const SCRIPTS: Readonly<Record<string, Script>> = {[MAIN_SCRIPT]: mixedWrites, [LONG_SCRIPT]: manyWrites}

/** Returns the script that sends a workload. `onStep` is called before each of its steps. */
export function scriptOf(workload: Workload, onStep: (step: WorkloadStep) => void): Script {
  return async context => {
    const {client, phase} = context
    await create(context)
    for (const step of sentSteps(workload)) {
      const {action} = step
      onStep(step)
      if (action === 'reopen') await reopen(context)
      else if (action === 'maintain') await maintain(context)
      else {
        phase('writes')
        await (action === 'sync' ? client.sync() : client.write(action.intent, action.bytes, action.reach, action.keys))
      }
    }
    // The harm of an error may show only in the running store.
    if (client.mayFail()) await client.read()
    phase('closing')
    await client.close()
  }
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
