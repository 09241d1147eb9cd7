import type {ClientFactory} from '../../../src/base/contracts/log-client.ts'
import {runCheck} from '../../../src/checks/check.ts'
import type {About, Call} from '../../../src/checks/evidence.ts'
import {CallHistory} from '../../../src/workloads/calls/call-history.ts'
import {DefinedWorkload, type WorkloadEnvironment} from '../../../src/workloads/calls/defined-workload.ts'
import type {AnyWorkload, WorkloadClient} from '../../../src/workloads/calls/definition.ts'
import {checkOf, effectsOf} from '../../../src/workloads/calls/workload-check.ts'
import {ClientSource} from '../../../src/workloads/clients/guarded-client.ts'
import {evidence, about as usual} from '../../checks/evidence.ts'

/** Runs a workload against a mock client until `until` accepts its calls, then reads and checks. */
export async function runWorkload(
  definition: AnyWorkload & {required?: readonly string[]},
  connect: ClientFactory<WorkloadClient>,
  {
    until = (calls: Call[]) => calls.length >= 40,
    beforeFinalRead = (): unknown => undefined,
    failoverTimeoutMs = 200,
    finalReadMs = 0,
    seed = 1,
    isHealed = true,
    mix = undefined as WorkloadEnvironment['mix'],
    eachLeader = async function* () {} as WorkloadEnvironment['eachLeader'],
  } = {},
) {
  const calls: Call[] = []
  const history = new CallHistory(calls, () => performance.now())
  const brokers = [1, 2, 3].map(id => ({id, host: '127.0.0.1', port: 0}))
  const source = new ClientSource(connect, () => brokers, [...(definition.required ?? []), 'close'])
  const workload = new DefinedWorkload(definition, source, {
    history,
    seed,
    mix,
    failoverTimeoutMs,
    tag: 'test',
    replicas: 3,
    signal: new AbortController().signal,
    brokers: () => [1, 2, 3],
    isHealed: () => isHealed,
    eachLeader,
  })
  await workload.setup()
  const stop = new AbortController()
  history.onNext(
    () => until(calls),
    async () => stop.abort(),
  )
  await workload.run(stop.signal)
  await beforeFinalRead()
  await workload.finalRead(finalReadMs || failoverTimeoutMs)
  return {
    calls,
    workload,
    verdict: verdictOf(definition, {calls}),
    findings: () => definition.check(inOrder(calls), usual, effectsOf(evidence({}), usual)),
  }
}

export function verdictOf(definition: AnyWorkload, parts: object, about: Partial<About> = {}) {
  return runCheck(checkOf(definition), evidence(parts), {...usual, ...about}, '')
}

function inOrder(calls: Call[]) {
  return calls.toSorted((a, b) => a.number - b.number) as never
}
