import {describe, expect, it} from 'vitest'
import {TopicPatterns} from '../../../../src/broker/server/kafka/coordinator/consumer/topic-pattern.ts'

const NAMES = ['ab', 'orders', 'orders-eu', 'orders.eu', 'Orders', '__x']

describe('regular expressions of topics', async () => {
  const patterns = new TopicPatterns()
  await patterns.ready()

  it('match whole names, in the syntax of RE2', () => {
    const found = (expression: string) => NAMES.filter(name => patterns.of(expression).matches(name))
    expect(found('orders')).toEqual(['orders'])
    expect(found('orders[.-].*')).toEqual(['orders-eu', 'orders.eu'])
    expect(found('(?i)orders|(?P<name>ab)')).toEqual(['ab', 'orders', 'Orders'])
    expect(found('\\Qorders.\\Eeu')).toEqual(['orders.eu'])
    expect(found('[[:upper:]][[:^digit:]]*')).toEqual(['Orders'])
  })

  it('are refused when RE2 would refuse them', () => {
    for (const expression of ['(', '[a', 'a**', '(?=a)', '(a)\\1', 'a{1001}', '\\q', '\\p{Nothing}'])
      expect(() => patterns.of(expression), expression).toThrow('error parsing regexp')
  })

  it('take no longer for an expression on which others would never end', () => {
    const pattern = patterns.of('(a+)+(a|aa)*(.*)*b')
    expect(pattern.matches('a'.repeat(249))).toBe(false)
    expect(pattern.matches(`${'a'.repeat(248)}b`)).toBe(true)
    for (const bomb of ['(((){1000}){1000}){1000}', '((a{100}){100}){100}', '('.repeat(10_000)])
      expect(() => patterns.of(bomb)).toThrow('error parsing regexp')
  })
})
