import type {AppendResult, LogClientFactory, ReadResult} from 'chronik/engine'

export const httpClient: LogClientFactory = ([{host, port}]) => {
  const call = async <T>(path: string, body: unknown, signal: AbortSignal): Promise<T> => {
    const response = await fetch(`http://${host}:${port}/${path}`, {method: 'POST', body: JSON.stringify(body), signal})
    return (await response.json()) as T
  }
  return {
    create: (topic, {signal}) => call('create', {topic}, signal),
    append: (log, value, {signal}) => call<AppendResult>('append', {...log, value}, signal),
    read: (log, from, {signal}) => call<ReadResult>('read', {...log, from}, signal),
    close() {},
  }
}
