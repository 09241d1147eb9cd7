import {describe, expect, it} from 'vitest'
import type {AppEvidence} from '../../src/app/checks/evidence.ts'
import {longestPauseMs} from '../../src/app/checks/longest-pause.ts'
import {risksOf} from '../../src/app/checks/notes.ts'
import {anOutput, aWrite, causeIn, faultFree, judged, notPassed} from '../helpers/app.ts'

const MISSING = 'every input has its output'
const TWICE = 'no input has two outputs'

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
      'every input has its output': 'fail',
      'offsets committed after the output': 'fail',
    })
    const {seen: words, lines} = judged(seen)['every input has its output']
    expect(words).toBe('1 of 4 missing')
    expect(lines[0]).toEqual({
      label: 'orders/1@52',
      text: '"order 2"  read by instance 1 at 0.121 s, offset committed at 0.122 s, instance 1 killed at 0.124 s, missing from invoices',
    })
    expect(lines.at(-1)).toEqual({label: 'cause', text: 'offsets are committed before the output is acknowledged'})
  })

  it('names that cause although a later input of its batch has been written to another topic', () => {
    const seen = faultFree()
    seen.outputs.splice(2, 2)
    const [, later] = seen.writes.splice(2, 2)
    seen.inputs[3].key = seen.inputs[2].key
    seen.writes.push({...later, topic: 'audit', askedAtMs: 121})
    seen.commits[2].askedAtMs = 122
    seen.lives[0].endedAtMs = 124
    const {lines} = judged(seen)['every input has its output']
    expect(lines).toContainEqual({label: 'cause', text: 'offsets are committed before the output is acknowledged'})
  })

  it('a write that was refused, not sent again and committed all the same is told so', () => {
    const seen = faultFree()
    seen.outputs.splice(1, 1)
    Object.assign(seen.writes[1], {error: 'NOT_LEADER_OR_FOLLOWER'})
    const {lines} = judged(seen)['every input has its output']
    expect(lines[0].text).toContain('write refused with NOT_LEADER_OR_FOLLOWER at 0.114 s')
    expect(lines.at(-1)?.text).toBe('the offset is committed although the write has failed')
  })

  it('what the brokers lost is not put on the program', () => {
    const seen = faultFree()
    seen.outputs.splice(1, 1)
    const why = (): string | undefined => causeIn(judged(seen)['every input has its output'])
    expect(why()).toMatch(/not the fault of the service/)
    // Whether the leader died, or was cut off and deposed, is not known.
    seen.writes[1].acks = 1
    expect(why()).toBe('the output is written with acks=1: only the leader had it when it was acknowledged')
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
    expect(notPassed(seen)).toEqual({'every input has its output': 'fail'})
    expect(judged(seen)['every input has its output'].lines.at(-1)?.text).toContain('fromBeginning')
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
    expect(notPassed(seen)).toEqual({'no input has two outputs': 'fail'})
    expect(notPassed(seen, {duplicatesAllowed: true})).toEqual({'no input has two outputs': 'not applicable'})
    expect(judged(seen, {duplicatesAllowed: true})['no input has two outputs'].because).toContain('1 of 4')
  })

  it('first outputs out of order fail, repeated ones do not; nor do those with other keys', () => {
    const seen = faultFree()
    seen.outputs[1].offset = 3
    seen.outputs[3].offset = 1
    expect(notPassed(seen)).toEqual({'outputs in order for each key': 'fail'})
    for (const output of seen.outputs) output.key = 'b'
    expect(notPassed(seen)).toEqual({'outputs in order for each key': 'not applicable'})
  })

  it('an early commit that loses nothing is a risk, not a failure', () => {
    const seen = faultFree()
    seen.commits[0].askedAtMs = 103
    expect(notPassed(seen)).toEqual({'offsets committed after the output': 'not applicable'})
    expect(risksOf(seen)).toEqual([expect.stringContaining('The step crash tests')])
  })

  it.each([
    [102, 1, 'No kill hit that moment'],
    [103.5, 1, 'at that moment lost none'],
    [103.5, 2, 'No kill hit that moment'],
    [900, 1, 'No kill hit that moment'],
  ])('an early commit at 103 ms, and a kill at %s ms of instance %s: %s', (atMs, instance, text) => {
    const seen = faultFree()
    seen.commits[0].askedAtMs = 103
    seen.faults.push({text: 'killed', atMs, instance, isKill: true})
    expect(risksOf(seen)).toEqual([expect.stringContaining(text)])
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
    expect(notPassed(seen)).toEqual({'every input has its output': 'unknown'})
  })

  it('a program that stands while inputs wait hangs; one that has not come to the end yet does not', () => {
    const seen = faultFree()
    for (const list of [seen.outputs, seen.writes, seen.commits]) list.splice(2)
    expect(notPassed(seen, {stoodMs: 30_000})).toEqual({
      'every input has its output': 'unknown',
      'the program goes on': 'fail',
    })
    expect(notPassed(seen)).toEqual({'every input has its output': 'unknown'})
  })

  it('a rebalance is named as the cause only when nothing moved after it in the partitions that wait', () => {
    const seen = faultFree()
    for (const list of [seen.outputs, seen.writes, seen.commits]) list.splice(2)
    const why = (): string | undefined => causeIn(judged(seen, {stoodMs: 30_000})['the program goes on'])
    seen.assignments.push({instance: 1, group: 'g', partitions: [1], atMs: 120})
    expect(why()).toBe('it has not resumed since its group was rebalanced')
    seen.outputs.push(anOutput(2, {offset: 2, atMs: 9_000}))
    expect(why()).toBeUndefined()
    seen.assignments.push({instance: 1, group: 'g', partitions: [1], atMs: 60_000})
    expect(why()).toBeUndefined()
  })

  it('a long trial is judged like a short one', () => {
    const seen = faultFree()
    seen.commits.pop()
    seen.outputs.splice(3)
    for (let n = 0; n < 200_000; n++) seen.outputs.push(anOutput(0, {offset: 9 + n, atMs: 200}))
    expect(judged(seen, {stoodMs: 30_000})['the program goes on'].result).toBe('fail')
    expect(longestPauseMs([0, ...seen.outputs.map(o => o.atMs), 900])).toBe(700)
  })

  it('a program of which no instance runs any more does not hang: its end is the cause, and told first', () => {
    const seen = faultFree()
    for (const list of [seen.outputs, seen.writes, seen.commits]) list.splice(2)
    Object.assign(seen.lives[0], {endedAtMs: 200, alone: {how: 'exit 1', lastLines: []}})
    const found = judged(seen, {stoodMs: 10_000})
    expect(Object.values(found)[0].seen).toBe('1 ended')
    expect(found['the program goes on'].seen).toBe('2 inputs are pending, and no instance runs')
    expect(found['the program goes on'].lines.at(-1)?.text).toBe('every instance has exited')
  })

  it('names no cause for an input that was dropped while its instance kept working', () => {
    const seen = faultFree()
    for (const list of [seen.outputs, seen.writes]) list.splice(1, 1)
    seen.lives[0].endedAtMs = 900
    expect(judged(seen)[MISSING].result).toBe('fail')
    expect(causeIn(judged(seen)[MISSING])).toBeUndefined()
  })

  it('reports an input as lost when a consumer without commits has skipped it', () => {
    const seen = {...faultFree(), commits: []}
    for (const list of [seen.outputs, seen.writes, seen.reads]) list.splice(1, 1)
    expect(notPassed(seen, {stoodMs: 10_000})).toEqual({
      'every input has its output': 'fail',
      'offsets committed after the output': 'not applicable',
    })
    expect(causeIn(judged(seen)[MISSING])).toContain('commits no offsets')
    seen.reads = faultFree().reads
    seen.lives[0].endedAtMs = 112
    expect(causeIn(judged(seen)[MISSING])).toContain('commits no offsets')
  })

  it('tells a retry without idempotence from a redelivery', () => {
    const seen = faultFree()
    seen.outputs.push(anOutput(1, {offset: 9}))
    expect(causeIn(judged(seen)[TWICE])).toBeUndefined()
    seen.writes[1] = aWrite(1, {idempotent: false, answeredAtMs: undefined})
    seen.writes.push(aWrite(1, {idempotent: false, askedAtMs: 115}))
    expect(causeIn(judged(seen)[TWICE])).toContain('without idempotence')
    seen.reads.push({...seen.reads[1], atMs: 114})
    expect(causeIn(judged(seen)[TWICE])).toContain('delivered again')
  })

  it('reports, once, what a fault did to the inputs of an earlier step', () => {
    const seen = faultFree()
    seen.outputs.push(anOutput(1, {offset: 9, atMs: 300}))
    seen.outputs.shift()
    expect(notPassed(seen, {first: 2, fromMs: 120})).toEqual({
      'every input has its output': 'fail',
      'no input has two outputs': 'fail',
    })
    expect(notPassed(seen, {first: 2, fromMs: 301, reported: new Set([0])})).toEqual({})
  })

  it('fails a key that is spread over partitions, unless any order is allowed', () => {
    const seen = faultFree()
    seen.outputs[2].partition = 2
    expect(judged(seen)['outputs in order for each key'].lines[0].text).toBe('key "a" is in partitions 0, 2')
    expect([notPassed(seen), notPassed(seen, {anyOrder: true})]).toEqual([
      {'outputs in order for each key': 'fail'},
      {'outputs in order for each key': 'not applicable'},
    ])
  })

  it('treats a successful feed as the acknowledgement', () => {
    const seen: AppEvidence = {...faultFree(), source: 'feed', reads: [], commits: []}
    expect(notPassed(seen, {rejected: 'HTTP 500'})).toEqual({
      'offsets committed after the output': 'not applicable',
      'the program goes on': 'fail',
    })
    for (const list of [seen.outputs, seen.writes]) list.pop()
    expect(notPassed(seen)).toEqual({
      'every input has its output': 'fail',
      'offsets committed after the output': 'not applicable',
    })
    seen.inputs[3].result = 'info'
    expect(notPassed(seen)).toEqual({'offsets committed after the output': 'not applicable'})
  })

  it('notes acks=1 and writes without idempotence', () => {
    const seen = faultFree()
    expect(risksOf(seen)).toEqual([])
    seen.writes[0] = aWrite(0, {acks: 1, idempotent: false})
    expect(risksOf(seen)).toEqual([expect.stringContaining('acks=1'), expect.stringContaining('without idempotence')])
  })

  it('an instance that ended by itself fails, with its last lines', () => {
    const seen = faultFree()
    Object.assign(seen.lives[0], {endedAtMs: 200, alone: {how: 'exit 1', lastLines: ['out of memory']}})
    expect(notPassed(seen)).toEqual({'no instance ends by itself': 'fail'})
    expect(notPassed(seen, {fromMs: 201})).toEqual({})
    expect(judged(seen)['no instance ends by itself'].lines.map(l => l.text)).toEqual([
      'ended with exit 1 at 0.200 s',
      'out of memory',
    ])
  })
})

describe('checks of a program that only writes', () => {
  const writer = (): AppEvidence => ({...faultFree(), source: 'none', reads: [], commits: []})
  const resultsOf = (seen: AppEvidence, stoodMs?: number): string[] =>
    Object.values(judged(seen, {stoodMs})).map(j => j.result)

  it('fails a value that it meant to send and never did', () => {
    expect(causeIn(judged(writer(), {unsent: ['order 9']})['every record arrives'])).toContain(
      'before it reached a broker',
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
      {'every record arrives': 'fail'},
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
