package com.example.provider;

import dev.quoin.api.env.Disk;
import dev.quoin.api.env.DiskFile;
import dev.quoin.api.forwarding.ForwardingDisk;
import java.io.IOException;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Map;

/** A disk that stores each byte negated. Its files change {@code read} and {@code write}, and forward all else, default methods too. */
public final class NegatingDisk extends ForwardingDisk {
    private final Disk next;

    public NegatingDisk(Map<String, Object> properties, Disk next) {
        this.next = next;
    }

    @Override
    protected Disk delegate() {
        return next;
    }

    @Override
    public DiskFile create(Path file) throws IOException {
        return negating(super.create(file));
    }

    @Override
    public DiskFile open(Path file) throws IOException {
        return negating(super.open(file));
    }

    @Override
    public DiskFile openReadOnly(Path file) throws IOException {
        return negating(super.openReadOnly(file));
    }

    private static DiskFile negating(DiskFile file) {
        return (DiskFile) Proxy.newProxyInstance(
                DiskFile.class.getClassLoader(), new Class<?>[] {DiskFile.class}, (proxy, method, arguments) -> {
                    if (method.getName().equals("write") && arguments[0] instanceof ByteBuffer source) {
                        arguments[0] = negateLast(
                                        ByteBuffer.allocate(source.remaining()).put(source), 0)
                                .flip();
                    } else if (method.getName().equals("read") && arguments[0] instanceof ByteBuffer target) {
                        int from = target.position();
                        int read = file.read(target, (long) arguments[1]);
                        negateLast(target, from);
                        return read;
                    }
                    try {
                        return method.invoke(file, arguments);
                    } catch (InvocationTargetException e) {
                        throw e.getTargetException();
                    }
                });
    }

    private static ByteBuffer negateLast(ByteBuffer bytes, int from) {
        for (int i = from; i < bytes.position(); i++) {
            bytes.put(i, (byte) -bytes.get(i));
        }
        return bytes;
    }
}
