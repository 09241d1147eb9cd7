import {knownSecrets} from '../base/redaction/known-secrets.ts'

/**
 * The value of this environment variable, which is redacted in the run's reports. If the variable is missing or empty,
 * the run ends without a verdict.
 */
export function secretFromEnv(name: string): string {
  return knownSecrets.fromEnvironment(name)
}
