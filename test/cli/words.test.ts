import {existsSync} from 'node:fs'
import {expect, it} from 'vitest'
import {commandsIn, expectReal, whyNot} from './hints.ts'
import {InProcessHome} from './in-process.ts'

const home = new InProcessHome()

it('the reader of hints finds them, and knows a wrong one', () => {
  expect(commandsIn('Port 1 is in use. Try: npx chronik cluster up --base-port 19092\n')).toEqual([
    'chronik cluster up --base-port 19092',
  ])
  expect(commandsIn('Which node? chronik kill --leader, or 1 2 3')).toEqual(['chronik kill --leader'])
  expect(whyNot('chronik kill --leader')).toBeUndefined()
  expect(whyNot('chronik kill --lader')).toMatch(/no flag/)
  expect(whyNot('chronik kil 1')).toMatch(/no command/)
  expect(whyNot('chronik help selectors')).toBeUndefined()
})

it.each(
  [
    ['kil', '1'],
    ['klu'],
    ['cluster', 'upp'],
    ['clster', 'upp'],
    ['up'],
    ['crash-points'],
    ['cluster', 'stop'],
    ['xyzzyx'],
    ['wal', 'dum'],
    ['verify-recovery'],
    ['wal_dump'],
    ['kill', '-leader'],
    ['kill', '-leadr'],
    ['kill', '-controllers'],
    ['wal', 'ls', '2', '--leader'],
    ['kill'],
    ['kill', 'leader'],
    ['pause', '--follwer'],
    ['kill', '--leader', '--all'],
    ['kill', '2', '--leader'],
    ['kill', '2', '--partition', '1'],
    ['kill', '--leader', '-s', 'SIGKIL'],
    ['kill', '--leader', '--repeat', '3'],
    ['kill', '--leader', '--for', '5'],
    ['kill', '--leader', '--for', '1e309s'],
    ['pause', '1', '--for', '999999999999h'],
    ['cluster', 'up', '-n'],
    ['cluster', 'up', '-n', 'NaN'],
    ['cluster', 'up', '-n', '-1'],
    ['cluster', 'up', '-n', '1e309'],
    ['cluster', 'up', '-n', '3', '-n', '5'],
    ['cluster', 'up', '--dry-run', '--dry-run'],
    ['cluster', 'up', '--base-port', '80'],
    ['cluster', 'up', '--base-port', '70000'],
    ['cluster', 'up', '--base-port', '0'],
    ['cluster', 'up', '--plant', 'nothing'],
    ['cluster', 'up', '--set', 'timming=calm'],
    ['cluster', 'up', '--seed', 'XYZ'],
    ['cluster', 'up', '-c', '../evil'],
    ['cluster', 'up', '-c', '-x'],
    ['cluster', 'up', '-c', 'a\nb'],
    ['cluster', 'up', '-c', 'x'.repeat(64)],
    ['cluster', 'down', 'now'],
    ['topic', 'create', '--', '../x'],
    ['topic', 'create', '--', 'a/b'],
    ['topic', 'create', '--', '..'],
    ['topic', 'create', 'x'.repeat(250)],
  ].map(args => [args]),
)('%j is refused in at most two lines', async args => {
  const {code, stdout, stderr} = await home.run(args)
  expect([code, stdout, existsSync(home.clusters)]).toEqual([2, '', false])
  expect(stderr.trimEnd().split('\n').length).toBeLessThanOrEqual(2)
  expectReal(stderr)
  expect(stderr.trimEnd()).toMatchSnapshot()
})
