// The secrets that this process knows. A new source of secrets only has to call `knownSecrets.add`.
import {UsageError} from '../errors.ts'
import {redactArguments, type Secret, type SecretSpan, secretSpans, withoutSpans} from '../secrets.ts'
import {secretsInValues} from './collect.ts'
import {Echoes} from './echoes.ts'

type Environment = Readonly<Record<string, string | undefined>>

export class KnownSecrets {
  readonly #known = new Map<string, Echoes>()
  readonly #listeners: Array<(secrets: readonly Secret[]) => void> = []
  /** The variable of generated code for each text. */
  readonly #variables = new Map<string, string>()
  #environment: Environment = {}

  get all(): Secret[] {
    return Array.from(this.#known.values(), ({secret}) => secret)
  }

  /** The variables that `variableFor` has named. */
  get variables(): string[] {
    return [...this.#variables.values()]
  }

  add(secrets: readonly Secret[]): void {
    for (const {name, value} of secrets) {
      const key = JSON.stringify([name, value])
      if (value !== '' && !this.#known.has(key)) this.#known.set(key, new Echoes({name, value}))
    }
    if (secrets.length > 0) for (const listener of this.#listeners) listener(secrets)
  }

  /** Passes on what is added from now on, also if it is known already. */
  onAdded(listener: (secrets: readonly Secret[]) => void): void {
    this.#listeners.push(listener)
  }

  /** Adds the secrets of the user's environment. Generated code reads them from the same variables. */
  setEnvironment(environment: Environment): void {
    this.#environment = environment
    this.add(secretsInValues(environment))
  }

  /** CI services set the variable of a missing secret to an empty text, so that counts as missing too. */
  fromEnvironment(name: string): string {
    const value = this.#environment[name]
    if (!value) throw new UsageError(`The lab reads a secret from the environment variable ${name}, which is not set.`)
    this.add([{name, value}])
    return value
  }

  /** The spans may overlap. */
  spansIn(text: string, options?: Parameters<Echoes['spansIn']>[1]): SecretSpan[] {
    const spans: SecretSpan[] = []
    for (const echoes of this.#known.values()) for (const span of echoes.spansIn(text, options)) spans.push(span)
    return spans
  }

  /** For commands and for chronik's own sentences. */
  redact(text: string): string {
    return withoutSpans(text, this.spansIn(text))
  }

  /** For the words of a command. They also lose the values of flags that are named like secrets. */
  redactCommand(words: readonly string[]): string[] {
    return redactArguments(words.map(word => this.redact(word))).shown
  }

  /** For what a program has printed. */
  redactOutput(text: string): string {
    return withoutSpans(text, this.spansIn(text, {isOutput: true}))
  }

  /** For a part of that output in a report. It also loses what only looks like a secret. */
  redactQuote(text: string): string {
    const rest = this.redactOutput(text)
    return withoutSpans(rest, secretSpans(rest, {isOutput: true}))
  }

  /** The name of the variable from which generated code reads this text. No other text gets the same one. */
  variableFor({name, value}: Secret): string {
    const environment = this.#environment
    const isFree = (variable: string): boolean =>
      (environment[variable] ?? value) === value && !this.variables.includes(variable)
    let variable = this.#variables.get(value)
    if (variable !== undefined) return variable
    const holder = this.all.find(one => environment[one.name] === value && /^[A-Za-z_]\w*$/.test(one.name))
    const stem =
      name
        .toUpperCase()
        .replace(/\W+/g, '_')
        .replace(/^[\d_]+/, '') || 'SECRET'
    variable = environment[stem] === value ? stem : (holder?.name ?? stem)
    for (let nth = 2; !isFree(variable); nth++) variable = `${stem}_${nth}`
    this.#variables.set(value, variable)
    return variable
  }
}

/** A process may load several bundles of this module, such as a suite host and `chronik/lab`. They share one object. */
const SHARED = Symbol.for('chronik.knownSecrets')
const shared = globalThis as {[SHARED]?: KnownSecrets}
shared[SHARED] ??= new KnownSecrets()

export const knownSecrets: KnownSecrets = shared[SHARED]
