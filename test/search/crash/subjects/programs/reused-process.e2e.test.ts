import {once} from 'node:events'
import {readFileSync} from 'node:fs'
import {join} from 'node:path'
import {describe, expect, it, onTestFinished} from 'vitest'
import {shellWord} from '../../../../../src/base/shell-word.ts'
import {isWrite} from '../../../../../src/disk/power-loss/states/step.ts'
import {CommandTimeline, NODE} from '../../../../../src/search/crash/subjects/directory/command-timeline.ts'
import type {Talk} from '../../../../../src/search/crash/subjects/directory/reused-process.ts'
import {TracedDirectory} from '../../../../../src/search/crash/subjects/directory/traced-directory.ts'
import {GeneratedNames} from '../../../../../src/search/crash/trace/generated-names.ts'
import {tempDir} from '../../../../helpers/temp-dir.ts'
import {canTrace, QUEUE, searched} from './search.ts'

/** Searches the states at the queue's writes, and counts the starts of the adapter. */
async function searchedWith(flaw: string, fault: 'kill' | 'power-loss') {
  const log = join(tempDir(), 'starts')
  const adapter = `echo >>${shellWord(log)}; exec ${QUEUE} ${flaw}`
  const search = await searched({adapter}, {only: {script: 'main', call: 'write', fault}})
  return {...search, starts: readFileSync(log).length, states: search.coverage?.states ?? 0}
}

describe.runIf(canTrace && QUEUE)('a process that stays running', {timeout: 120_000}, () => {
  it('checks many states of a correct store', async () => {
    const {result, starts, states} = await searchedWith('', 'power-loss')
    expect(result).toBe('pass')
    expect(starts).toBeLessThan(states / 2)
  })

  it('does not hide a bug that only a new process has', async () => {
    const {findings} = await searchedWith('first-open', 'power-loss')
    expect(findings).toHaveLength(1)
  })

  it.each([
    ['caches its contents', 'cached'],
    ['leaves a file open', 'keeps-file'],
  ])('gives way to new processes, and fails nothing, if the store %s', async (_, flaw) => {
    const {result, starts, states} = await searchedWith(flaw, 'kill')
    expect(result).toBe('pass')
    expect(starts).toBeGreaterThan(states)
  })
})

it.runIf(canTrace)('a reused process traces its standard output once it has redirected that to a file', async () => {
  const directory = new TracedDirectory(process.env, new GeneratedNames())
  onTestFinished(() => directory.close())
  const talk: Talk = {
    command: 'while read -r word; do echo "$word" >>log; echo ok; done',
    withinMs: 10_000,
    backgroundMs: 0,
    tracesOutput: true,
    async input(peer) {
      peer.input.write('word\n')
      await once(peer.output, 'data')
    },
  }
  const run = async () => {
    const timeline = new CommandTimeline(directory.read())
    const {lacksWrites} = await directory.runInReusedProcess(timeline, talk, 'checks')
    return {lacksWrites, hasWrite: timeline.ownSteps(NODE).some(isWrite)}
  }
  expect([await run(), await run()]).toEqual([
    {lacksWrites: true, hasWrite: false},
    {lacksWrites: false, hasWrite: true},
  ])
})

it.runIf(canTrace)('a reused process starts although its trace is paused at once', async () => {
  const directory = new TracedDirectory(process.env, new GeneratedNames())
  onTestFinished(() => directory.close())
  let response = ''
  const talk: Talk = {
    command: 'while read -r word; do echo ok; done',
    withinMs: 10_000,
    backgroundMs: 0,
    tracesOutput: true,
    async input(peer) {
      peer.pauseTrace?.()
      peer.input.write('word\n')
      response = String(await Promise.race([once(peer.output, 'data'), once(peer.output, 'close')]))
    },
  }
  await directory.runInReusedProcess(new CommandTimeline(directory.read()), talk, 'checks')
  expect(response).toBe('ok\n')
})
