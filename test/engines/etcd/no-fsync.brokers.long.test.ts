// etcd without fsync. These tests mostly wait for a member that no longer serves, so they run beside the suites.
import {afterEach, beforeAll, beforeEach, expect, it} from 'vitest'
import {ETCD} from '../../../src/engines/etcd/program.ts'
import {installProgram} from '../../../src/engines/go-program.ts'
import {BrokerHome} from '../../helpers/broker-home.ts'
import {sampled} from '../../helpers/sized.ts'

const ENGINE = `--engine etcd@${ETCD.latest}`
const MINUTES = 60_000

let home: BrokerHome
beforeAll(async () => void (await installProgram(ETCD, {options: {}, log() {}})), 10 * MINUTES)
beforeEach(() => {
  home = new BrokerHome()
})
afterEach(() => home.remove())

// With --for, the optional work of `restart` would keep the CPUs busy, and so stretch each wait for the member.
it.for(sampled(['power-loss --fail-fast', 'restart --fail-fast']))('fails %s without fsync', {
  timeout: 16 * MINUTES,
}, async suite => {
  const report = await home.typed(`verify ${suite} ${ENGINE} -n 1 --set unsafe-no-fsync=true --json`, {exitCode: 1})
  const {faults = [], steps} = JSON.parse(report)
  const restarts = steps.flatMap(({checks}: {checks: Array<{restart?: {restarts: string[]}}>}) =>
    checks.flatMap(check => check.restart?.restarts ?? []),
  )
  expect([...faults, ...restarts]).toContain('power loss')
})
