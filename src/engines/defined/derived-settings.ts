// Finds out what an engine makes of chronik's own settings, by comparing a node's configuration with and without them.

import type {NodeSettings} from '../../base/contracts/node-config.ts'
import {redactArguments, redacted, redactText} from '../../base/secrets.ts'
import type {EngineNode} from '../api.ts'
import type {Definition} from './definition.ts'

type Launch = Partial<Pick<Definition, 'command' | 'config' | 'env' | 'files'>>

/** The flags, variables and configuration lines that the node would not have with `usual`. Secrets are redacted. */
export async function derivedSettings(
  launch: Launch,
  node: EngineNode<string>,
  usual: NodeSettings,
): Promise<string[]> {
  const without = new Set(await givenTo({...node, settings: usual}, launch))
  return (await givenTo(node, launch)).filter(line => !without.has(line))
}

async function givenTo(node: EngineNode<string>, launch: Launch): Promise<string[]> {
  const texts = [launch.config?.(node) ?? '', ...Object.values(launch.files?.(node) ?? {})]
  return [
    ...flagsWithValues(redactArguments(((await launch.command?.(node)) ?? []).map(String)).shown),
    ...Object.entries(launch.env?.(node) ?? {}).map(([name, value]) => `${name}=${redacted(name, String(value))}`),
    ...texts.flatMap(text => redactText(text).shown.split('\n')).map(line => line.trim()),
  ]
}

function flagsWithValues(words: readonly string[]): string[] {
  const isValue = (at: number): boolean => /^-[^=]+$/.test(words[at - 1] ?? '') && /^[^-]/.test(words[at] ?? '')
  return words.flatMap((word, at) => (isValue(at) ? [] : isValue(at + 1) ? `${word} ${words[at + 1]}` : word))
}
