import {PassThrough} from 'node:stream'
import {expect, it, onTestFinished} from 'vitest'
import {span} from '../../../src/cli/tui/lines.ts'
import {Renderer} from '../../../src/cli/tui/renderer.ts'

it('keeps known, new, repeated and empty rows in their places, also after a resize', () => {
  const stdin = Object.assign(new PassThrough(), {isTTY: true, setRawMode() {}, ref() {}, unref() {}})
  const renderer = new Renderer({stdin: stdin as unknown as NodeJS.ReadStream, colour: false, onKey() {}})
  onTestFinished(() => renderer.close())
  const rendered = (rows: string[], columns: number) =>
    renderer.render(
      rows.map(text => [span(text)]),
      columns,
    )
  for (const rows of [['a', 'b'], ['b', ''], ['c', '', 'b', 'c', 'a'], ['x'.repeat(150)]])
    expect(rendered(rows, 200)).toEqual(rows)
  expect(rendered(['x'.repeat(150)], 4)).toEqual(['xxx…'])
})
