// Commands whose reads and opens fail, or whose error lasts.
import {describe, expect, it} from 'vitest'
import type {CrashSelector} from '../../../../../src/base/contracts/crash-search.ts'
import {canTrace, searched} from './search.ts'

const setup = 'echo a >list'
const check = 'grep -qx a list && { ! grep -q saved || grep -qx b list; }'
const replace = 'sync tmp; mv tmp list; sync .; echo saved'
const errorsAt = (call: string): CrashSelector => ({call, file: 'list', fault: 'error'})

describe.runIf(canTrace)('a command', {timeout: 120_000}, () => {
  const appending = (onError: string) =>
    `set -e; old=$(cat list) || ${onError}; printf '%s\\nb\\n' "$old" >tmp; ${replace}`

  it.for(['open', 'read'])('fails if it takes a file for empty after a failed %s', async call => {
    const {causes} = await searched({setup, run: appending('old='), check}, {only: errorsAt(call)})
    expect(causes).toEqual(['read-error-ignored list'])
  })

  it('passes with every crash if it exits there', async () => {
    const {result, coverage} = await searched({setup, run: appending('exit 1'), check})
    expect([result, coverage?.extent]).toEqual(['pass', 'every state'])
    expect(coverage?.sites).toContainEqual({call: 'read', file: 'list', faults: {error: 'passed'}})
    // The directory is opened only for its fsync.
    expect(coverage?.sites).not.toContainEqual(expect.objectContaining({call: 'open', file: 'data'}))
  })

  it('fails if its recovery, which otherwise only reads, empties an unreadable file, and so does its regression test', async () => {
    const recovery = `cat list >/dev/null || : >list; ${check}`
    const command = {setup, run: appending('exit 1'), check: recovery}
    const {causes, findings} = await searched(command)
    expect(causes).toEqual(['read-error-ignored list'])
    expect((await searched(command, {only: findings[0].selector})).causes).toEqual(causes)
  })

  const retrying = (loop: string) => `set -e; printf 'a\\nb\\n' >tmp; sync tmp; ${loop}; sync .; echo saved`

  it('fails if it goes on after its last retry, and so does its regression test', async () => {
    const command = {setup, run: retrying('for i in 1 2 3; do mv tmp list && break; done'), check}
    const {causes, findings} = await searched(command, {only: errorsAt('rename')})
    expect([causes, findings[0].selector]).toMatchObject([['error-ignored list'], {finding: {isLasting: true}}])
    expect((await searched(command, {only: findings[0].selector})).causes).toEqual(causes)
  })

  it('passes if it retries for ever, also if the retries are too slow to use the error up', async () => {
    const command = {setup, run: retrying('until mv tmp list; do sleep 0.6; done'), check, timeoutMs: 3_000}
    expect((await searched(command, {only: errorsAt('rename')})).result).toBe('pass')
  })
})
