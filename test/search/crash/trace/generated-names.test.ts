import {expect, it} from 'vitest'
import {markerRecord, parseRecords} from '../../../../src/disk/tracer/records.ts'
import {siteOf} from '../../../../src/disk/tracer/sites.ts'
import {GeneratedNames} from '../../../../src/search/crash/trace/generated-names.ts'

const created = (path: string) => ({...parseRecords(markerRecord('create'))[0], path})

async function learnt(runs: string[][], existing: string[] = []) {
  const [names, left] = [new GeneratedNames(), [...runs]]
  await names.learn(existing, async () => left.shift()!.map(created))
  expect(left).toEqual([])
  return (path: string) => siteOf(names.mark(created(path))).file
}

it.each([
  [['tmp_obj_X371NQ', 'tmp_obj_Xkx66x', 'tmp_obj_Xbcdef'], 'tmp_obj_runway', 'tmp_obj_*'],
  [['sedAb12Cd', 'sedAy34Zw', 'sedqwerty'], 'sedplains', 'sed*'],
  [['.state-k_2lmnop~', '.state-abcdefgh~', '.state-0a1b2c3d~'], '.state-zyxwvuts~', '.state-*~'],
  [['.state-k_2lmnop~', '.state-abcdefgh~', '.state-0a1b2c3d~'], '.journal-zyx_vuts~', '.journal-*~'],
  [['f.998.tmp', 'f.999.tmp', 'f.9901.tmp'], 'f.1002.tmp', 'f.*.tmp'],
])('after %j, %s is %s', async (samples, name, pattern) => {
  const patternOf = await learnt(samples.map(sample => [`dir/${sample}`, 'dir/sedentary']))
  expect([`dir/${name}`, 'dir/sedentary'].map(patternOf)).toEqual([`dir/${pattern}`, 'dir/sedentary'])
})

it('needs one run without new names, and two with the same ones', async () => {
  expect([(await learnt([[]]))('log'), (await learnt([['log'], ['log']]))('log')]).toEqual(['log', 'log'])
})

it('takes two hexadecimal letters for a hash only beside another such name', async () => {
  const patternOf = await learnt([[]], ['objects/f7', 'objects/aa', 'var/db'])
  expect(['objects/cb/x', 'var/db/x'].map(patternOf)).toEqual(['objects/*/x', 'var/db/x'])
})
