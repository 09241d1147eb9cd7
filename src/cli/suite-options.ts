// The flags of `verify` that belong to one suite.

import {Flags, type Interfaces} from '@oclif/core'
import {UsageError} from '../base/errors.ts'
import {chooseEngine, DEFAULT_ENGINE, releaseOf} from '../engines/index.ts'
import {isOlder} from '../engines/releases.ts'
import type {EngineChoice} from '../engines/settings.ts'
import {INCIDENTS, parseIncidents} from '../lab/incidents.ts'
import type {RunRequest} from '../runner/run.ts'
import type {LabModule} from '../runner/suites.ts'

export const suiteFlags = {
  acks: Flags.option({options: ['all', '1'] as const, summary: "durability: the producer's acks (default: all)"})(),
  incidents: Flags.string({
    helpValue: 'LIST',
    summary: `durability: only these of ${Object.keys(INCIDENTS).join(', ')}`,
  }),
  'no-rerun': Flags.boolean({summary: 'durability: do not rerun incidents to test the advice'}),
  to: Flags.string({helpValue: 'ENGINE', summary: 'upgrade: the new release, such as kafka@4.3.1'}),
} as const

export type SuiteFlags = Partial<Omit<Interfaces.InferredFlags<typeof suiteFlags>, 'json'>>

const SUITE_OF: Record<keyof SuiteFlags, string> = {
  acks: 'durability',
  incidents: 'durability',
  'no-rerun': 'durability',
  to: 'upgrade',
}
const EXAMPLE = 'chronik verify upgrade --engine kafka@3.9.1 --to kafka@4.3.1'

/** Throws for a flag that none of these labs would use. */
export function requireSuitesFor(flags: SuiteFlags, labs: readonly LabModule[]): void {
  for (const [flag, suite] of Object.entries(SUITE_OF))
    if (flags[flag as keyof SuiteFlags] && !labs.some(lab => lab.typed === suite))
      throw new UsageError(`--${flag} is for verify ${suite}.`)
}

/** What these flags add to the request for one run. */
export async function suiteOptions(
  {lab, engine = DEFAULT_ENGINE, engineOptions}: {lab: LabModule} & Partial<EngineChoice>,
  {acks, incidents, 'no-rerun': noRerun, to}: SuiteFlags,
): Promise<Pick<RunRequest, 'acks' | 'only' | 'noRerun' | 'engineOptions'>> {
  if (lab.typed === SUITE_OF.acks)
    return {acks, noRerun, only: incidents === undefined ? undefined : parseIncidents(incidents)}
  if (lab.typed !== SUITE_OF.to) return {}
  if (to === undefined || !engineOptions)
    throw new UsageError('verify upgrade needs an old and a new release.', EXAMPLE)
  const target = await chooseEngine(to)
  if (target.engine !== engine) throw new UsageError(`--to must name another release of ${engine}.`, EXAMPLE)
  const [old, next] = [await releaseOf({engine, engineOptions}), await releaseOf(target)]
  if (old === next || (old && next && isOlder(next, old)))
    throw new UsageError(`--to must name a newer release${old ? ` than ${old}` : ''}.`, EXAMPLE)
  const {release, binary, kafkaHome} = target.engineOptions ?? {}
  return {engineOptions: {...engineOptions, upgrade: {release, binary, kafkaHome}}}
}
