// Learns the secrets that an engine file gives to a node.
import {dirname} from 'node:path'
import {ownLogin} from '../../base/contracts/security.ts'
import {type Given, secretsGiven} from '../../base/redaction/collect.ts'
import {knownSecrets} from '../../base/redaction/known-secrets.ts'
import type {EngineNode} from '../api.ts'

/** A shorter part of a generated value may be equal to a password by chance. */
const PART_LENGTH_MIN = 8

/**
 * A built-in engine has no `file`. The user's secrets reach it only as settings, which are known already, and its own
 * passwords are generated for the cluster.
 */
export function learnSecrets(node: EngineNode<string>, file: string | undefined, given: Given): void {
  if (file === undefined) return
  const {words = [], values = {}, configurations = [], cwd = dirname(node.configFile)} = given
  // A secret of the environment may be passed on under any name.
  const text = [...words, ...Object.values(values), ...configurations].join('\n')
  const secrets = [...secretsGiven({...given, cwd}), ...knownSecrets.spansIn(text, {isOutput: true})]
  knownSecrets.add(secrets.filter(({value}) => !isGenerated(value, node)))
}

/** The user does not know these values, so a finding's script could not get them from the environment. */
function isGenerated(value: string, {secret, clusterId, directoryId, configFile}: EngineNode<string>): boolean {
  const generated = [secret, ownLogin(secret).password, clusterId, directoryId]
  if (value.startsWith(`${dirname(configFile)}/`)) return true
  return generated.some(
    text =>
      text.length >= PART_LENGTH_MIN &&
      (value.includes(text) || (value.length >= PART_LENGTH_MIN && text.includes(value))),
  )
}
