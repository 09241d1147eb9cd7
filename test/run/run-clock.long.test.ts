import {writeFileSync} from 'node:fs'
import {join} from 'node:path'
import {expect, it, onTestFinished} from 'vitest'
import {Home} from '../helpers/chronik.ts'
import {hasClock} from '../helpers/clock.ts'

it.for([
  [undefined, {hasSkipped: false, skippedByOptIn: undefined}],
  [true, {hasSkipped: true, skippedByOptIn: true}],
] as const)('a lab with `skipsIdleTime: %s`', async ([skipsIdleTime, expected], {skip}) => {
  skip(!hasClock, 'needs the clock of Linux on x64')
  const home = new Home()
  onTestFinished(() => home.remove())
  const options = {name: 'idle', cluster: {nodes: 1}, skipsIdleTime}
  writeFileSync(
    join(home.dir, 'idle.mjs'),
    `import {setTimeout} from 'node:timers/promises'
    import {lab} from 'chronik/lab'
    export default lab(${JSON.stringify(options)}, async ({check}) => check.that('it has waited', await setTimeout(${skipsIdleTime ? 10_000 : 1_000}, true)))`,
  )
  const {skippedMs = 0, skippedByOptIn} = JSON.parse((await home.ok('verify', './idle.mjs', '--json')).stdout)
  expect({hasSkipped: skippedMs > 0, skippedByOptIn}).toEqual(expected)
})
