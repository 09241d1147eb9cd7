// The findings in real programs, and how often the long part `findings` has reproduced each.
import {readFileSync, writeFileSync} from 'node:fs'
import {ETCD} from './etcd.ts'
import type {Finding, Rate} from './finding.ts'
import {KAFKA} from './kafka.ts'
import {LIBRARIES} from './libraries.ts'
import {NATS} from './nats.ts'
import {OTHERS} from './others.ts'

const RATES = new URL('rates.json', import.meta.url)

export const FINDINGS: readonly Finding[] = [...KAFKA, ...NATS, ...ETCD, ...OTHERS, ...LIBRARIES]

/** By the id of a finding. */
export function readRates(): Partial<Record<string, Rate>> {
  return JSON.parse(readFileSync(RATES, 'utf8'))
}

export function countRun(id: string, isShown: boolean): void {
  const rates = readRates()
  const {shown = 0, runs = 0} = rates[id] ?? {}
  const counted = {...rates, [id]: {shown: shown + Number(isShown), runs: runs + 1}}
  const lines = Object.entries(counted).map(
    ([name, rate]) => `  "${name}": { "shown": ${rate?.shown}, "runs": ${rate?.runs} }`,
  )
  writeFileSync(RATES, `{\n${lines.sort().join(',\n')}\n}\n`)
}
