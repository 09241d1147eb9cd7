// `npm run bench -- restart`: how many sequences `verify restart` tests in a minute on one node, including the time in
// which it shrinks what it finds. --seconds N for each engine (60), --engines NAME (nats), which must be installed.
import {readFileSync} from 'node:fs'
import {join} from 'node:path'
import {execa} from 'execa'
import {chronikPath, inScratch, row} from './measure.mjs'

export default async function restart({seconds = 60, engines = ['nats']} = {}) {
  for (const engine of engines.flatMap(list => list.split(',')))
    await inScratch(async dir => {
      const out = join(dir, 'run')
      const flags = ['-e', engine, '-n', '1', '--for', `${seconds}s`, '--seed', '1', '--out', out]
      const {exitCode, stderr} = await execa(process.execPath, [chronikPath, 'verify', 'restart', ...flags], {
        reject: false,
      })
      if (![0, 1, 3].includes(exitCode)) return row(engine, `not run: ${stderr.split('\n')[0]}`)
      const {steps, tookMs} = JSON.parse(readFileSync(join(out, 'report.json'), 'utf8'))
      const checks = steps.flatMap(step => step.checks)
      const sequences = checks.find(check => check.restartCounts)?.restartCounts.sequences ?? 0
      const rate = `${Math.round((60_000 * sequences) / tookMs)} a minute`
      row(`${engine}: sequences on one node`, rate, engine === 'nats' ? 'at least 400' : undefined)
      row(`${engine}: findings`, `${checks.filter(check => check.restart).length}`)
    })
}
