#!/bin/sh
# Builds warm-nodes.jar. `npm run binaries` runs this with the pinned JDK, and with KAFKA_JARS set to Kafka's `libs` folder.
# The jar is committed, so that users need no JDK. It includes its source, which a test compares with this one.
set -eu
here=$(dirname "$0")
work=$(mktemp -d)
trap 'rm -r "$work"' EXIT
javac --release 17 -proc:none -cp "$KAFKA_JARS/*" -d "$work" "$here/WarmNodes.java"
cp "$here/WarmNodes.java" "$work"
jar --create --no-compress --no-manifest --date 2020-01-01T00:00:00Z --file "$here/warm-nodes.jar" -C "$work" .
