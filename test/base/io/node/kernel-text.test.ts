import {readFileSync} from 'node:fs'
import {join} from 'node:path'
import {expect, it} from 'vitest'
import {kernelPages} from '../../../../src/base/io/node/kernel-text.ts'
import {projectRoot} from '../../../helpers/chronik.ts'

it('the pages of a file have all its lines, and split none', () => {
  const path = join(projectRoot, 'LICENSE')
  const pages = [...kernelPages(path)]
  expect(pages.length).toBeGreaterThan(2)
  expect(pages.join('')).toBe(readFileSync(path, 'latin1'))
  expect(pages.slice(0, -1).filter(page => !page.endsWith('\n'))).toEqual([])
})

it('a file that this system lacks has no pages', () => {
  expect([...kernelPages(join(projectRoot, 'no-such-table'))]).toEqual([])
})
