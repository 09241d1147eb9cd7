import {expect, it} from 'vitest'
import type {EngineContract, EngineDefinition} from '../../src/engines/api.ts'
import {contractFor} from '../../src/engines/defined/contract.ts'
import {validated} from '../../src/engines/defined/validate.ts'

type Fields = Omit<EngineDefinition, 'command'>

const contractOf = (fields: Fields): EngineContract => contractFor(validated({command: () => [], ...fields}, 'mine.ts'))

const fsyncSetting = {name: 'sync', value: 'always'}
const safeSettings = [{name: 'copies', safe: 2, protects: 'records', risk: 'one copy'}] as const

it.each<[released: Fields, current: Fields]>([
  [{acknowledged: 'fsynced'}, {durability: {acknowledged: 'fsynced'}}],
  [{acknowledged: 'in-page-cache'}, {durability: {acknowledged: 'in-page-cache'}}],
  [
    {acknowledged: 'fsynced', contract: {rules: {acksBeforeFsync: true}}},
    {durability: {acknowledged: 'in-page-cache'}},
  ],
  [
    {acknowledged: 'in-page-cache', contract: {rules: {acksBeforeFsync: false}}},
    {durability: {acknowledged: 'fsynced'}},
  ],
  [
    {
      acknowledged: 'in-page-cache',
      contract: {
        metadataGroup: 'meta/0',
        lightweight: true,
        rules: {
          acksFromIsr: true,
          createsBeforeFsync: true,
          syncsOnlyWith: fsyncSetting,
          safeSettings,
          leaderWithinMs: 5,
        },
      },
    },
    {
      durability: {
        acknowledged: 'in-page-cache',
        replicas: 'isr',
        metadata: 'in-page-cache',
        fsyncSetting,
        safeSettings,
      },
      rules: {leaderWithinMs: 5},
      metadataGroup: 'meta/0',
      lightweight: true,
    },
  ],
])('%j gives the contract of the current form', (released, current) => {
  expect(contractOf(released)).toEqual(contractOf(current))
})

it('keeps the released group name, and the fields that have no current form', () => {
  const contract = {acknowledged: 'text', cannot: {links: 'UDP'}, rules: {winnerForgetsItsVote: true}}
  expect(contractOf({acknowledged: 'fsynced', contract})).toMatchObject({...contract, metadataGroup: '__metadata/0'})
})

it('prefers the current form in a file that has both', () => {
  const released: Fields = {
    acknowledged: 'in-page-cache',
    contract: {rules: {acksBeforeFsync: true, leaderWithinMs: 5}},
  }
  const {rules} = contractOf({...released, durability: {acknowledged: 'fsynced'}, rules: {leaderWithinMs: 7}})
  expect(rules).toMatchObject({acksBeforeFsync: false, leaderWithinMs: 7})
})
