import {readFileSync, writeFileSync} from 'node:fs'
import {join} from 'node:path'
import {expect, it} from 'vitest'
import {verdictsOf} from '../../../src/report/report.ts'
import type {StoredReport} from '../../../src/report/stored-form.ts'
import {reportSchema} from '../../report/report-schema.ts'
import {command, engineFile, home, PLANTED} from './restart.setup.ts'

it('finds a planted bug, and writes a test for it', {timeout: 180_000}, async () => {
  writeFileSync(join(home.dir, 'planted.mjs'), PLANTED)
  const planted = engineFile('planted.ts', command(join(home.dir, 'planted.mjs')))
  const out = join(home.dir, 'run')
  const found = await home.run(['verify', 'restart', '-e', planted, '--seed', '1', '--fail-fast', '--out', out])
  expect(found.code, found.stdout + found.stderr).toBe(1)
  const report: StoredReport = JSON.parse(readFileSync(join(out, 'report.json'), 'utf8'))
  expect(reportSchema.safeParse(report).error).toBeUndefined()
  expect(verdictsOf(report).flatMap(one => one.restart ?? [])).toMatchObject([
    {restarts: ['stop'], steps: [{call: 'put', args: {value: ''}}]},
  ])
  const [junit, page] = ['xml', 'html'].map(type => readFileSync(join(out, `report.${type}`), 'utf8'))
  expect(junit).toMatch(/<failure[^<]*^calls: put /m)
  expect(page).toMatch(/<code>[^<]*restart-1\.ts/)
  expect(page).not.toMatch(/href="#timeline"|report check/)
  expect(readFileSync(join(out, 'findings/restart-1/report.md'), 'utf8')).not.toContain(home.dir)
})
