import {describe, expect, it, vi} from 'vitest'
import {UsageError} from '../../src/base/errors.ts'
import {codeCell, text} from '../../src/base/markdown-text.ts'
import {reported} from '../../src/cli/errors.ts'
import {markdownReport} from '../../src/report/markdown.ts'
import {sample} from '../report/sample-report.ts'

describe('user text stays text', () => {
  it('error messages show control characters and keep their line breaks', () => {
    const write = vi.spyOn(process.stderr, 'write').mockReturnValue(true)
    reported(new UsageError('x\x1b[31my\nsecond\rline', 'ls \x9b2J'), [])
    const [[printed]] = write.mock.calls
    write.mockRestore()
    expect(printed).toContain('x\\x1b[31my\nsecond\\x0dline')
    expect(printed).toContain('ls \\x9b2J')
  })

  it.each([
    ["sh -c 'echo `date` | cat'", " ``sh -c 'echo `date` | cat'``\n"],
    ['echo `date`', ' `` echo `date` ``\n'],
    ["sh -c 'a\n```\n\tb'", "\n\n````\nsh -c 'a\n```\n\tb'\n````\n"],
  ])('report.md has the command %j as typed', (again, markdown) => {
    expect(markdownReport({...sample('pass'), again})).toContain(markdown)
  })

  it('report.md escapes entities, formulas and pipes in cells', () => {
    expect([text('&lt; $a$'), codeCell('a|`b')]).toEqual(['&amp;lt; \\$a\\$', '``a\\|`b``'])
  })
})
