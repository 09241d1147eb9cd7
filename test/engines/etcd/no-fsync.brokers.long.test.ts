// etcd without fsync. These tests mostly wait for a member that no longer serves, so they run beside the suites.
import {afterEach, beforeAll, beforeEach, expect, it} from 'vitest'
import {ETCD} from '../../../src/engines/etcd/program.ts'
import {installProgram} from '../../../src/engines/go-program.ts'
import {BrokerHome} from '../../helpers/broker-home.ts'

const ENGINE = `--engine etcd@${ETCD.latest}`
const MINUTES = 60_000

let home: BrokerHome
beforeAll(async () => void (await installProgram(ETCD, {options: {}, log() {}})), 10 * MINUTES)
beforeEach(() => {
  home = new BrokerHome()
})
afterEach(() => home.remove())

it('fails power-loss without fsync', {timeout: 10 * MINUTES}, async () => {
  await home.typed(`verify power-loss ${ENGINE} -n 1 --set unsafe-no-fsync=true`, {exitCode: 1})
})

it('fails restart without fsync', {timeout: 16 * MINUTES}, async () => {
  // With --for, optional work would keep the CPUs busy, and so stretch each wait for the member that does not serve.
  const flags = '-n 1 --set unsafe-no-fsync=true --fail-fast'
  expect(await home.typed(`verify restart ${ENGINE} ${flags}`, {exitCode: 1})).toContain('power loss')
})
