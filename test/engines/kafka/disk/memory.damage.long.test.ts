import {appendFileSync, mkdirSync} from 'node:fs'
import {join} from 'node:path'
import {afterAll, beforeAll, expect, it} from 'vitest'
import {encodeBatch, stampBatch} from '../../../../src/protocol/kafka/record-batch.ts'
import {Home} from '../../../helpers/chronik.ts'
import {sampled} from '../../../helpers/sized.ts'
import {fileName} from './volume.ts'

const home = new Home()
afterAll(() => home.remove())

const SIZES_MB = [40, 400]
const BATCHES_PER_MB = 1_000
const REPORT = 'process.on("exit", () => console.error(process.resourceUsage().maxRSS))'

beforeAll(() => {
  const batch = encodeBatch({records: [{value: new Uint8Array(930), timestamp: 0}]})
  const chunk = Buffer.concat(Array(BATCHES_PER_MB).fill(batch))
  for (const size of SIZES_MB) {
    const dir = join(home.dir, `t-${size}`)
    mkdirSync(dir)
    for (let mb = 0; mb < size; mb++) {
      for (let n = 0; n < BATCHES_PER_MB; n++) stampBatch(chunk.subarray(n * batch.length), mb * BATCHES_PER_MB + n, 0)
      appendFileSync(join(dir, fileName((mb - (mb % 100)) * BATCHES_PER_MB)), chunk)
    }
  }
})

it.each(
  sampled(['verify DIR', 'diff DIR DIR', 'dump DIR --open-transactions']),
)('the memory of wal %s stays flat at ten times the size', async command => {
  const env = {NODE_OPTIONS: `--import=data:text/javascript,${encodeURIComponent(REPORT)}`}
  const peaks: number[] = []
  for (const size of SIZES_MB) {
    const {code, stderr} = await home.run(['wal', ...command.replaceAll('DIR', `./t-${size}`).split(' ')], {env})
    expect(code).toBe(0)
    peaks.push(Number(stderr))
  }
  console.log(`wal ${command}: peak RSS ${peaks.join(' and ')} KiB`)
  expect(peaks[1] / peaks[0]).toBeLessThan(1.25)
})
