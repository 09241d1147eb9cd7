// The workload's bucket, and its mirror.
import {ensureBucket} from '../calls/ensure-bucket.ts'
import type {Context} from './keys.ts'

export async function setup(context: Context): Promise<void> {
  const {prefix: bucket, process, replicas} = context
  if (await ensureBucket(context))
    await process('admin').retry('createMirror', {bucket, mirror: `${bucket}-mirror`, replicas})
}

/** Undefined unless its creation was acknowledged. */
export function mirrorOf({calls}: Context): string | undefined {
  return calls.filter(call => call.f === 'createMirror').find(call => call.result === 'ok')?.request.mirror
}
