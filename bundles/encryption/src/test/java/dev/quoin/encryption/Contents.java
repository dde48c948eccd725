package dev.quoin.encryption;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import dev.quoin.api.env.Disk;
import dev.quoin.api.env.DiskFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;

/** Whole files, with one character for each byte. */
final class Contents {

    private Contents() {}

    static byte[] bytes(String text) {
        return text.getBytes(ISO_8859_1);
    }

    static ByteBuffer buffer(String text) {
        return ByteBuffer.wrap(bytes(text));
    }

    static Path write(Disk disk, Path path, String text) throws IOException {
        try (DiskFile file = disk.create(path)) {
            file.write(buffer(text), 0);
            file.sync();
        }
        return path;
    }

    static String read(Disk disk, Path path) throws IOException {
        try (DiskFile file = disk.openReadOnly(path)) {
            ByteBuffer content = ByteBuffer.allocate(Math.toIntExact(file.size()));
            Window.readFully(file, content, 0);
            return new String(content.array(), ISO_8859_1);
        }
    }
}
