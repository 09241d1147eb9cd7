import fc from 'fast-check'
import {describe, expect, it} from 'vitest'
import {FILE_SYSTEM_MODELS, type FileSystemModel} from '../../../../src/base/contracts/power-loss.ts'
import type {Step} from '../../../../src/disk/power-loss/states/disk-history.ts'
import {
  fileSystemsOf,
  imageAfter,
  lossOf,
  persistedAt,
  restrictLoss,
  TEARS,
  type Variant,
} from '../../../../src/disk/power-loss/states/power-loss.ts'
import {sized} from '../../../helpers/sized.ts'
import {durable, filesIn, historyOf} from '../../../search/crash/trace.ts'

const START = [...durable('a', 'old'), ...durable('b', 'x')]

describe('the nearest loss that a file system allows', () => {
  it.each<[string, string[], object, Record<FileSystemModel, string | undefined>]>([
    [
      'a replacement without fsync',
      ['create t', 'write t 0 new', 'rename t a', 'fsync .'],
      {loses: 'everything'},
      {posix: '', ext4: '000', xfs: ''},
    ],
    [
      'a rewrite that is closed and committed',
      ['open-trunc a 0', 'write a 0 new', 'close a', 'create t', 'fsync .'],
      {loses: 'everything'},
      {posix: 'old', ext4: '000', xfs: ''},
    ],
    [
      'a rewrite that is only closed',
      ['open-trunc a 0', 'write a 0 new', 'close a'],
      {loses: 'data'},
      {posix: '', ext4: '', xfs: ''},
    ],
    [
      'a truncation into a block',
      ['truncate a 1', 'write a 1 x'],
      {loses: 'write', site: 'truncate a'},
      {posix: 'ox0', ext4: 'ox0', xfs: 'ox0'},
    ],
    [
      'an overwrite beside a lost append',
      ['unlink b', 'write a 3 new', 'write a 0 x'],
      {loses: 'site', site: 'unlink b'},
      {posix: 'xldnew', ext4: 'xld', xfs: 'xld'},
    ],
    ['zeroed data', ['write a 3 new'], {loses: 'zeroed'}, {posix: 'old000', ext4: 'old000', xfs: 'old'}],
    [
      'an append after a lost deletion',
      ['unlink b', 'write a 3 new'],
      {loses: 'site', site: 'unlink b'},
      {posix: 'oldnew', ext4: 'old', xfs: 'old'},
    ],
    [
      'an overwrite after a lost deletion',
      ['unlink b', 'write a 0 new'],
      {loses: 'site', site: 'unlink b'},
      {posix: 'new', ext4: 'new', xfs: 'new'},
    ],
    [
      'a deletion before the fdatasync of a hole',
      ['truncate b 9000', 'fsync b', 'unlink a', 'write b 5000 y', 'fdatasync b'],
      {loses: 'everything'},
      {posix: 'old', ext4: undefined, xfs: undefined},
    ],
    [
      'a torn new block',
      ['truncate a 0', 'write a 0 x*1024'],
      {loses: 'torn-page'},
      {posix: '(x*512)(0*512)', ext4: '(0*1024)', xfs: ''},
    ],
  ])('%s', (_, commands, choice, expected) => {
    const history = historyOf(...START, ...commands)
    const cut = history.steps.length
    for (const fileSystem of FILE_SYSTEM_MODELS) {
      const loss = lossOf(history, cut, {...choice, fileSystem} as Variant) ?? new Map()
      expect(filesIn(imageAfter(history, cut, loss)).a, fileSystem).toBe(expected[fileSystem])
    }
  })
})

describe('for generated histories', () => {
  const operations = fc.constantFrom(
    ...['write a 0 y*700', 'write a 3 z*9000', 'write b 5000 w*600', 'sync-write b 1 v*5000'].map(it => [it]),
    ...['truncate a 2', 'truncate b 9000', 'fsync a', 'fdatasync b', 'fsync .', 'fsync a!'].map(it => [it]),
    ['create t', 'write t 0 new', 'rename t a'],
    ['create u', 'unlink u'],
  )
  const commands = fc.array(operations, {minLength: 3, maxLength: 10}).map(lists => [...START, ...lists.flat()])
  const variants = fc.record({
    fileSystem: fc.constantFrom(...FILE_SYSTEM_MODELS),
    loses: fc.constantFrom(...TEARS, 'everything', 'data', 'zeroed', 'site', 'write', 'from-site'),
    site: fc.constantFrom('write a', 'write t', 'rename a', 'truncate a', 'truncate b', 'create u'),
  }) as fc.Arbitrary<Variant>

  it('a loss and its restrictions are allowed, and spare what they must', () => {
    const property = fc.property(commands, variants, fc.nat(4), (list, variant, spared) => {
      const history = historyOf(...list)
      const [cut, {fileSystem}] = [list.length, variant]
      const keeps = (step: Step): boolean => step.index % 5 === spared
      const loss = lossOf(history, cut, variant) ?? new Map()
      const part = restrictLoss(history, cut, loss, fileSystem, keeps)
      for (const one of [loss, part]) expect(fileSystemsOf(history, cut, one)).toContain(fileSystem)
      expect([...part.keys()].filter(keeps)).toEqual([])
      expect([...part.keys()].filter(step => !loss.has(step))).toEqual([])
      expect([...loss.keys()].filter(step => step.index < cut - 1 && persistedAt(step, fileSystem) < cut)).toEqual([])
    })
    fc.assert(property, {seed: 1, numRuns: sized({ci: 100, long: 500})})
  })

  it('a compacted history gives the same disks, and no disk changes the data of a step', () => {
    const property = fc.property(commands, variants, (list, variant) => {
      const [history, compacted] = [historyOf(...list), historyOf(...list)]
      const filesAfterLoss = (one: typeof history): object =>
        filesIn(imageAfter(one, list.length, lossOf(one, list.length, variant) ?? new Map()))
      for (const {inode} of compacted.current.walk()) compacted.current.file(inode).write(1, Buffer.from('#'))
      compacted.compact()
      expect(filesIn(compacted.current)).toEqual(filesIn(history.current))
      expect(filesAfterLoss(compacted)).toEqual(filesAfterLoss(history))
    })
    fc.assert(property, {seed: 1, numRuns: sized({ci: 30, long: 100})})
  })

  it('a history that continues after a kill equals one without the kill', () => {
    const property = fc.property(commands, fc.nat(), (list, at) => {
      const history = historyOf(...list)
      const cut = at % list.length
      const fork = history.killedAt(cut)
      for (const {operation} of history.steps.slice(cut)) fork.add(operation)
      const withoutInodes = ({inode: _inode, entries: _entries, ...step}: Step): object => ({
        ...step,
        replaced: step.replaced !== undefined,
        operation: undefined,
      })
      expect(fork.steps.map(withoutInodes)).toEqual(history.steps.map(withoutInodes))
      expect(filesIn(fork.current)).toEqual(filesIn(history.current))
    })
    fc.assert(property, {seed: 1, numRuns: sized({ci: 30, long: 100})})
  })
})
