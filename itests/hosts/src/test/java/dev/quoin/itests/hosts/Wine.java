package dev.quoin.itests.hosts;

import dev.quoin.itests.support.Program;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/** A private Wine prefix with the Windows JDK that {@code WINDOWS_JAVA_HOME} names. Closing it ends its processes. */
final class Wine implements Closeable {
    private static final Duration RUN_TIME_MAX = Duration.ofMinutes(20);

    private final Path directory;
    private final Path jdk;

    private Wine(Path directory, Path jdk) {
        this.directory = directory;
        this.jdk = jdk;
    }

    static Wine create(Path directory) throws IOException, InterruptedException {
        Wine wine = new Wine(directory, jdk("WINDOWS_JAVA_HOME"));
        wine.output(wine.command(directory, "wine", "winecfg", "-v", "win10"));
        return wine;
    }

    /** Returns the same prefix with the JDK of {@code WINDOWS_JAVA_17_HOME}, because Karaf 4.4 does not start on Java 25. */
    Wine onJava17() throws IOException {
        return new Wine(directory, jdk("WINDOWS_JAVA_17_HOME"));
    }

    private static Path jdk(String variable) throws IOException {
        String jdk = System.getenv(variable);
        if (jdk == null) {
            throw new IOException("set " + variable + " to a JDK for Windows, or run itests/verify --full windows");
        }
        return Path.of(jdk);
    }

    /** Returns the name under which a Windows program finds a file. */
    static String path(Path file) {
        return "Z:" + file.toAbsolutePath().toString().replace('/', '\\');
    }

    /** Runs {@code java.exe}, which must succeed, and returns its output. */
    String java(Path workingDirectory, String... arguments) throws IOException, InterruptedException {
        ProcessBuilder java =
                command(workingDirectory, "wine", path(jdk.resolve("bin/java.exe")), "-XX:TieredStopAtLevel=1");
        java.command().addAll(List.of(arguments));
        return output(java);
    }

    /** Returns one of Wine's commands, set up for this prefix. */
    ProcessBuilder command(Path workingDirectory, String... words) {
        ProcessBuilder command =
                new ProcessBuilder(new ArrayList<>(List.of(words))).directory(workingDirectory.toFile());
        Map<String, String> environment = command.environment();
        environment.put("WINEPREFIX", directory.resolve("prefix").toString());
        environment.put("WINEDEBUG", "-all");
        // Wine would offer to download .NET and a browser, and add entries to the desktop's menu.
        environment.put("WINEDLLOVERRIDES", "mscoree,mshtml,winemenubuilder.exe=");
        environment.put("LC_ALL", "C.UTF-8");
        environment.put("JAVA_HOME", path(jdk));
        return command;
    }

    /** The output goes to a file, because Wine's background processes would keep a pipe open. */
    private String output(ProcessBuilder command) throws IOException, InterruptedException {
        try (Program program = Program.start(command, Files.createTempFile(directory, "output", ".log"))) {
            if (!program.process().waitFor(RUN_TIME_MAX.toSeconds(), TimeUnit.SECONDS) || program.awaitExit() != 0) {
                throw new IOException(command.command() + " failed: " + program.log());
            }
            return program.log();
        }
    }

    @Override
    public void close() throws IOException {
        Program.run(command(directory, "wineserver", "-k"), "");
        Program.run(command(directory, "wineserver", "-w"), "");
    }
}
