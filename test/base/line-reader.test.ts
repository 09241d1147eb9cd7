import {expect, it} from 'vitest'
import {LineReader} from '../../src/base/line-reader.ts'

it('LineReader finds the same lines wherever the chunks end, although each overwrites the one before', () => {
  const sent = ['', 'größer', '', '{"a":"✓"}', 'z']
  const bytes = Buffer.from(`${sent.join('\n')}\nunfinished`)
  for (let size = 1; size <= bytes.length; size++) {
    const lines: string[] = []
    const reader = new LineReader(line => lines.push(line), 100)
    const chunk = Buffer.alloc(size)
    for (let at = 0; at < bytes.length; at += size) reader.push(chunk.subarray(0, bytes.copy(chunk, 0, at)))
    expect(lines, `chunks of ${size}`).toEqual(sent)
  }
})
