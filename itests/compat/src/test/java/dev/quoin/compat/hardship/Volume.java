package dev.quoin.compat.hardship;

import dev.quoin.itests.support.Program;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** A member's disk: a tmpfs in a user and mount namespace of its own, which a sleeping process keeps over restarts. */
final class Volume implements Closeable {

    private static final String SIZE = "2g";

    private final Path directory;
    private final Program holder;

    private Volume(Path directory, Program holder) {
        this.directory = directory;
        this.holder = holder;
    }

    static Volume mount(Path directory) throws IOException {
        return mount(directory, SIZE);
    }

    /** @param size in the syntax of tmpfs */
    static Volume mount(Path directory, String size) throws IOException {
        Files.createDirectories(directory);
        // cat ends with this JVM, which holds its standard input.
        String script = "mount -t tmpfs -o size=" + size + ",mode=700 tmpfs \"$0\" && echo volume is ready && exec cat";
        Program holder = Program.start(
                new ProcessBuilder("unshare", "--map-root-user", "--mount", "sh", "-c", script, directory.toString()),
                Path.of(directory + ".log"));
        holder.awaitLine("volume is ready");
        return new Volume(directory, holder);
    }

    /** The command that runs a program on this volume, without root's right to ignore file modes. */
    List<String> command(Path program) {
        return inside("setpriv", "--bounding-set=-dac_override,-dac_read_search", program.toString());
    }

    /** Shrinks the file system until so much is free. */
    void leaveFree(int mebibytes) throws IOException {
        run("mount -o remount,size=$(($(df -k --output=used . | tail -n 1) + " + mebibytes * 1024 + "))k \"$PWD\"");
    }

    /** Another file takes the last byte. */
    void fill() throws IOException {
        leaveFree(8);
        run("LC_ALL=C cat /dev/zero 2>&1 >other | grep -q 'No space left'");
    }

    /** Linux refuses this while a file is open for writing. */
    void makeReadOnly() throws IOException {
        run("mount -o remount,ro \"$PWD\"");
    }

    /** Takes all permissions from the store, its checkpoints and its snapshots. */
    void makeStoreUnreadable() throws IOException {
        run(
                "find member/snap -ignore_readdir_race -type f -exec chmod -f 000 {} + ; find member/snap -perm 000 | grep -q .");
    }

    /** Ends every fault. */
    void repair() throws IOException {
        run("mount -o remount,rw,size=" + SIZE + " \"$PWD\" && rm -f other"
                + " && find . -ignore_readdir_race -type f -perm 000 -exec chmod 600 {} +");
    }

    /** Installs a bundle for the member. */
    void install(Path jar) throws IOException {
        run("mkdir -p quoin.bundles && cp '" + jar + "' quoin.bundles/");
    }

    /** The bytes that a file takes, or 0 if there is none. */
    long bytes(String file) {
        return seenFromHere().resolve(file).toFile().length();
    }

    long freeBytes() {
        return seenFromHere().toFile().getUsableSpace();
    }

    private Path seenFromHere() {
        return Path.of("/proc/" + holder.pid() + "/root" + directory.toAbsolutePath());
    }

    private void run(String script) throws IOException {
        Program.output(new ProcessBuilder(inside("sh", "-c", "cd \"$0\" || exit; " + script, directory.toString())));
    }

    private List<String> inside(String... words) {
        List<String> command = new ArrayList<>(
                List.of("nsenter", "--target=" + holder.pid(), "--user", "--mount", "--preserve-credentials"));
        command.addAll(List.of(words));
        return command;
    }

    @Override
    public void close() {
        holder.close();
    }
}
