package com.example.sqlite;

import dev.quoin.api.backend.Backend;
import dev.quoin.api.backend.BackendException;
import dev.quoin.api.backend.BackendFactory;
import dev.quoin.api.backend.DirectoryLock;
import dev.quoin.api.backend.StoreInUseException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.osgi.service.component.annotations.Component;

@Component(property = BackendFactory.NAME + "=sqlite")
public final class SqliteFactory implements BackendFactory {

    @Override
    public String name() {
        return "sqlite";
    }

    @Override
    public boolean durable() {
        return true;
    }

    @Override
    public Backend open(Path directory) throws BackendException {
        DirectoryLock lock = lock(directory);
        Backend opened = null;
        try {
            opened = new SqliteBackend(directory, lock);
            return opened;
        } finally {
            if (opened == null) {
                lock.close();
            }
        }
    }

    /** The library itself lets several users share a store. */
    private static DirectoryLock lock(Path directory) throws BackendException {
        DirectoryLock lock;
        try {
            lock = DirectoryLock.tryLock(Files.createDirectories(directory).resolve("lock"));
        } catch (IOException e) {
            throw new BackendException("cannot lock " + directory, e);
        }
        if (lock == null) {
            throw new StoreInUseException(directory);
        }
        return lock;
    }
}
