import {existsSync} from 'node:fs'
import {messageOf, UsageError} from '../base/errors.ts'
import {importUserModule} from '../base/io/node/user-module.ts'
import {oneLine} from '../base/one-line.ts'
import type {AppConfig, AppFunctions} from './config.ts'
import type {AppSpec} from './spec.ts'

/** Runs a config file in TypeScript, JavaScript or JSON. The caller validates the options. */
export async function loadConfig(path: string): Promise<AppConfig> {
  if (!existsSync(path)) throw new UsageError(`There is no file ${oneLine(path)}.`)
  const config = await importUserModule(path).catch((error: unknown) => {
    throw new UsageError(oneLine(`${path} cannot be loaded: ${messageOf(error)}`))
  })
  if (typeof config !== 'object' || config === null || Array.isArray(config))
    throw new UsageError(`${oneLine(path)} must export an object as its default.`)
  return config
}

/** Loads the config file again in the suite host, with the environment that it had on the command line. */
export async function loadFunctions({config, env}: AppSpec): Promise<AppFunctions> {
  if (config === undefined) return {}
  Object.assign(process.env, env)
  const {encode, decode, feed} = await loadConfig(config)
  return {encode, decode, feed: typeof feed === 'function' ? feed : undefined}
}
