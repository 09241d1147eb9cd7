// The limits of a verdict, in words.

import type {Limit} from '../base/contracts/limits.ts'
import {count} from '../base/plural.ts'

/** `not tested: durability, io_uring`. Undefined: there is no limit. */
export function limitWords(limits: readonly Limit[] = []): string | undefined {
  const names = new Set(limits.map(({what}) => what))
  return names.size > 0 ? `not tested: ${[...names].join(', ')}` : undefined
}

/** A warning about a setting is printed before the first step, and is no verdict that the counts include. */
export function settingWarningWords(warnings: readonly string[] = []): string | undefined {
  return warnings.length > 0 ? `${count(warnings.length, 'warning')} about the settings` : undefined
}
