import {expect, it} from 'vitest'
import {newSpec} from '../../../src/cluster/supervisor/files/plan.ts'
import {planLines} from '../../../src/cluster/supervisor/plan-lines.ts'

async function plan(engine: string, properties: Record<string, string>) {
  const {spec} = await newSpec({name: 'x', engine, engineOptions: {properties}, newPorts: true})
  const lines = await planLines(spec, '/nowhere')
  return {node: lines[0], settings: lines.flatMap(line => /^set (.*)/.exec(line)?.[1] ?? [])}
}

it("a plan for Kafka has each setting once, by the broker's name", async () => {
  const {node, settings} = await plan('kafka', {'log.segment.bytes': '2097152', 'retention.bytes': '5'})
  expect(node).toContain('kafka 127.0.0.1:')
  expect(settings.filter(pair => /segment\.bytes|retention\.bytes|wal\.|node\.id/.test(pair))).toEqual([
    'log.segment.bytes=2097152',
    'log.retention.bytes=5',
  ])
})

it("a plan for NATS has none of Kafka's terms", async () => {
  const {node, settings} = await plan('nats', {sync_interval: 'always'})
  expect([node.includes('client 127.0.0.1:'), settings]).toEqual([true, ['sync_interval=always']])
})
