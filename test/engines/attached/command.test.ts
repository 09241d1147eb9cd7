import {expect, it} from 'vitest'
import {commandFor, parseExec} from '../../../src/engines/attached/command.ts'

it('a command must name its node, unless there is only one', () => {
  expect(parseExec("kill=ssh {host} 'pkill java'", 3)).toEqual(['kill', "ssh {host} 'pkill java'"])
  expect(parseExec('kill=./kill-it', 1)).toEqual(['kill', './kill-it'])
})

it.each([
  'kill=./kill-it',
  'kil=x {node}',
  'kill',
  'fetch=scp {host}:data .',
  'kill=rm -r {dir} {node}',
])('refuses %s', text => {
  expect(() => parseExec(text, 3)).toThrowErrorMatchingSnapshot()
})

it('refuses a host name that a shell would split', () => {
  expect(() => commandFor('ssh {host} x', {node: 1, host: 'k1 x', port: 9_092})).toThrowErrorMatchingInlineSnapshot(
    `[ChronikError: "k1 x" is not a valid host name.]`,
  )
})
