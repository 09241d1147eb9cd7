import {once} from 'node:events'
import {join} from 'node:path'
import {execa} from 'execa'
import {beforeEach, expect, it, onTestFinished} from 'vitest'
import {onPath} from '../../../../src/base/io/node/on-path.ts'
import {writerHasEnded} from '../../../../src/disk/power-loss/undo/completeness.ts'
import {programAt} from '../../../../src/disk/tracer/program.ts'
import {Machine, UNAVAILABLE} from './machine.ts'

const SOON = {timeout: 30_000, interval: 5}

beforeEach(({skip}) => skip(UNAVAILABLE.ptrace !== undefined, UNAVAILABLE.ptrace))

it.for([
  ['that wrote last prevents', `sh -c 'echo x >f; echo $$; exec sleep 600' &`, false],
  ['that did not write allows', 'echo x >f; sleep 600 & echo $!', true],
] as const)('a surviving child %s the undo', async ([, script, hasEnded]) => {
  const m = new Machine('ptrace')
  const [pid] = await once((await m.start(['sh', '-c', script])).stdout!, 'data')
  onTestFinished(() => void process.kill(Number.parseInt(pid, 10), 'SIGKILL'))
  expect(await writerHasEnded(m.side)).toBe(hasEnded)
})

it('a Go program that is killed at any moment keeps what it synced', async ({skip}) => {
  skip(!onPath('go'), 'needs Go')
  const m = new Machine(undefined)
  const ledger = `${m.root}.ledger`
  await execa('go', ['build', '-o', ledger, join(import.meta.dirname, 'ledger.go')], {env: {CGO_ENABLED: '0'}})
  expect(programAt(ledger).kind).toBe('Go')
  let acknowledged = ''
  for (let round = 0; round < 30; round++) {
    const before = acknowledged.length
    const child = await m.start([ledger])
    child.stdout!.on('data', text => {
      acknowledged += text
    })
    await expect.poll(() => acknowledged.length, SOON).toBeGreaterThan(before + 1_000)
    expect(m.refusal()).toBeUndefined()
    await m.kill(child)
    m.cut()
    const kept = new Set(m.tree.synced.split('\n'))
    expect(acknowledged.split('\n').filter(record => !kept.has(record))).toEqual([])
    expect(m.tree.unsynced).toBe('')
  }
})
