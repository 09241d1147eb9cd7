import {join} from 'node:path'
import {pathToFileURL} from 'node:url'

/** Logging with a time in front of each line. In XML, because other formats need another parser. */
export const LOG4J2 = `<?xml version="1.0" encoding="UTF-8"?>
<Configuration status="OFF">
  <Appenders>
    <Console name="out">
      <PatternLayout pattern="%d{yyyy-MM-dd'T'HH:mm:ss.SSS}{UTC}Z %p %m (%c{1})%n%throwable"/>
    </Console>
  </Appenders>
  <Loggers>
    <Root level="WARN"><AppenderRef ref="out"/></Root>
    <Logger name="kafka" level="INFO"/>
    <Logger name="org.apache.kafka" level="INFO"/>
  </Loggers>
</Configuration>
`

/** The same for Kafka 3. Only the enhanced layout takes a time zone. */
const LOG4J = `log4j.rootLogger=WARN, out
log4j.appender.out=org.apache.log4j.ConsoleAppender
log4j.appender.out.layout=org.apache.log4j.EnhancedPatternLayout
log4j.appender.out.layout.ConversionPattern=%d{yyyy-MM-dd'T'HH:mm:ss.SSS}{UTC}Z %p %m (%c{1})%n
log4j.logger.kafka=INFO
log4j.logger.org.apache.kafka=INFO
`

/** Each node gets both, and its jars decide which one is read. */
export const LOGGING_FILES: Record<string, string> = {'log4j2.xml': LOG4J2, 'log4j.properties': LOG4J}

export function loggingOptions(configDir: string, jars: readonly string[]): string[] {
  const url = (name: string): string => pathToFileURL(join(configDir, name)).href
  // Log4j 2 would prefer the old property too.
  const hasLog4j1 = jars.some(jar => /^slf4j-(reload4j|log4j12)/.test(jar))
  return [
    `-Dlog4j2.configurationFile=${url('log4j2.xml')}`,
    ...(hasLog4j1 ? [`-Dlog4j.configuration=${url('log4j.properties')}`] : []),
  ]
}
