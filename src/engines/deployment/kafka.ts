// Derives the one set of properties that all tested nodes get from a deployment of Kafka.
import {enablesElr} from '../kafka/advice.ts'
import {brokerName} from '../kafka/properties.ts'
import {hasRole, kafkaLayout, usesZooKeeper} from './kafka-layout.ts'
import {DECISIVE, isLocal, MIN_ISR, OFFSETS_REPLICAS, REPLICAS, UNCLEAN} from './kafka-names.ts'
import {FileProblem, requireValues} from './problem.ts'
import type {Deployment, NodeGroup, Overrides, Settings, TestPlan} from './reader.ts'

/** Kafka's defaults, where chronik has others. */
const KAFKA_DEFAULTS: Settings = {[MIN_ISR]: '1', 'replica.lag.time.max.ms': '30000', 'num.partitions': '1'}
const OF_CONTROLLER = /^(controller|metadata|unclean|leader\.imbalance|auto\.leader|broker\.session)\./
const USUAL_REPLICAS = 3

export function planKafka(deployment: Deployment, overrides: Overrides): TestPlan {
  return new KafkaPlanner(deployment, overrides).plan()
}

class KafkaPlanner {
  readonly #deployment: Deployment
  readonly #overrides: Overrides
  /** `--set`, by the broker's names. */
  readonly #set: Settings
  readonly #settings: Settings = {}
  readonly #notes: string[] = []
  readonly #warnings: string[] = []

  constructor(deployment: Deployment, overrides: Overrides) {
    this.#deployment = deployment
    this.#overrides = overrides
    this.#set = Object.fromEntries(Object.entries(overrides.set).map(([name, value]) => [brokerName(name), value]))
  }

  plan(): TestPlan {
    const groups = this.#deployment.groups.filter(group => group.count !== 0)
    const brokers = groups.filter(group => hasRole(group, 'broker'))
    const controllers = groups.filter(group => !brokers.includes(group))
    if (brokers.length === 0)
      throw new FileProblem('it configures no node with the broker role. Pass the file that does.')
    Object.assign(this.#settings, this.#usable(KAFKA_DEFAULTS), this.#agreed(brokers))
    if (controllers.length > 0) this.#addControllerSettings(this.#agreed(controllers))
    else if (brokers.every(isBrokerOnly)) this.#warnOfAbsentControllers()
    const replicas = Math.max(...[REPLICAS, OFFSETS_REPLICAS, MIN_ISR].map(name => Number(this.#given(name)) || 1))
    const {layout, notes} = kafkaLayout(groups, replicas, this.#overrides)
    const size = layout.nodes ?? USUAL_REPLICAS
    if (this.#given(REPLICAS) === undefined) this.#chooseReplicas(size)
    this.#checkSize(size)
    this.#compareTopics()
    const names = [...new Set(groups.flatMap(group => Object.keys(group.settings)))]
    this.#describeDifferences(names)
    return {
      settings: this.#settings,
      decisive: Object.keys(DECISIVE)
        .filter(name => name === REPLICAS || name === MIN_ISR || this.#tested(name) !== DECISIVE[name])
        .map(name => `${name}=${this.#tested(name)}`),
      layout,
      omitted: names.filter(name => isLocal(name) && !(name in this.#set)),
      notes: [...notes, ...this.#notes],
      warnings: this.#warnings,
    }
  }

  #given(name: string): string | undefined {
    return this.#set[name] ?? this.#settings[name]
  }

  #tested(name: string): string {
    return this.#given(name) ?? DECISIVE[name]
  }

  #usable(settings: Settings): Settings {
    const entries = Object.entries(settings)
      .filter(([name]) => !isLocal(name) && brokerName(name) === name && !(name in this.#set))
      .map(([name, value]) => [name, value.trim().replace(/^(true|false)$/i, word => word.toLowerCase())])
    const usable = Object.fromEntries(entries)
    requireValues(usable)
    requireTypes(usable)
    return usable
  }

  /** Throws if the groups differ in a setting that decides durability. */
  #agreed(groups: NodeGroup[]): Settings {
    const each = groups.map(group => this.#usable(group.settings))
    const agreed: Settings = Object.assign({}, ...each)
    const valuesOf = (name: string): string[] => each.map(settings => settings[name] ?? DECISIVE[name])
    const differing = Object.keys(agreed).filter(name => new Set(valuesOf(name)).size > 1)
    const conflicts = differing.filter(name => name in DECISIVE)
    if (conflicts.length > 0) {
      const causes = conflicts.map(name => {
        const values = valuesOf(name).map((value, at) => `${value} for ${groups[at].name}`)
        return `${name} differs: ${values.join(', ')}.`
      })
      throw new FileProblem(
        `${causes.join(' ')} Choose with ${conflicts.map(name => `--set ${name}=VALUE`).join(' ')}.`,
      )
    }
    const chosen = differing.map(name => `${name}=${agreed[name]}`)
    if (chosen.length > 0) this.#notes.push(`Only some nodes have ${chosen.join(', ')}. In the test, all do.`)
    return agreed
  }

  /**
   * Controllers elect leaders by their own setting. With eligible leader replicas, they also store their
   * min.insync.replicas as the cluster's, which overrides the brokers' files (ActivationRecordsGenerator.java).
   */
  get #decidedByControllers(): string[] {
    return enablesElr(this.#overrides.release) ? [MIN_ISR, UNCLEAN] : [UNCLEAN]
  }

  #warnOfAbsentControllers(): void {
    const isUnknown = (name: string): boolean =>
      !(name in this.#set) && !(name === MIN_ISR && this.#deployment.isRunning)
    for (const name of this.#decidedByControllers.filter(isUnknown))
      this.#warnings.push(
        `The controllers' ${name} applies (${DECISIVE[name]} by default), and is not in this file. ${this.#tested(name)} is tested; add --set ${name}=VALUE with theirs.`,
      )
  }

  #addControllerSettings(own: Settings): void {
    const prevailing = this.#decidedByControllers
    for (const name of Object.keys(DECISIVE)) {
      const ofBrokers = this.#tested(name)
      const ofControllers = own[name] ?? DECISIVE[name]
      const matters = name in own || name === REPLICAS || prevailing.includes(name)
      if (!matters || name in this.#set || ofBrokers === ofControllers) continue
      if (prevailing.includes(name)) this.#settings[name] = ofControllers
      const tested = prevailing.includes(name) ? "The controllers' value applies, and" : "The brokers' value"
      this.#warnings.push(
        `${name} is ${ofBrokers} on the brokers and ${ofControllers} on the controllers. ${tested} is tested. Set it on both.`,
      )
    }
    for (const [name, value] of Object.entries(own)) if (OF_CONTROLLER.test(name)) this.#settings[name] = value
  }

  #chooseReplicas(brokers: number): void {
    const [replicas, why] = this.#likelyReplicas(brokers)
    this.#settings[REPLICAS] = String(replicas)
    if (brokers === 1) return
    this.#warnings.push(
      `${REPLICAS} is not set, so a replication factor of ${replicas} is tested: ${why}. If your topics have another, add --set ${REPLICAS}=N.`,
    )
  }

  #likelyReplicas(brokers: number): [replicas: number, why: string] {
    const declared = this.#deployment.topics?.map(({settings}) => Number(settings[REPLICAS] ?? 1)) ?? []
    if (declared.some(replicas => replicas > 1))
      return [Math.min(brokers, ...declared), 'the lowest among the topics in the file']
    const inSync = Number(this.#tested(MIN_ISR))
    if (!(inSync > 1)) return [1, "Kafka's default"]
    return [Math.min(brokers, Math.max(inSync, USUAL_REPLICAS)), `Kafka's default of 1 is below ${MIN_ISR}`]
  }

  #checkSize(brokers: number): void {
    const size = brokers === 1 ? 'there is 1 broker' : `there are ${brokers} brokers`
    for (const name of [REPLICAS, OFFSETS_REPLICAS]) {
      const value = Number(this.#given(name))
      if (value > brokers)
        throw new FileProblem(`${name} is ${value}, but ${size}. Add -n ${value}, or --set ${name}=${brokers}.`)
    }
    if (brokers >= USUAL_REPLICAS) return
    const risk =
      brokers === 1 ? 'the loss of its disk loses every record' : 'one failure stops writes or leaves one copy'
    this.#warnings.push(`Because ${size}, ${risk}. -n 3 tests the same settings on three.`)
    if (this.#given(OFFSETS_REPLICAS) === undefined)
      this.#warnings.push(`${OFFSETS_REPLICAS} is 3 by default, so consumer groups cannot work. ${brokers} is tested.`)
  }

  #compareTopics(): void {
    const byFlags = new Map<string, string[]>()
    for (const {name: topic, settings} of this.#deployment.topics ?? []) {
      const own = Object.keys(DECISIVE).filter(name => name in settings && settings[name] !== this.#tested(name))
      const flags = own.map(name => `--set ${name}=${settings[name]}`).join(' ')
      if (flags) byFlags.set(flags, [...(byFlags.get(flags) ?? []), topic])
    }
    for (const [flags, topics] of byFlags)
      this.#warnings.push(`The result does not cover these topics: ${topics.join(', ')}. Test them with ${flags}.`)
  }

  /** How else the test differs from production. */
  #describeDifferences(names: string[]): void {
    for (const name of names.filter(one => brokerName(one) !== one))
      this.#warnings.push(`${name} has no effect on a broker: its name there is ${brokerName(name)}.`)
    if (usesZooKeeper(this.#deployment.groups))
      this.#warnings.push('The cluster uses ZooKeeper, but is tested in KRaft mode, whose elections differ.')
    if (enablesElr(this.#overrides.release))
      this.#notes.push(
        'A new cluster is tested. One that was created before Kafka 4.1 is as safe only with the feature eligible.leader.replicas.version=1.',
      )
    if (this.#set.timing !== 'calm')
      this.#notes.push("Session and election timeouts that are not set are shortened; --set timing=calm keeps Kafka's.")
  }
}

/** Without `process.roles`, a broker uses ZooKeeper, or the file is a fragment for all nodes. */
function isBrokerOnly(group: NodeGroup): boolean {
  return Boolean(group.settings['process.roles']) && !hasRole(group, 'controller')
}

function requireTypes(settings: Settings): void {
  for (const [name, usual] of Object.entries(DECISIVE)) {
    const [form, expected] = /^\d/.test(usual) ? [/^\d+$/, 'a whole number'] : [/^(true|false)$/, 'true or false']
    if (name in settings && !form.test(settings[name]))
      throw new FileProblem(`${name} is ${settings[name] || 'empty'}, but Kafka expects ${expected}. Correct it.`)
  }
}
