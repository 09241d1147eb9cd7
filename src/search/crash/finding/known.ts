// Recognises the bugs that docs/findings.md lists. That labels a finding, and never changes its verdict.
import {
  CALLER_SEPARATOR,
  type CrashSignature,
  type KnownFinding,
  type KnownSignature,
} from '../../../base/contracts/accepted-findings.ts'
import {patternOf} from '../../../checks/accepted-findings.ts'

const EXACT = ['call', 'file', 'fault', 'beforeFirstAcknowledgement'] as const

/** `signatures`: those of one verdict. A verdict that also has any other bug gets no label. */
export function knownAs(
  signatures: readonly CrashSignature[],
  known: readonly KnownFinding[],
): KnownFinding | undefined {
  return known.find(({signature}) => signatures.length > 0 && signatures.every(found => matches(found, signature)))
}

function matches(found: CrashSignature, known: KnownSignature): boolean {
  const isOnPath = (path: string): boolean => (path + CALLER_SEPARATOR).startsWith(known.callPath + CALLER_SEPARATOR)
  const hasSameCallers = found.callPaths?.every(isOnPath) === true
  return (
    hasSameCallers &&
    patternOf(found) === known.cause &&
    known.harms.includes(found.harm) &&
    EXACT.every(part => found[part] === known[part])
  )
}
