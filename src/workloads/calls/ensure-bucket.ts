import type {Call} from '../../checks/evidence.ts'

interface BucketContext {
  prefix: string
  replicas: number
  calls: ReadonlyArray<Pick<Call, 'f' | 'result' | 'unsupported'>>
  process(name: string): {
    retry(f: 'create', request: {bucket: string; replicas: number}): Promise<BucketContext['calls'][number]>
  }
}

/** Creates a workload's bucket, unless that was acknowledged before. False if it may not exist. */
export async function ensureBucket({calls, process, prefix: bucket, replicas}: BucketContext): Promise<boolean> {
  const isCreation = ({f, result, unsupported}: BucketContext['calls'][number]): boolean =>
    f === 'create' && (result === 'ok' || !!unsupported)
  return calls.some(isCreation) || isCreation(await process('admin').retry('create', {bucket, replicas}))
}
