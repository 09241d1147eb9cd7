import {describe, expect, it} from 'vitest'
import {ALL_ENDED} from '../../src/app/checks/checks.ts'
import type {AppEvidence} from '../../src/app/checks/evidence.ts'
import {longestPauseMs} from '../../src/app/checks/longest-pause.ts'
import {risksOf} from '../../src/app/checks/notes.ts'
import {anOutput, aWrite, causeIn, faultFree, judged, notPassed} from '../helpers/app.ts'

describe('checks of a service with inputs', () => {
  it('a sound one passes them all', () => {
    expect(notPassed(faultFree())).toEqual({})
  })

  it('an input that was committed and never written is missing, with its life and the cause', () => {
    const seen = faultFree()
    seen.outputs.splice(2, 1)
    seen.writes.splice(2, 1)
    seen.commits[2].askedAtMs = 122
    seen.lives[0].endedAtMs = 124
    seen.faults.push({text: 'instance 1 killed', atMs: 124, instance: 1})
    expect(notPassed(seen)).toEqual({
      everyInputHasItsOutput: 'fail',
      committedAfterDone: 'fail',
    })
    const {seen: words, lines} = judged(seen).everyInputHasItsOutput
    expect(words).toMatchInlineSnapshot(`"1 of 4 missing"`)
    expect(lines.map(({label}) => label)).toEqual(['orders/1@52', 'cause'])
    expect(lines.map(({text}) => text)).toMatchInlineSnapshot(`
      [
        ""order 2"  read by instance 1 at 0.121 s, offset committed at 0.122 s, instance 1 killed at 0.124 s, missing from invoices",
        "offsets are committed before the output is acknowledged",
      ]
    `)
  })

  it('names that cause although a later input of its batch has been written to another topic', () => {
    const seen = faultFree()
    seen.outputs.splice(2, 2)
    const [, later] = seen.writes.splice(2, 2)
    seen.inputs[3].key = seen.inputs[2].key
    seen.writes.push({...later, topic: 'audit', askedAtMs: 121})
    seen.commits[2].askedAtMs = 122
    seen.lives[0].endedAtMs = 124
    const {lines} = judged(seen).everyInputHasItsOutput
    expect(lines.filter(({label}) => label === 'cause')).toMatchInlineSnapshot(`
      [
        {
          "label": "cause",
          "text": "offsets are committed before the output is acknowledged",
        },
      ]
    `)
  })

  it('a write that was refused, not sent again and committed all the same is told so', () => {
    const seen = faultFree()
    seen.outputs.splice(1, 1)
    Object.assign(seen.writes[1], {error: 'NOT_LEADER_OR_FOLLOWER'})
    const {lines} = judged(seen).everyInputHasItsOutput
    expect(lines[0].text).toContain('NOT_LEADER_OR_FOLLOWER')
    expect(lines.at(-1)?.text).toMatchInlineSnapshot(`"the offset is committed although the write has failed"`)
  })

  it('what the brokers lost is not put on the program', () => {
    const seen = faultFree()
    seen.outputs.splice(1, 1)
    const why = (): string | undefined => causeIn(judged(seen).everyInputHasItsOutput)
    expect(why()).toMatchInlineSnapshot(
      `"the brokers lost an acknowledged write: this is not the fault of the service"`,
    )
    // Whether the leader died, or was cut off and deposed, is not known.
    seen.writes[1].acks = 1
    expect(why()).toContain('acks=1')
  })

  it('an input that a killed instance had fetched, and its successor did not, was skipped', () => {
    const seen = faultFree()
    seen.outputs.pop()
    seen.writes.pop()
    seen.libraries.push('kafkajs')
    seen.lives = [
      {instance: 1, beganAtMs: 0, endedAtMs: 132},
      {instance: 1, beganAtMs: 133},
    ]
    expect(notPassed(seen)).toEqual({everyInputHasItsOutput: 'fail'})
    expect(judged(seen).everyInputHasItsOutput.lines.at(-1)?.text).toContain('fromBeginning')
  })

  it('an input that nobody acknowledged may be missing', () => {
    const seen = faultFree()
    seen.outputs.splice(3, 1)
    seen.inputs[3].result = 'info'
    expect(notPassed(seen)).toEqual({})
  })

  it('two outputs of one input fail, and are counted where they are allowed', () => {
    const seen = faultFree()
    seen.outputs.push(anOutput(1, {offset: 9, atMs: 300}))
    expect(notPassed(seen)).toEqual({noneTwice: 'fail'})
    expect(notPassed(seen, {duplicatesAllowed: true})).toEqual({noneTwice: 'not applicable'})
    expect(judged(seen, {duplicatesAllowed: true}).noneTwice.because).toMatch(/\b1\b.*\b4\b/)
  })

  it('first outputs out of order fail, repeated ones do not; nor do those with other keys', () => {
    const seen = faultFree()
    seen.outputs[1].offset = 3
    seen.outputs[3].offset = 1
    expect(notPassed(seen)).toEqual({inOrderForEachKey: 'fail'})
    for (const output of seen.outputs) output.key = 'b'
    expect(notPassed(seen)).toEqual({inOrderForEachKey: 'not applicable'})
  })

  it('an early commit that loses nothing is a risk, not a failure', () => {
    const seen = faultFree()
    seen.commits[0].askedAtMs = 103
    expect(notPassed(seen)).toEqual({committedAfterDone: 'not applicable'})
    expect(risksOf(seen)).toMatchInlineSnapshot(`
      [
        "Risk: 1 inputs were committed before their outputs were acknowledged. The step crash tests whether that loses them.",
      ]
    `)
  })

  it('the risk of an early commit says whether a kill of its instance has hit that moment', () => {
    const risksAfterKill = (atMs: number, instance: number) => {
      const seen = faultFree()
      seen.commits[0].askedAtMs = 103
      seen.faults.push({text: 'killed', atMs, instance, isKill: true})
      return risksOf(seen)
    }
    const [hit, missed] = [risksAfterKill(103.5, 1), risksAfterKill(102, 1)]
    expect([risksAfterKill(103.5, 2), risksAfterKill(900, 1)]).toEqual([missed, missed])
    expect(hit).not.toEqual(missed)
    expect({hit, missed}).toMatchInlineSnapshot(`
      {
        "hit": [
          "Risk: 1 inputs were committed before their outputs were acknowledged. Killing an instance at that moment lost none of them.",
        ],
        "missed": [
          "Risk: 1 inputs were committed before their outputs were acknowledged. No kill hit that moment, so a crash may still lose them.",
        ],
      }
    `)
  })

  it('another group of the program, which writes nothing and is sooner, says nothing of the one that writes', () => {
    const seen = faultFree()
    for (const {askedAtMs, offset} of [...seen.commits])
      seen.commits.push({
        instance: 1,
        group: 'counts-only',
        topic: 'orders',
        partition: 1,
        offset,
        askedAtMs: askedAtMs - 5,
        answeredAtMs: askedAtMs - 4,
      })
    expect(notPassed(seen)).toEqual({})
    seen.outputs.splice(3)
    seen.writes.splice(3)
    seen.commits.splice(3, 1)
    expect(notPassed(seen)).toEqual({everyInputHasItsOutput: 'unknown'})
  })

  it('a program that stands while inputs wait hangs; one that has not come to the end yet does not', () => {
    const seen = faultFree()
    for (const list of [seen.outputs, seen.writes, seen.commits]) list.splice(2)
    expect(notPassed(seen, {stoodMs: 30_000})).toEqual({
      everyInputHasItsOutput: 'unknown',
      resumes: 'fail',
    })
    expect(notPassed(seen)).toEqual({everyInputHasItsOutput: 'unknown'})
  })

  it('a rebalance is named as the cause only when nothing moved after it in the partitions that wait', () => {
    const seen = faultFree()
    for (const list of [seen.outputs, seen.writes, seen.commits]) list.splice(2)
    const why = (): string | undefined => causeIn(judged(seen, {stoodMs: 30_000}).resumes)
    seen.assignments.push({instance: 1, group: 'g', partitions: [1], atMs: 120})
    expect(why()).toMatchInlineSnapshot(`"it has not resumed since its group was rebalanced"`)
    seen.outputs.push(anOutput(2, {offset: 2, atMs: 9_000}))
    expect(why()).toBeUndefined()
    seen.assignments.push({instance: 1, group: 'g', partitions: [1], atMs: 60_000})
    expect(why()).toBeUndefined()
  })

  it('a long trial is judged like a short one', () => {
    const seen = faultFree()
    seen.commits.pop()
    seen.outputs.splice(3)
    for (let n = 0; n < 150_000; n++) seen.outputs.push(anOutput(0, {offset: 9 + n, atMs: 200}))
    expect(judged(seen, {stoodMs: 30_000}).resumes.result).toBe('fail')
    expect(longestPauseMs([0, ...seen.outputs.map(o => o.atMs), 900])).toBe(700)
  })

  it('a program of which no instance runs any more does not hang: its end is the cause, and told first', () => {
    const seen = faultFree()
    for (const list of [seen.outputs, seen.writes, seen.commits]) list.splice(2)
    Object.assign(seen.lives[0], {endedAtMs: 200, alone: {how: 'exit 1', lastLines: []}})
    const found = judged(seen, {stoodMs: 10_000})
    expect(Object.entries(found)[0]).toMatchObject(['staysUp', {result: 'fail'}])
    expect(found.resumes.result).toBe('fail')
    expect(found.resumes.seen).toMatchInlineSnapshot(`"2 inputs are pending, and no instance runs"`)
    expect(found.resumes.lines.at(-1)?.text).toBe(ALL_ENDED)
  })

  it('names no cause for an input that was dropped while its instance kept working', () => {
    const seen = faultFree()
    for (const list of [seen.outputs, seen.writes]) list.splice(1, 1)
    seen.lives[0].endedAtMs = 900
    expect(judged(seen).everyInputHasItsOutput.result).toBe('fail')
    expect(causeIn(judged(seen).everyInputHasItsOutput)).toBeUndefined()
  })

  it('reports an input as lost when a consumer without commits has skipped it', () => {
    const seen = {...faultFree(), commits: []}
    for (const list of [seen.outputs, seen.writes, seen.reads]) list.splice(1, 1)
    expect(notPassed(seen, {stoodMs: 10_000})).toEqual({
      everyInputHasItsOutput: 'fail',
      committedAfterDone: 'not applicable',
    })
    expect(causeIn(judged(seen).everyInputHasItsOutput)).toMatchInlineSnapshot(
      `"the consumer commits no offsets, and did not resume where it had stopped"`,
    )
    seen.reads = faultFree().reads
    seen.lives[0].endedAtMs = 112
    expect(causeIn(judged(seen).everyInputHasItsOutput)).toMatchInlineSnapshot(
      `"the consumer commits no offsets, and did not resume where it had stopped"`,
    )
  })

  it('tells a retry without idempotence from a redelivery', () => {
    const seen = faultFree()
    seen.outputs.push(anOutput(1, {offset: 9}))
    expect(causeIn(judged(seen).noneTwice)).toBeUndefined()
    seen.writes[1] = aWrite(1, {idempotent: false, answeredAtMs: undefined})
    seen.writes.push(aWrite(1, {idempotent: false, askedAtMs: 115}))
    expect(causeIn(judged(seen).noneTwice)).toMatchInlineSnapshot(
      `"an unacknowledged write was retried without idempotence"`,
    )
    seen.reads.push({...seen.reads[1], atMs: 114})
    expect(causeIn(judged(seen).noneTwice)).toMatchInlineSnapshot(
      `"the input was delivered again, and processed again (at least once)"`,
    )
  })

  it('reports, once, what a fault did to the inputs of an earlier step', () => {
    const seen = faultFree()
    seen.outputs.push(anOutput(1, {offset: 9, atMs: 300}))
    seen.outputs.shift()
    expect(notPassed(seen, {first: 2, fromMs: 120})).toEqual({
      everyInputHasItsOutput: 'fail',
      noneTwice: 'fail',
    })
    expect(notPassed(seen, {first: 2, fromMs: 301, reported: new Set([0])})).toEqual({})
  })

  it('fails a key that is spread over partitions, unless any order is allowed', () => {
    const seen = faultFree()
    seen.outputs[2].partition = 2
    expect(judged(seen).inOrderForEachKey.lines[0].text).toMatchInlineSnapshot(`"key "a" is in partitions 0, 2"`)
    expect([notPassed(seen), notPassed(seen, {anyOrder: true})]).toEqual([
      {inOrderForEachKey: 'fail'},
      {inOrderForEachKey: 'not applicable'},
    ])
  })

  it('treats a successful feed as the acknowledgement', () => {
    const seen: AppEvidence = {...faultFree(), source: 'feed', reads: [], commits: []}
    expect(notPassed(seen, {rejected: 'HTTP 500'})).toEqual({
      committedAfterDone: 'not applicable',
      resumes: 'fail',
    })
    for (const list of [seen.outputs, seen.writes]) list.pop()
    expect(notPassed(seen)).toEqual({
      everyInputHasItsOutput: 'fail',
      committedAfterDone: 'not applicable',
    })
    seen.inputs[3].result = 'info'
    expect(notPassed(seen)).toEqual({committedAfterDone: 'not applicable'})
  })

  it('notes acks=1 and writes without idempotence', () => {
    const seen = faultFree()
    expect(risksOf(seen)).toEqual([])
    seen.writes[0] = aWrite(0, {acks: 1, idempotent: false})
    expect(risksOf(seen)).toEqual([expect.stringContaining('acks=1'), expect.stringContaining('idempotence')])
  })

  it('an instance that ended by itself fails, with its last lines', () => {
    const seen = faultFree()
    Object.assign(seen.lives[0], {endedAtMs: 200, alone: {how: 'exit 1', lastLines: ['out of memory']}})
    expect(notPassed(seen)).toEqual({staysUp: 'fail'})
    expect(notPassed(seen, {fromMs: 201})).toEqual({})
    expect(judged(seen).staysUp.lines.map(l => l.text)).toEqual([
      expect.stringMatching(/exit 1.*0\.200/),
      'out of memory',
    ])
  })
})

describe('checks of a program that only writes', () => {
  const writer = (): AppEvidence => ({...faultFree(), source: 'none', reads: [], commits: []})
  const resultsOf = (seen: AppEvidence, stoodMs?: number): string[] =>
    Object.values(judged(seen, {stoodMs})).map(j => j.result)

  it('fails a value that it meant to send and never did', () => {
    expect(notPassed(writer(), {unsent: ['order 9']})).toEqual({everyRecordArrives: 'fail'})
    expect(causeIn(judged(writer(), {unsent: ['order 9']}).everyRecordArrives)).toMatchInlineSnapshot(
      `"the service gave up on the record before it reached a broker"`,
    )
  })

  it('a sound one passes them all', () => {
    expect(resultsOf(writer())).toEqual(Array(5).fill('pass'))
  })

  it('a write that failed and was not sent again is missing, unless the instance died with it', () => {
    const seen = writer()
    seen.outputs.splice(1, 1)
    seen.writes[1].answeredAtMs = undefined
    expect(resultsOf(seen)[1]).toBe('fail')
    seen.lives[0].endedAtMs = 200
    expect(resultsOf(seen)[1]).toBe('pass')
  })

  it('a record that was on its way when the judging began is not missing', () => {
    const seen = writer()
    seen.outputs.pop()
    expect([notPassed(seen, {untilMs: 129}), notPassed(seen, {untilMs: 130})]).toEqual([
      {},
      {everyRecordArrives: 'fail'},
    ])
  })

  it('a record that arrived more often than its writes were acknowledged is there twice', () => {
    const seen = writer()
    seen.outputs.push(anOutput(1, {offset: 9, atMs: 300}))
    expect(resultsOf(seen)[2]).toBe('fail')
    seen.writes.push(aWrite(1, {askedAtMs: 290, answeredAtMs: 295}))
    expect(resultsOf(seen)[2]).toBe('pass')
  })

  it('one that writes nothing any more hangs', () => {
    expect(resultsOf(writer(), 60_000)[4]).toBe('fail')
  })
})
