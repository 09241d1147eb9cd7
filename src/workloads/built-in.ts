// The workloads that an engine opts into by supplying their client, or its generated calls.
import type {WorkloadName} from '../base/contracts/workload-names.ts'
import {administration} from './administration/index.ts'
import {generatedCalls} from './generated/index.ts'
import {kv} from './kv/index.ts'
import {membership} from './membership/index.ts'
import {queue} from './queue/index.ts'
import {removal} from './removal/index.ts'
import {retries} from './retries/index.ts'
import {watch} from './watch/index.ts'

export const BUILT_IN_WORKLOADS = {
  administration,
  kv,
  membership,
  queue,
  removal,
  retries,
  watch,
  'generated-calls': generatedCalls,
} satisfies Record<WorkloadName, {name: WorkloadName}>
