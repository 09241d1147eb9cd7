import {expect, it} from 'vitest'
import {FrameSplitter} from '../../src/base/frame-splitter.ts'

function split(...chunks: Array<[bytes: Buffer, collects: boolean]>) {
  const [all, frames]: Buffer[][] = [[], []]
  const splitter = new FrameSplitter({frame: f => all.push(f) + frames.push(f), bytes: b => all.push(b)})
  for (const [bytes, collects] of chunks) splitter.push(bytes, collects)
  return {all, frames}
}

it('collects exactly the frames that start while it is asked to, wherever the chunks end', () => {
  const frames = [3, 0, 9, 1].map(n => Buffer.from([0, 0, 0, n, ...Buffer.alloc(n, 0xff)]))
  const starts = [0, 7, 11, 24]
  const stream = Buffer.concat(frames)
  for (let from = 0; from <= stream.length; from++)
    for (let to = from; to <= stream.length; to++)
      for (const inside of [true, false]) {
        const [a, b, c] = [stream.subarray(0, from), stream.subarray(from, to), stream.subarray(to)]
        const got = split([a, !inside], [b, inside], [c, !inside])
        expect(Buffer.concat(got.all)).toEqual(stream)
        expect(got.frames).toEqual(frames.filter((_, n) => (starts[n] >= from && starts[n] < to) === inside))
      }
})

it('passes on the very chunk that it does not collect', () => {
  const chunk = Buffer.of(0, 0, 0, 1, 7, 0, 0)
  expect(split([chunk, false]).all[0]).toBe(chunk)
})

it('withholds nothing of another protocol', () => {
  const chunks = ['GE', 'T / ', '\0\0\0\0']
  const got = split(...chunks.map((text): [Buffer, boolean] => [Buffer.from(text), true]))
  expect([got.all.join(''), got.frames]).toEqual([chunks.join(''), []])
})
