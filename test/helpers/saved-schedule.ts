import {readFileSync} from 'node:fs'
import {gunzipSync} from 'node:zlib'
import type {Schedule} from '../../src/broker/sim/schedule.ts'

/** Reads a full-length schedule. Unlike a seed, it keeps its faults and operations when the generator changes. */
export function savedSchedule(name: string): Schedule {
  const file = new URL(`../fixtures/schedules/${name}.json.gz`, import.meta.url)
  return JSON.parse(gunzipSync(readFileSync(file)).toString())
}
