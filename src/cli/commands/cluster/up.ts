import {Flags, type Interfaces} from '@oclif/core'
import {NODES_MAX} from '../../../base/contracts/first-members.ts'
import {SECURITY_LEVELS} from '../../../base/contracts/security.ts'
import type {ClusterSnapshot} from '../../../base/contracts/supervisor-protocol.ts'
import {EXIT, type ExitCode, UsageError} from '../../../base/errors.ts'
import {shellWord} from '../../../base/shell-word.ts'
import {formatDuration} from '../../../base/units.ts'
import {exposureWarning} from '../../../cluster/supervisor/files/client-host.ts'
import {readCluster} from '../../../cluster/supervisor/registry.ts'
import {FIRST_START_MS} from '../../../cluster/supervisor/start-limit.ts'
import {takeDown} from '../../../cluster/supervisor/take-down.ts'
import {dryRun, scratch, type UpRequest, type UpResult, up} from '../../../cluster/supervisor/up.ts'
import {accepts, engineOf, engineWord, notAccepted} from '../../../engines/index.ts'
import {fileSummary} from '../../../engines/settings.ts'
import {plantNamed} from '../../../run/plants.ts'
import {BaseCommand, integer} from '../../base.ts'
import {ParentProcess} from '../../caller.ts'
import {clientLines, clientSettings} from '../../client-settings.ts'
import {chosenEngine, controllersFlag, engineFlags, settingFlags} from '../../engine-choice.ts'
import {refusals} from '../../refusals.ts'
import {seedFlag} from '../../seed.ts'
import {StartProgress} from '../../start-progress.ts'
import {listenersJson, upTable} from '../../status-table.ts'

export default class ClusterUp extends BaseCommand {
  static override summary =
    'Create a cluster, or start one that `down` stopped. Returns when every partition has a leader.'
  static override usage =
    '[-n N] [--controllers N] [-e ENGINE [--binary PATH | --kafka-home DIR]] [--base-port P | --new-ports] [--host IP] [--advertised-host NAME] [--set K=V]... [--config FILE]... [--seed S] [--disk plain|lossy] [--security tls|sasl|acl [--no-tls]] [--plant NAME] [--scratch] [--dry-run] [--no-wait]'
  static override examples = ['chronik cluster up', 'chronik cluster up -c five -n 5 --set timing=calm']
  static override flags = {
    nodes: integer({
      char: 'n',
      min: 1,
      max: NODES_MAX,
      summary: 'number of nodes (default: 3); above 9, only five are voters',
    }),
    controllers: controllersFlag,
    ...engineFlags,
    'base-port': integer({
      helpValue: 'P',
      min: 1_024,
      max: 65_000,
      summary: 'first Kafka port; Raft ports start at P + 100 (default: 9092)',
    }),
    'new-ports': Flags.boolean({
      summary: 'use any free ports (for a stored cluster: if its own are in use)',
      exclusive: ['base-port'],
    }),
    host: Flags.string({helpValue: 'IP', summary: 'IPv4 address on which the client ports listen (127.0.0.1)'}),
    'advertised-host': Flags.string({helpValue: 'NAME', summary: 'host that brokers advertise to clients (--host)'}),
    ...settingFlags,
    seed: seedFlag(),
    disk: Flags.option({
      options: ['plain', 'lossy'] as const,
      summary: 'lossy: track unsynced writes, to enable kill --power-loss',
    })(),
    security: Flags.option({
      options: SECURITY_LEVELS,
      summary: 'secure the Kafka ports and print the client settings',
    })(),
    'no-tls': Flags.boolean({summary: 'with --security sasl or acl: authenticate without encryption (SASL_PLAINTEXT)'}),
    plant: Flags.string({helpValue: 'NAME', summary: 'run brokers with this planted bug (verify ls --plants)'}),
    scratch: Flags.boolean({
      summary: 'create a temporary cluster that is removed when the calling process exits',
      exclusive: ['dry-run', 'no-wait'],
    }),
    'dry-run': Flags.boolean({summary: 'print the plan without creating anything'}),
    'no-wait': Flags.boolean({summary: 'return as soon as the processes have started'}),
  }

  protected async execute(flags: Interfaces.InferredFlags<typeof ClusterUp.flags>): Promise<ExitCode> {
    const stored = flags.config && !flags.scratch ? readCluster(this.place()).spec?.engineOptions : undefined
    const {engine, engineOptions, settings, layout, missing} = await chosenEngine({
      ...this.#storedEngine(flags),
      ...flags,
      stored,
      isDryRun: flags['dry-run'],
    })
    this.inform(fileSummary({engineOptions}))
    if (flags.security !== undefined && !accepts(await engineOf({engine, engineOptions}), 'security'))
      throw notAccepted('security')
    if (flags['no-tls'] && flags.security !== 'sasl' && flags.security !== 'acl')
      throw new UsageError('--no-tls is for --security sasl or --security acl')
    const plant = flags.plant === undefined ? undefined : await plantNamed(flags.plant, {engine, engineOptions})
    const abort = new AbortController()
    const progress = new StartProgress(this.screen, text => this.note(text))
    this.onInterrupt((_signal, times) => {
      if (times === 1) {
        progress.end()
        this.note('Interrupted: stopping what was started …')
        abort.abort()
      } else this.leave(EXIT.interrupted, 'Interrupted twice. To find leftover processes:', 'chronik doctor')
    })
    const request = {
      place: this.place(),
      nodes: flags.nodes,
      controllers: flags.controllers,
      ...layout,
      engine,
      engineOptions,
      plant,
      disk: flags.disk,
      security: flags.security,
      noTls: flags['no-tls'],
      seed: flags.seed,
      basePort: flags['base-port'],
      newPorts: flags['new-ports'],
      host: flags.host,
      advertisedHost: flags['advertised-host'],
      settings,
      wait: !flags['no-wait'],
      onProgress: (line: string) => progress.add(line),
      onWait: (line: string) => {
        progress.end()
        if (!this.quiet && !this.asJson) this.err(line)
      },
      signal: abort.signal,
    }
    if (flags['dry-run']) {
      const plan = await dryRun(request)
      if (this.asJson) this.json({dryRun: true, plan, missing: missing?.toShape()})
      else this.out(plan.join('\n'))
      if (missing && !this.asJson) this.err(`${missing.message}${missing.next ? ' Try:' : ''}`, missing.next)
      return EXIT.ok
    }
    // A stored cluster may have large logs to recover, so only a new one gets a default time limit.
    const mayBeStuck = flags.scratch || !readCluster(request.place).spec
    const withinMs = this.typed.has('timeout') ? this.timeoutMs : mayBeStuck ? FIRST_START_MS : undefined
    if (flags.scratch) return this.#upTemporary({...request, withinMs}, progress)
    try {
      const result = await progress.during(up({...request, withinMs}, this.requester)).catch((error: unknown) => {
        progress.end()
        if (abort.signal.aborted) this.leave(EXIT.interrupted, 'Interrupted: nothing was left running.')
        throw error
      })
      progress.end(result.alreadyUp ? undefined : formatDuration(result.tookMs))
      this.inform(result.notes)
      warnIfExposed(result.snapshot)
      if (this.asJson) this.json(inJson(result))
      else this.#print(result.snapshot)
      this.next('chronik kill --leader', 'chronik verify recovery')
      result.client.close()
      const refused = refusals(result.snapshot)
      if (!this.asJson) for (const {text, next} of refused) this.err(`${text} Try:`, next)
      return refused.length > 0 ? EXIT.environment : EXIT.ok
    } finally {
      progress.end()
    }
  }

  /** Settings for a stored cluster are those of its engine, even without --engine. */
  #storedEngine(flags: Interfaces.InferredFlags<typeof ClusterUp.flags>): Partial<typeof flags> {
    const spec =
      flags.engine || flags.scratch || !(flags.set ?? flags.config) ? undefined : readCluster(this.place()).spec
    const options = spec?.engineOptions
    if (!options || options.attached) return {}
    return {engine: engineWord(spec), binary: options.binary, 'kafka-home': options.kafkaHome}
  }

  #print(snapshot: ClusterSnapshot): void {
    this.out(upTable(snapshot))
    const settings = clientSettings(snapshot)
    if (settings) this.verbatim(clientLines(snapshot, settings))
  }

  /** A temporary cluster that lives as long as the parent process, for tests in other languages. */
  async #upTemporary(request: Omit<UpRequest, 'place'>, progress: StartProgress): Promise<ExitCode> {
    if (this.placeTyped) throw new UsageError('--scratch creates a temporary cluster and does not accept -c or --dir')
    this.exitOnClosedPipe()
    const caller = new ParentProcess()
    const up = await progress.during(scratch(request, this.requester)).finally(() => progress.end())
    this.inform(up.notes)
    warnIfExposed(up.snapshot)
    if (this.asJson) this.json(inJson({...up, created: true, alreadyUp: false}))
    else this.#print(up.snapshot)
    this.next(`chronik kill --leader --dir ${shellWord(up.dir)}`)
    const interrupted = new Promise<void>(resolve => this.onInterrupt(() => resolve()))
    await Promise.race([caller.gone, interrupted, up.client.closed])
    await takeDown(up.client, 'kill', this.timeoutMs)
    return EXIT.ok
  }
}

/** Also with --quiet and --json. */
function warnIfExposed(snapshot: ClusterSnapshot): void {
  const warning = exposureWarning(snapshot)
  if (warning) process.stderr.write(`Warning: ${warning}\n`)
}

function inJson({
  snapshot,
  created,
  alreadyUp,
  tookMs,
  notes,
}: Pick<UpResult, 'notes' | 'snapshot' | 'created' | 'alreadyUp' | 'tookMs'>) {
  const {cluster, bootstrap, dir, nodes} = snapshot
  const security = clientSettings(snapshot)
  return {
    cluster,
    created,
    alreadyUp,
    tookMs,
    bootstrap,
    ...(security ? {security} : {}),
    dir,
    ...(notes.length > 0 ? {notes} : {}),
    nodes: nodes.map(n => ({
      id: n.id,
      pid: n.pid ?? null,
      ...listenersJson(snapshot, n),
    })),
  }
}
