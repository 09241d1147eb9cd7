// Which flags a release has, from the output of `etcd --help`.
import {execa} from 'execa'
import type {EngineOptions} from '../api.ts'
import {findProgram} from '../go-program.ts'
import {ETCD} from './program.ts'

export async function helpOf(options: EngineOptions): Promise<string> {
  const {all} = await execa(findProgram(ETCD, options), ['--help'], {all: true, stdin: 'ignore', reject: false})
  return all
}

/** The flag with this value, or nothing if the release lacks it. Many flags began with a prefix. */
export function knownFlag<Value>(help: string, name: string, value: Value): Record<string, Value> {
  const known = [name, `experimental-${name}`].find(one => new RegExp(`^\\s*--${one}(\\s|$)`, 'm').test(help))
  return known ? {[known]: value} : {}
}
