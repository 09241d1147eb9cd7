import {execFileSync} from 'node:child_process'
import {on, once} from 'node:events'
import {join} from 'node:path'
import {expect, it, onTestFinished} from 'vitest'
import {shellWord} from '../../../../../src/base/shell-word.ts'
import {isWrite} from '../../../../../src/disk/power-loss/states/step.ts'
import {CommandTimeline, NODE} from '../../../../../src/search/crash/subjects/directory/command-timeline.ts'
import type {Talk} from '../../../../../src/search/crash/subjects/directory/reused-process.ts'
import {TracedDirectory} from '../../../../../src/search/crash/subjects/directory/traced-directory.ts'
import {GeneratedNames} from '../../../../../src/search/crash/trace/generated-names.ts'
import {tempDir} from '../../../../helpers/temp-dir.ts'
import {canTrace} from './search.ts'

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

it.runIf(canTrace)('a reused process has an exact trace of responses that chronik reads late', async () => {
  const directory = new TracedDirectory(process.env, new GeneratedNames())
  onTestFinished(() => directory.close())
  const [lines, lineBytes] = [100, 2_000]
  const done = join(tempDir(), 'done')
  // As the standard output of Node.js does, it writes without blocking, and repeats a write that a full pipe refuses.
  const program = `
    const fs = require('fs')
    process.stdout
    process.stdin.on('data', () => {
      for (let nth = 0; nth < ${lines}; nth++) {
        try {
          fs.writeSync(1, 'x'.repeat(${lineBytes}))
        } catch {
          process.stdout.write('x'.repeat(${lineBytes}))
        }
      }
      fs.writeFileSync(process.argv[1], '')
    })`
  let readBytes = 0
  const talk: Talk = {
    command: [process.execPath, '-e', program, done].map(shellWord).join(' '),
    withinMs: 30_000,
    backgroundMs: 0,
    tracesOutput: true,
    async input({input, output}) {
      input.write('read\n')
      // This blocks the event loop, as the planning for another worker does.
      execFileSync('sh', ['-c', 'until [ -e "$0" ]; do sleep 0.01; done', done], {timeout: 30_000})
      for await (const [chunk] of on(output, 'data')) {
        readBytes += chunk.length
        if (readBytes === lines * lineBytes) return
      }
    },
  }
  const timeline = new CommandTimeline(directory.read())
  await directory.runInReusedProcess(timeline, talk, 'errors')
  expect(timeline.printedBytes).toBe(readBytes)
})
