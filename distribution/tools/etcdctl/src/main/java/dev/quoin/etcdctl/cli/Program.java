package dev.quoin.etcdctl.cli;

import com.google.protobuf.ByteString;
import dev.quoin.os.SystemFiles;
import dev.quoin.os.WindowsArguments;
import java.io.IOException;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** Runs a program for {@code lock}, {@code watch} and the commands on files, with the environment that etcdctl was given. */
final class Program {
    /** The open descriptors that {@code bin/etcdctl} found, separated by spaces. */
    private static final String DESCRIPTORS = "QUOIN_DESCRIPTORS";

    private Program() {}

    /** Returns the exit code. */
    static int run(Terminal terminal, List<String> command, Map<String, String> more, Consumer<ProcessHandle> started)
            throws IOException {
        List<String> inherited = Stream.of(terminal.variable(DESCRIPTORS).split(" ", -1))
                .filter(number -> number.matches("[3-9]|[1-9]\\d+"))
                .toList();
        boolean binary = Stream.concat(command.stream(), more.values().stream())
                .flatMapToInt(String::codePoints)
                .anyMatch(Utf8::isEscape);
        if (terminal.endsProcess() && (binary || !inherited.isEmpty()) && SystemFiles.hasProc()) {
            try {
                return NativeProcess.run(command, rawEnvironment(more), inherited, started);
            } catch (LinkageError e) {
                terminal.warn("Warning: the program gets only the standard descriptors, and arguments in UTF-8: "
                        + e.getMessage() + "; set QUOIN_ETCDCTL_OPTS=-Djna.tmpdir=DIR to a writable directory");
            }
        }
        ProcessBuilder builder = new ProcessBuilder(command);
        adjust(builder.environment(), more);
        Process child = (terminal.endsProcess()
                        ? builder.redirectOutput(ProcessBuilder.Redirect.INHERIT)
                                .redirectError(ProcessBuilder.Redirect.INHERIT)
                        : builder.redirectErrorStream(true))
                .start();
        started.accept(child.toHandle());
        child.getOutputStream().close();
        if (!terminal.endsProcess()) {
            terminal.write(ByteString.readFrom(child.getInputStream()));
        }
        return child.onExit().join().exitValue();
    }

    /** Takes back what {@code bin/etcdctl} set for the JVM alone. */
    private static void adjust(Map<String, String> environment, Map<String, String> more) {
        String locale = environment.remove("QUOIN_LC_ALL");
        if (locale != null) {
            environment.compute("LC_ALL", (name, value) -> locale.isEmpty() ? null : locale);
        }
        for (String name : List.of("JAVA_TOOL_OPTIONS", "JDK_JAVA_OPTIONS", "_JAVA_OPTIONS", "QUOIN_JAVA_OPTS")) {
            String options = environment.remove("QUOIN_SAVED_" + name);
            if (options != null) {
                environment.put(name, options);
            }
        }
        environment.remove("QUOIN_TERMINAL");
        environment.remove(DESCRIPTORS);
        environment.remove(WindowsArguments.VARIABLE);
        environment.putAll(more);
    }

    private static List<String> rawEnvironment(Map<String, String> more) throws IOException {
        Map<String, String> environment = new HashMap<>();
        String all = Utf8.text(ByteString.copyFrom(Files.readAllBytes(SystemFiles.proc("self/environ"))));
        for (String entry : all.split("\0", -1)) {
            String[] parts = entry.split("=", 2);
            if (parts.length == 2) {
                environment.put(parts[0], parts[1]);
            }
        }
        adjust(environment, more);
        List<String> entries = new ArrayList<>();
        environment.forEach((name, value) -> entries.add(name + "=" + value));
        return entries;
    }
}
