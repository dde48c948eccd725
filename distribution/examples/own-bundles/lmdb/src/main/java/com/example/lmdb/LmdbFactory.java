package com.example.lmdb;

import dev.quoin.api.backend.Backend;
import dev.quoin.api.backend.BackendException;
import dev.quoin.api.backend.BackendFactory;
import dev.quoin.api.backend.DirectoryLock;
import dev.quoin.api.backend.StoreInUseException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.osgi.service.component.annotations.Component;

@Component(property = BackendFactory.NAME + "=lmdb")
public final class LmdbFactory implements BackendFactory {

    @Override
    public String name() {
        return "lmdb";
    }

    @Override
    public boolean durable() {
        return true;
    }

    @Override
    public int keyBytesMax() {
        return 511;
    }

    @Override
    public Backend open(Path directory) throws BackendException {
        DirectoryLock lock = lock(directory);
        Backend opened = null;
        Thread thread = Thread.currentThread();
        ClassLoader before = thread.getContextClassLoader();
        try {
            // The library looks for its native code with this class loader, which must be the bundle's.
            thread.setContextClassLoader(LmdbFactory.class.getClassLoader());
            opened = new LmdbBackend(directory, lock);
            return opened;
        } finally {
            thread.setContextClassLoader(before);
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
