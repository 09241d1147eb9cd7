import {expect, it} from 'vitest'
import type {Lab} from '../../src/lab/api.ts'
import type {HostedRun} from '../../src/run/resolved-run.ts'
import {withBrokerSettings} from '../../src/run/temporary-cluster.ts'

const merged = (run: Partial<HostedRun>, brokerSettings: Record<string, string>) =>
  withBrokerSettings(run as HostedRun, {about: {cluster: {brokerSettings}}} as Lab)

it("a lab's broker settings are divided like those of --set, and the user's take precedence", async () => {
  const engineOptions = {properties: {'jetstream.sync_interval': 'always'}}
  const run = await merged(
    {engine: 'nats', engineOptions, settings: {timing: 'calm'}},
    {sync_interval: '1s', max_file_store: '1GB', timing: 'normal', 'segment.bytes': '4096'},
  )
  expect(run.engineOptions?.properties).toEqual({'jetstream.sync_interval': 'always', max_file_store: '1GB'})
  expect(run.settings).toEqual({timing: 'calm', 'segment.bytes': 4096})
})

it('a setting that the engine lacks or refuses is a usage error', async () => {
  const naming = (setting: string) => ({exitCode: 2, message: expect.stringContaining(setting)})
  await expect(merged({}, {'max-wals': '1'})).rejects.toMatchObject(naming('max-wals'))
  await expect(merged({engine: 'etcd'}, {'data-dir': 'x'})).rejects.toMatchObject(naming('data-dir'))
})
