package com.example.late;

import dev.quoin.api.filter.FilteredRequest;
import dev.quoin.api.filter.RequestFilter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.Semaphore;

/** A filter that passes its trial. It fails on the key {@code poison}, and at its start once a test has created a file. */
public final class LateFault implements RequestFilter {
    @SuppressWarnings("SystemExitOutsideMain") // that is the fault
    public LateFault(Map<String, Object> properties) {
        Path directory = Path.of((String) properties.get("directory"));
        if (Files.exists(directory.resolve("exits"))) {
            System.exit(0);
        } else if (Files.exists(directory.resolve("blocks"))) {
            new Semaphore(0).acquireUninterruptibly();
        }
    }

    @Override
    public void check(FilteredRequest request) {
        if (request.puts().stream().anyMatch(put -> put.getKey().toStringUtf8().equals("poison"))) {
            throw new IllegalStateException("out of order");
        }
    }
}
