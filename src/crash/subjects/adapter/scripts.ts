// The workloads and the check of a store. They are the same in every run, so that a result in CI does not vary.
import {MAIN_SCRIPT} from '../../trace/timeline.ts'
import type {StoreClient} from './client.ts'
import type {Intent} from './model.ts'

export const LONG_SCRIPT = 'many writes'
export const LARGEST_VALUE_BYTES = 60_000

export interface ScriptContext {
  client: StoreClient
  phase(name: string): void
  /** Repeats `step` until the sum of its results is enough. */
  whileSitesAreNew(limits: {min: number; max: number}, step: () => Promise<number>): Promise<void>
}

type Script = (context: ScriptContext) => Promise<void>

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
const SYNC_EVERY = 3
const SMALL_WRITES = {min: 120, max: 1_000}
/** LevelDB and its descendants flush their first table at 4 MB. */
const LARGE_BYTES = {min: 5_000_000, max: 12_000_000}

async function create({client, phase}: ScriptContext): Promise<void> {
  phase('the creation of the store')
  await client.open()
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
  const maintain = async (): Promise<void> => {
    phase('maintenance')
    await client.maintain()
  }
  const reopen = async (): Promise<void> => {
    phase('reopening')
    await client.reopen()
  }
  await create(context)
  await write(12)
  await reopen()
  await write(9)
  await maintain()
  await write(7)
  await reopen()
  await write(5)
  await maintain()
  await write(3)
  await close(context)
}

async function manyWrites(context: ScriptContext): Promise<void> {
  const {client, phase, whileSitesAreNew} = context
  let nth = 0
  const write = async (intent: Intent, bytes: number): Promise<number> => {
    const sent = await client.write(intent, bytes)
    if (++nth % (4 * SYNC_EVERY) === 0) await client.sync()
    return sent
  }
  await create(context)
  phase('many small writes')
  await whileSitesAreNew(SMALL_WRITES, () => write(GROWTH[nth % GROWTH.length], 100).then(() => 1))
  phase('many large writes')
  // With a low limit on values, as many writes are made as without one.
  const scale = LARGEST_VALUE_BYTES / client.store.valueBytesMax
  await whileSitesAreNew(LARGE_BYTES, async () => scale * (await write('churn', LARGEST_VALUE_BYTES)))
  phase('maintenance')
  await client.maintain()
  await write('add', 100)
  await close(context)
}

async function close({client, phase}: ScriptContext): Promise<void> {
  await client.read()
  phase('closing')
  await client.sync()
  await client.close()
}

export const SCRIPTS: Readonly<Record<string, Script>> = {[MAIN_SCRIPT]: mixedWrites, [LONG_SCRIPT]: manyWrites}

/** The part of the check that gets second crashes and errors. */
export async function recover({client, phase}: ScriptContext): Promise<void> {
  await client.open()
  await client.read()
  phase('writes after recovery')
  await client.write('add', 40)
  await client.write('other', 5_000)
  await client.sync()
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
