// The workload's bucket, and its mirror.
import type {Context, WatchCall} from './keys.ts'

export async function setup(context: Context): Promise<void> {
  const {prefix: bucket, process, replicas} = context
  if (await ensureBucket(context))
    await process('admin').retry('createMirror', {bucket, mirror: `${bucket}-mirror`, replicas})
}

/** Creates it, unless that was acknowledged before. False if it may not exist. */
export async function ensureBucket({calls, process, prefix: bucket, replicas}: Context): Promise<boolean> {
  const isCreation = (call: WatchCall): boolean => call.f === 'create' && (call.result === 'ok' || !!call.unsupported)
  return calls.some(isCreation) || isCreation(await process('admin').retry('create', {bucket, replicas}))
}

/** Undefined unless its creation was acknowledged. */
export function mirrorOf({calls}: Context): string | undefined {
  return calls.filter(call => call.f === 'createMirror').find(call => call.result === 'ok')?.request.mirror
}
