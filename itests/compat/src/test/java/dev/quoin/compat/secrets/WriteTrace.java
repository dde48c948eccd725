package dev.quoin.compat.secrets;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.BufferedReader;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.zip.GZIPInputStream;

/** All that a process and its children have written to files, by strace, and so also to files that were deleted again. */
final class WriteTrace {
    private static final String CALLS = "write,pwrite64,writev,pwritev,pwritev2,sendfile,copy_file_range,splice,mmap,"
            + "?rename,?renameat,renameat2,?unlink,unlinkat";
    private static final Pattern CALL = Pattern.compile("\\d+ +(\\w+)\\(");
    private static final Pattern DESCRIPTOR = Pattern.compile("\\d<([\\\\x0-9a-f]+)>");
    private static final int TAIL_BYTES = 1 << 20;

    /** A file's writes in their order, under its last name. */
    static final class Written {
        private final ByteArrayOutputStream bytes = new ByteArrayOutputStream();

        /** The files that the kernel has copied into this one. */
        final List<String> copies = new ArrayList<>();

        /** Whether it was mapped into memory for writing, which no trace shows. */
        boolean mapped;

        String path;
        boolean deleted;

        Written(String path) {
            this.path = path;
        }

        /** Returns the bytes as characters, and after them what they decompress to, if anything. */
        String content() {
            ByteArrayOutputStream inflated = new ByteArrayOutputStream();
            try (InputStream gzip = new GZIPInputStream(new ByteArrayInputStream(bytes.toByteArray()))) {
                gzip.transferTo(inflated);
            } catch (IOException e) {
                // Most files are not compressed.
            }
            return bytes.toString(ISO_8859_1) + inflated.toString(ISO_8859_1);
        }
    }

    private final Map<String, Written> named = new TreeMap<>();
    private final List<Written> all = new ArrayList<>();

    private WriteTrace() {}

    /** Returns the words before a command. The command stays the caller's child, so it gets the signals. */
    static List<String> strace(Path trace) {
        return List.of(
                "strace",
                "-D",
                "-f",
                "--seccomp-bpf",
                "-q",
                "-z",
                "-y",
                "-xx",
                "-s",
                "100000000",
                "-e",
                "signal=SIGKILL",
                "-e",
                "trace=" + CALLS,
                "-o",
                trace.toString());
    }

    /** Returns whether strace has written the end of a process. */
    static boolean isComplete(Path trace, long pid) throws IOException {
        try (InputStream lines = Files.newInputStream(trace)) {
            lines.skipNBytes(Math.max(0, Files.size(trace) - TAIL_BYTES));
            return Pattern.compile("(?m)^" + pid + " +\\+\\+\\+ ")
                    .matcher(new String(lines.readAllBytes(), ISO_8859_1))
                    .find();
        }
    }

    static List<Written> read(Path trace) throws IOException {
        WriteTrace writes = new WriteTrace();
        try (BufferedReader lines = Files.newBufferedReader(trace, ISO_8859_1)) {
            for (String line; (line = lines.readLine()) != null; ) {
                Matcher call = CALL.matcher(line);
                if (call.lookingAt()) {
                    writes.take(call.group(1), line);
                }
            }
        }
        return writes.all;
    }

    private void take(String call, String line) {
        List<String> files = new ArrayList<>();
        List<String> strings = new ArrayList<>();
        String[] parts = line.split("\"", -1);
        for (int i = 0; i < parts.length; i++) {
            if (i % 2 == 1) {
                strings.add(unescape(parts[i]));
            } else {
                DESCRIPTOR.matcher(parts[i]).results().forEach(match -> files.add(unescape(match.group(1))));
            }
        }
        switch (call) {
            case "rename", "renameat", "renameat2" -> rename(strings.get(0), strings.get(1));
            case "unlink", "unlinkat" -> {
                Written file = named.remove(strings.getFirst());
                if (file != null) {
                    file.deleted = true;
                }
            }
            case "sendfile" -> copy(files.get(1), files.get(0));
            case "copy_file_range", "splice" -> copy(files.get(0), files.get(1));
            case "mmap" -> {
                if (line.contains("PROT_WRITE") && line.contains("MAP_SHARED") && !files.isEmpty()) {
                    file(files.getFirst()).mapped = true;
                }
            }
            default -> {
                if (isFile(files.getFirst())) {
                    Written file = file(files.getFirst());
                    strings.forEach(data -> file.bytes.writeBytes(data.getBytes(ISO_8859_1)));
                }
            }
        }
    }

    private void copy(String from, String to) {
        if (isFile(to)) {
            file(to).copies.add(from);
        }
    }

    /** A directory takes its files along. */
    private void rename(String from, String to) {
        for (String path : List.copyOf(named.keySet())) {
            if (path.equals(from) || path.startsWith(from + "/")) {
                Written file = named.remove(path);
                file.path = to + path.substring(from.length());
                named.put(file.path, file);
            }
        }
    }

    private Written file(String path) {
        return named.computeIfAbsent(path, name -> {
            all.add(new Written(name));
            return all.getLast();
        });
    }

    /** Sockets and pipes have names such as {@code pipe:[7]}. */
    private static boolean isFile(String name) {
        return name.startsWith("/") && !name.equals("/dev/null");
    }

    /** With {@code -xx}, strace writes each byte as a backslash, an x and two digits. */
    private static String unescape(String escaped) {
        byte[] bytes = new byte[escaped.length() / 4];
        for (int i = 0; i < bytes.length; i++) {
            bytes[i] = (byte) HexFormat.fromHexDigits(escaped, 4 * i + 2, 4 * i + 4);
        }
        return new String(bytes, ISO_8859_1);
    }
}
