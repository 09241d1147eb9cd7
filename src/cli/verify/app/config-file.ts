import {resolve} from 'node:path'
import {Parser} from '@oclif/core'
import {loadConfig} from '../../../app/load-config.ts'
import {UsageError} from '../../../base/errors.ts'
import {oneLine} from '../../../base/one-line.ts'
import {explained} from '../../errors.ts'
import {type AppFlags, appFlags, withoutDefaults} from './flags.ts'

export interface AppOptions extends AppFlags {
  command: string[]
  hasFeedFunction?: boolean
}

/** Adds the options of `--options` to those of the command line, which win. The file is validated as flags are. */
export async function withConfigFile(typed: AppOptions): Promise<AppOptions> {
  if (typed.options === undefined) return typed
  const file = resolve(typed.options)
  const {command = [], encode, decode, ...options} = await loadConfig(file)
  const hasFeedFunction = typeof options.feed === 'function'
  if (hasFeedFunction) options.feed = undefined
  try {
    if (!Array.isArray(command) || command.some(word => typeof word !== 'string'))
      throw new UsageError('command must be an array of strings')
    if ([encode, decode].some(one => one !== undefined && typeof one !== 'function'))
      throw new UsageError('encode and decode must be functions')
    const argv = Object.entries(options).flatMap(([name, value]) => (value === undefined ? [] : asFlag(name, value)))
    const parsed = await Parser.parse(argv, {flags: appFlags})
    const flags = withoutDefaults(parsed.flags, name => !parsed.metadata.flags[name]?.setFromDefault)
    return {
      ...flags,
      ...typed,
      options: file,
      hasFeedFunction,
      command: typed.command.length > 0 ? typed.command : command,
    }
  } catch (error) {
    throw new UsageError(oneLine(`${typed.options}: ${explained(error as Error, [], 'verify app').message}`))
  }
}

function asFlag(option: string, value: unknown): string[] {
  const name = option.replace(/[A-Z]/g, letter => `-${letter.toLowerCase()}`)
  if (!Object.hasOwn(appFlags, name) || name === 'options') throw new UsageError(`there is no option "${option}"`)
  const text = (one: unknown): string => {
    if (typeof one === 'string' || typeof one === 'number') return String(one)
    throw new UsageError(`${option} takes strings or numbers`)
  }
  const isMap = ['env', 'header', 'set'].includes(name) && typeof value === 'object' && value && !Array.isArray(value)
  const values = isMap ? Object.entries(value).map(([key, one]) => `${key}=${text(one)}`) : [value].flat().map(text)
  return (name === 'steps' || name === 'faults' ? [values.join(',')] : values).map(one => `--${name}=${one}`)
}
