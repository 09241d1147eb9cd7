const lines = (log: string): string[] => log.split('\n').slice(0, -1)
const joined = (all: readonly string[], end = '\n'): string => all.map(line => line + end).join('')

/** The ways in which the output of a program comes to be a file, where it does not simply become one. */
export const SAVED_AS: Record<string, (log: string) => Buffer> = {
  'Windows PowerShell (program > n.log)': log => Buffer.from(`\ufeff${joined(lines(log), '\r\n')}`, 'utf16le'),
  'Windows PowerShell, its standard error': log =>
    Buffer.from(`\ufeffchronik-server.exe : ${joined(lines(log), '\r\n')}`, 'utf16le'),
  'PowerShell 7 with a byte order mark': log => Buffer.from(`\ufeff${joined(lines(log), '\r\n')}`),
  'a UTF-16 editor, big-endian': log => Buffer.from(`\ufeff${log}`, 'utf16le').swap16(),
  'the json-file driver of Docker': log =>
    Buffer.from(
      joined(
        lines(log).map(line =>
          JSON.stringify({log: `${line}\r\n`, stream: 'stdout', time: `${line.slice(0, 26)}123Z`}),
        ),
      ),
    ),
  'docker logs --timestamps': log => Buffer.from(joined(lines(log).map(line => `${line.slice(0, 26)}123Z ${line}`))),
  'a terminal, in colours': log =>
    Buffer.from(
      joined(
        lines(log).map(line =>
          line.replace(/^(\S+) +(\w+) (.*?: )/, '\u001b[2m$1\u001b[0m \u001b[32m $2\u001b[0m \u001b[2m$3\u001b[0m'),
        ),
        '\u001b[K\r\n',
      ),
    ),
  'docker compose logs': log => Buffer.from(joined(lines(log).map(line => `node2-1  | ${line}`))),
  'docker-compose logs -t, in colours': log =>
    Buffer.from(
      joined(lines(log).map(line => `\u001b[36mchronik_node2_1 |\u001b[0m ${line.slice(0, 26)}123Z ${line}`)),
    ),
  'Kubernetes on the node': log =>
    Buffer.from(joined(lines(log).map(line => `${line.slice(0, 26)}123Z stdout F ${line}`))),
}
