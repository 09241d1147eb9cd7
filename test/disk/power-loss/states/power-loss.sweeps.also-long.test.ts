import fc from 'fast-check'
import {describe, expect, it} from 'vitest'
import {
  fileSystemsOf,
  imageAfter,
  lossOf,
  TEARS,
  type Variant,
} from '../../../../src/disk/power-loss/states/power-loss.ts'
import {sized} from '../../../helpers/sized.ts'
import {durable, filesIn, historyOf} from '../../../search/crash/trace.ts'

function afterLoss(commands: string[], variant: Variant) {
  const history = historyOf(...commands)
  const cut = history.steps.length
  const loss = lossOf(history, cut, variant)
  return (
    loss && {files: filesIn(imageAfter(history, cut, loss)), ext4: fileSystemsOf(history, cut, loss).includes('ext4')}
  )
}

const posix = {fileSystem: 'posix'} as const
const everything = {loses: 'everything', ...posix} as const
const replace = ['create t', 'write t 0 new', 'fsync t', 'rename t a']

describe('what a power loss leaves', () => {
  it.each<[string, string[], Variant, Record<string, string>, boolean]>([
    ['an append without fsync', [...durable('a', 'old'), 'write a 3 new'], everything, {a: 'old'}, true],
    ['a file whose directory is not synced', ['create a', 'write a 0 x', 'fsync a'], everything, {}, false],
    [
      'an append to that file, if its committed name is kept',
      ['create a', 'write a 0 x', 'fsync a', 'write a 1 y'],
      {...everything, fileSystem: 'ext4'},
      {a: 'x'},
      true,
    ],
    [
      'one of three sites',
      [...durable('a', '1'), ...durable('b', '2'), ...durable('c', '3'), 'write a 0 x', 'write b 0 y', 'write c 0 z'],
      {loses: 'site', site: 'write a', ...posix},
      {a: '1', b: 'y', c: 'z'},
      true,
    ],
    [
      'a rename without a directory sync',
      [...durable('a', 'old'), ...replace],
      {loses: 'site', site: 'rename a', ...posix},
      {a: 'old', t: 'new'},
      true,
    ],
    [
      'that rename after an unrelated append',
      [...durable('a', 'old'), ...durable('b', 'x'), ...replace, 'write b 1 y', 'fsync b'],
      everything,
      {a: 'old', b: 'xy'},
      false,
    ],
    [
      'that rename after an unrelated overwrite',
      [...durable('a', 'old'), ...durable('b', 'x'), ...replace, 'write b 0 y', 'fdatasync b'],
      {loses: 'site', site: 'rename a', ...posix},
      {a: 'old', b: 'y', t: 'new'},
      true,
    ],
    [
      'a replacement before its fsync',
      [...durable('a', 'old'), 'create t', 'write t 0 new', 'rename t a'],
      {loses: 'data', ...posix},
      {a: ''},
      false,
    ],
    [
      'a new name before its fsync',
      ['create t', 'write t 0 new', 'rename t a'],
      {loses: 'data', ...posix},
      {a: ''},
      true,
    ],
    [
      'a rewrite in place',
      [...durable('a', 'old'), 'open-trunc a 0', 'write a 0 new'],
      {loses: 'data', ...posix},
      {a: ''},
      true,
    ],
    [
      'an unlink that overtakes a rename',
      [...durable('a', 'old'), ...durable('b', 'x'), ...replace, 'unlink b'],
      {loses: 'site', site: 'rename a', ...posix},
      {a: 'old', t: 'new'},
      false,
    ],
    [
      'a journal that ends before both',
      [...durable('a', 'old'), ...durable('b', 'x'), ...replace, 'unlink b'],
      {loses: 'from-site', site: 'rename a', ...posix},
      {a: 'old', b: 'x', t: 'new'},
      true,
    ],
    [
      'a name that is used again',
      [...durable('a', 'old'), 'rename a b', 'create a'],
      {loses: 'site', site: 'rename b', ...posix},
      {a: 'old'},
      true,
    ],
    [
      'overwrites out of order',
      [...durable('a', 'o*1024'), 'write a 0 x', 'write a 512 y'],
      {loses: 'write', site: 'write a', ...posix},
      {a: '(o*512)y(o*511)'},
      true,
    ],
    [
      'overwrites of one sector',
      [...durable('a', 'o*1024'), 'write a 0 x', 'write a 1 y'],
      {loses: 'write', site: 'write a', ...posix},
      {a: 'xy(o*1022)'},
      true,
    ],
    [
      'the prefix of an append',
      [...durable('a', 'o*100'), 'write a 100 x*9000'],
      {loses: 'prefix', ...posix},
      {a: '(o*100)(x*3996)'},
      true,
    ],
    [
      'a zero-filled tail',
      [...durable('a', 'o*100'), 'write a 100 x*9000'],
      {loses: 'zeros', ...posix},
      {a: '(o*100)(0*9000)'},
      true,
    ],
    [
      'a hole',
      [...durable('a', 'o*100'), 'write a 100 x*9000'],
      {loses: 'hole', ...posix},
      {a: '(o*100)(0*3996)(x*5004)'},
      true,
    ],
    [
      'a torn page',
      [...durable('a', 'o*4096'), 'write a 0 x*4096'],
      {loses: 'torn-page', ...posix},
      {a: '(x*2048)(o*2048)'},
      true,
    ],
    [
      'a failed fsync, although the next succeeds',
      [...durable('a', 'o*4096'), 'write a 4096 x*5000', 'fsync a!', 'write a 9096 y*20', 'fsync a'],
      {loses: 'nothing', ...posix},
      {a: '(o*4096)(0*4096)(x*904)(y*20)'},
      true,
    ],
    [
      'a failed fsync at the end',
      [...durable('a', 'old'), 'write a 3 new', 'fsync a!'],
      {loses: 'nothing', ...posix},
      {a: 'old'},
      true,
    ],
  ])('%s', (_, commands, variant, files, ext4) => {
    expect(afterLoss(commands, variant)).toEqual({files, ext4})
  })

  it.each<[string, string[]]>([
    ['a complete replacement', [...durable('a', 'old'), ...replace, 'fsync .']],
    ['a synchronous write', [...durable('a', 'old'), 'open-trunc a 0', 'sync-write a 0 new']],
    ['a sync of everything', ['create a', 'write a 0 x', 'sync .']],
    [
      'a move whose new directory is synced',
      ['mkdir d', 'fsync .', 'create t', 'write t 0 x', 'fsync t', 'rename t d/a', 'fsync d'],
    ],
  ])('nothing is lost after %s', (_, commands) => {
    expect(afterLoss(commands, everything)).toBeUndefined()
  })

  it('a write within one sector is not torn', () => {
    const variants = TEARS.filter(loses => afterLoss([...durable('a', 'old'), 'write a 0 new'], {loses, ...posix}))
    expect(variants).toEqual([])
  })

  it('an fsync does not cover a write that completes while it runs', () => {
    const history = historyOf(...durable('a', 'old'), 'write a 3 new')
    const [write, sync] = [history.steps[4].operation, history.steps[2].operation]
    history.add({...sync, beganMs: write.endedMs - 1, endedMs: write.endedMs + 1})
    expect(history.unsyncedAt(6).map(step => step.index)).toEqual([4])
  })

  it('a kill keeps what is unsynced for a later power loss', () => {
    const killed = historyOf(...durable('a', 'old'), 'write a 3 new', 'fsync a').killedAt(5)
    expect(filesIn(killed.current)).toEqual({a: 'oldnew'})
    expect(filesIn(imageAfter(killed, 5, lossOf(killed, 5, everything)!))).toEqual({a: 'old'})
  })

  it('no variant at any cut shows anything but an old or a new file, if files are replaced correctly', () => {
    fc.assert(
      fc.property(
        fc.array(fc.tuple(fc.constantFrom('a', 'b'), fc.integer({min: 10, max: 9_000})), {maxLength: 5}),
        updates => {
          const commands = updates.flatMap(([name, bytes]) => [
            'create t',
            `write t 0 x*${bytes}`,
            'fsync t',
            `rename t ${name}`,
            'fsync .',
          ])
          const history = historyOf(...commands)
          const sites = ['create t', 'write t', 'rename a', 'rename b']
          const variants: Variant[] = [
            ...[...TEARS, 'everything' as const, 'data' as const].map(loses => ({loses, ...posix})),
            ...sites.flatMap(site => (['site', 'write', 'from-site'] as const).map(loses => ({loses, site, ...posix}))),
          ]
          const textAt = (done: number, name: string) => updates.slice(0, done).findLast(([one]) => one === name)?.[1]
          for (let cut = 0; cut <= commands.length; cut++)
            for (const loss of variants.flatMap(variant => lossOf(history, cut, variant) ?? []))
              for (const name of ['a', 'b']) {
                const allowed = [Math.floor, Math.ceil].map(round => textAt(round(cut / 5), name))
                expect(allowed.map(bytes => bytes && `(x*${bytes})`)).toContain(
                  filesIn(imageAfter(history, cut, loss))[name],
                )
              }
        },
      ),
      {numRuns: sized({ci: 4, long: 20})},
    )
  })
})
