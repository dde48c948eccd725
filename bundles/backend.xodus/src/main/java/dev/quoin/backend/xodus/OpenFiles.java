package dev.quoin.backend.xodus;

import java.io.Closeable;
import java.io.File;
import java.io.IOException;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import jetbrains.exodus.io.SharedOpenFilesCache;
import org.jspecify.annotations.Nullable;

/**
 * Xodus's cache of up to 500 files that are open for reading. etcd serves on when the mode or owner of its open database changes,
 * so a store opens each file at once, and closes only the one that it removes. Xodus offers that to its own writer alone, hence the
 * reflection.
 */
final class OpenFiles {

    private OpenFiles() {}

    static void open(File file) throws IOException {
        if (call("getCachedFile", file) instanceof Closeable reference) {
            reference.close();
        }
    }

    /** Closes a file, so that its deletion frees its space and a new file of its name is not read from it. */
    static void close(File file) throws IOException {
        call("removeFile", file);
    }

    private static @Nullable Object call(String name, File file) throws IOException {
        try {
            Method instance = SharedOpenFilesCache.class.getDeclaredMethod("getInstance");
            Method method = SharedOpenFilesCache.class.getDeclaredMethod(name, File.class);
            instance.setAccessible(true);
            method.setAccessible(true);
            return method.invoke(instance.invoke(null), file);
        } catch (InvocationTargetException e) {
            throw e.getCause() instanceof IOException cause ? cause : new IOException(e.getCause());
        } catch (ReflectiveOperationException e) {
            throw new LinkageError("this version of Xodus has no SharedOpenFilesCache." + name, e);
        }
    }
}
