import {describe, expect, it} from 'vitest'
import {describeBaseline, learnBaseline} from '../../src/app/checks/baseline.ts'
import type {AppEvidence, Baseline} from '../../src/app/checks/evidence.ts'
import {finalValuesMatch} from '../../src/app/checks/final-values.ts'
import {blindSpotsOf} from '../../src/app/checks/notes.ts'
import {anOutput, causeIn, faultFree, judged, notPassed} from '../helpers/app.ts'

function learn(seen: AppEvidence): Baseline | string {
  const discovered = [...new Set(seen.writes.map(w => w.topic))].filter(topic => topic !== 'invoices')
  return learnBaseline({seen, kinds: seen.inputs.length / 4, aggregates: [], discovered})
}

function learned(seen: AppEvidence): AppEvidence & {baseline: Baseline} {
  const baseline = learn(seen)
  if (typeof baseline === 'string') throw new Error(baseline)
  return {...seen, baseline}
}

describe('the baseline of a service', () => {
  const mixed = () => learned(faultFree([['invoices', 'invoices'], [], ['dlt']]))

  it('accepts fan-out, filters and dead letters', () => {
    expect(describeBaseline(mixed().baseline, ['', '', ''])).toMatchInlineSnapshot(
      `"value 1 -> 2 records on invoices; value 2 -> nothing; value 3 -> 1 record on dlt"`,
    )
    expect(notPassed(mixed())).toEqual({})
    expect(judged(mixed()).filteredStayOut.result).toBe('pass')
  })

  it('does not let a duplicate of one record stand in for another', () => {
    const seen = mixed()
    seen.outputs[1].digest = seen.outputs[0].digest
    expect(notPassed(seen, {duplicatesAllowed: true})).toEqual({everyInputHasItsOutput: 'fail'})
  })

  it('fails a lost dead letter, and an output for a filtered input', () => {
    const seen = mixed()
    seen.outputs.splice(2, 1, anOutput(1))
    expect(notPassed(seen, {duplicatesAllowed: true})).toEqual({
      everyInputHasItsOutput: 'fail',
      filteredStayOut: 'fail',
    })
  })

  it('names the topic that an input went to instead', () => {
    const seen = mixed()
    seen.outputs.splice(3, 2, anOutput(3, {topic: 'dlt'}))
    expect(causeIn(judged(seen).everyInputHasItsOutput)).toMatchInlineSnapshot(
      `"the service wrote it to dlt instead of invoices"`,
    )
  })

  it('is refused when the named output stays empty', () => {
    expect(learn(faultFree([[]]))).toMatch(/invoices/)
    expect(learn(faultFree([['dlt']]))).toMatch(/invoices.*dlt/s)
  })

  it('is refused when equal inputs have different results, unless a redelivery explains it', () => {
    const seen = faultFree()
    seen.outputs.push(anOutput(2))
    expect(learn(seen)).toMatchInlineSnapshot(
      `"the baseline is not repeatable: without faults, "order 0" produced 1 record on invoices and "order 2" produced 2. If outputs depend on earlier inputs, use --aggregate, or --key {id} for unique keys"`,
    )
    seen.reads.push(seen.reads[2])
    expect(learn(seen)).toMatchObject({yields: [[{count: 1}]]})
    seen.outputs.shift()
    expect(learn(seen)).toMatchInlineSnapshot(
      `"the baseline is not repeatable: without faults, "order 0" produced 0 records on invoices and "order 1" produced 1. If outputs depend on earlier inputs, use --aggregate, or --key {id} for unique keys"`,
    )
  })

  it('is refused when every instance processes every input', () => {
    const seen = faultFree()
    seen.outputs.push(...seen.outputs)
    seen.reads.push(...seen.reads.map(read => ({...read, instance: 2})))
    expect(learn(seen)).toContain('--instances 1')
  })

  it('claims nothing about the results of a sink without --done', () => {
    const seen = learned({...faultFree([[]]), outputTopics: []})
    expect(notPassed(seen)).toEqual({
      everyInputHasItsOutput: 'not applicable',
      noneTwice: 'not applicable',
      inOrderForEachKey: 'not applicable',
      committedAfterDone: 'not applicable',
    })
    expect(blindSpotsOf(seen, {discovered: [], withoutIds: [], hasSent: false})[0]).toContain('--done')
    seen.commits.pop()
    expect(notPassed(seen, {stoodMs: 60_000})).toEqual({
      everyInputHasItsOutput: 'not applicable',
      noneTwice: 'not applicable',
      inOrderForEachKey: 'not applicable',
      committedAfterDone: 'not applicable',
      resumes: 'fail',
    })
    // The same is normal for a service that commits every third record.
    expect(notPassed(learned(seen), {stoodMs: 60_000})).toEqual({
      everyInputHasItsOutput: 'not applicable',
      noneTwice: 'not applicable',
      inOrderForEachKey: 'not applicable',
      committedAfterDone: 'not applicable',
    })
  })
})

describe('final values', () => {
  const counts = (n: number) => new Map(n > 0 ? [['counts "a"', String(n)]] : [])
  const compare = (actual: number, references: number[], seen = faultFree()) =>
    finalValuesMatch({seen, initial: counts(1), actual: counts(actual), references: references.map(counts)})

  it.each([
    ['equal values', 4, [4], 'pass'],
    ['a different value', 5, [4, 4], 'fail'],
    ['a missing key', 0, [4, 4], 'fail'],
    ['references that disagree', 5, [4, 3], 'unknown'],
    ['values that never change', 1, [1], 'unknown'],
  ])('%s: %i against %j is %s', (_, actual, references, result) => {
    expect(compare(actual, references).result).toBe(result)
  })

  it('gives no verdict on a difference that an indeterminate input may explain', () => {
    const seen = faultFree()
    seen.inputs[3].result = 'info'
    expect(compare(4, [3, 3], seen).result).toBe('unknown')
  })

  it('names processing.guarantee for Kafka Streams, after a redelivery', () => {
    const seen = {...faultFree(), libraries: ['the Java client', 'Kafka Streams']}
    const fixes = () => compare(5, [4, 4], seen).lines.filter(line => line.label === 'fix')
    expect(fixes()).toEqual([])
    seen.reads.push(seen.reads[3])
    expect(fixes()).toMatchObject([{text: expect.stringContaining('processing.guarantee=exactly_once_v2')}])
    seen.outputs.push(anOutput(3, {offset: 9}))
    expect(JSON.stringify(judged(seen).noneTwice)).toContain('processing.guarantee')
  })

  it('blames redelivery only when there was one and the values are too high', () => {
    const seen = faultFree()
    expect(causeIn(compare(5, [4, 4], seen))).toBeUndefined()
    seen.reads.push(seen.reads[3])
    expect(causeIn(compare(5, [4, 4], seen))).toMatchInlineSnapshot(
      `"results are written outside a transaction, so redelivered inputs count twice (at least once)"`,
    )
    expect(causeIn(compare(3, [4, 4], seen))).toBeUndefined()
  })
})

describe('an aggregate that writes records of its own to its input', () => {
  it.each([
    ['totals "started"', 'unknown'],
    ['totals "a"', 'fail'],
  ])('a difference in %s: %s', (key, result) => {
    const seen = faultFree()
    seen.writes.push({...seen.writes[0], topic: 'orders', numbers: []})
    const [initial, actual, reference] = ['1', '3', '2'].map(value => new Map([[key, value]]))
    expect(finalValuesMatch({seen, initial, actual, references: [reference]}).result).toBe(result)
  })
})
