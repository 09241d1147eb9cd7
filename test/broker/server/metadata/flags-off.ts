/** For a command that creates a topic without any further check. */
export const FLAGS_OFF = {alike: false, led: false, unlessLeft: false}
