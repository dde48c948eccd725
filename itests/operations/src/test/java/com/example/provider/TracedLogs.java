package com.example.provider;

import dev.quoin.api.forwarding.ForwardingWriteAheadLogs;
import dev.quoin.api.wal.SnapshotMark;
import dev.quoin.api.wal.WriteAheadLog;
import dev.quoin.api.wal.WriteAheadLogs;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Map;

/** A wrapper that adds its component's name to the file {@code trace} whenever it opens the log. */
public final class TracedLogs extends ForwardingWriteAheadLogs {
    private final Map<String, Object> properties;
    private final WriteAheadLogs next;

    public TracedLogs(Map<String, Object> properties, WriteAheadLogs next) {
        this.properties = properties;
        this.next = next;
    }

    @Override
    protected WriteAheadLogs delegate() {
        return next;
    }

    @Override
    public WriteAheadLog open(Path directory, SnapshotMark from) throws IOException {
        Files.writeString(
                Path.of(String.valueOf(properties.get("trace"))),
                properties.get("component.name") + "\n",
                StandardOpenOption.APPEND);
        return super.open(directory, from);
    }
}
