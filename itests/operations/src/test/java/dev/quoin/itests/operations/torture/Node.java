package dev.quoin.itests.operations.torture;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import dev.quoin.itests.support.Output;
import dev.quoin.itests.support.Server;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;

/** A member, and what the test is doing to it. Clients read this to decide which errors are allowed. */
final class Node {
    private final String name;
    private final Server member;

    /** Odd while a bundle is stopped or being replaced. */
    private final AtomicInteger bundleChanges = new AtomicInteger();

    private boolean running = true;
    private volatile long expectedTerm;

    Node(String name, Server member) {
        this.name = name;
        this.member = member;
    }

    static Map<String, String> environment(boolean classArchive) {
        return Map.of("QUOIN_SHARE_CLASSES", classArchive ? "use" : "off");
    }

    Server member() {
        return member;
    }

    String url() {
        return "http://127.0.0.1:" + member.clientPort();
    }

    /** Ends the process with SIGKILL or SIGTERM. */
    void end(boolean kill) throws IOException {
        requireAlive();
        running = false;
        if (kill) {
            member.kill();
        } else {
            member.stop();
        }
    }

    /** Starts a new process, and does not wait for it. */
    void launch(boolean classArchive, Path logs) throws IOException {
        saveLog(logs);
        member.variables(environment(classArchive)).launch();
        running = true;
    }

    /** Appends the log of the current process to the member's file. */
    void saveLog(Path logs) throws IOException {
        Files.writeString(
                logs.resolve(name + ".log"), member.log(), StandardOpenOption.CREATE, StandardOpenOption.APPEND);
    }

    void requireAlive() {
        if (running && !member.isAlive()) {
            throw new AssertionError("the process of " + name + " ended by itself");
        }
    }

    /** Whether the JVM was really given an archive: a distribution need not have one. */
    boolean usesClassArchive() {
        return ProcessHandle.of(member.pid())
                .flatMap(process -> process.info().commandLine())
                .filter(line -> line.contains("-XX:AOTCache="))
                .isPresent();
    }

    /** Runs a command of {@code bin/quoin} that must succeed; returns its output. */
    String quoin(String... arguments) {
        Output output = member.tryQuoin(arguments);
        if (output.status() != 0) {
            throw new AssertionError(
                    "on " + name + ", quoin " + String.join(" ", arguments) + " failed: " + output.text());
        }
        return output.text();
    }

    /** The items of the JSON list that a command prints. */
    List<JsonObject> list(String field, String... command) {
        String[] arguments =
                Stream.concat(Stream.of(command), Stream.of("--write-out=json")).toArray(String[]::new);
        String output = quoin(arguments);
        // What libraries in this process print meanwhile is in the output too.
        String json = output.lines()
                .filter(line -> line.startsWith("{"))
                .findFirst()
                .orElseThrow(() -> new AssertionError("no JSON in: " + output));
        return JsonParser.parseString(json).getAsJsonObject().getAsJsonArray(field).asList().stream()
                .map(JsonElement::getAsJsonObject)
                .toList();
    }

    void beginBundleChange() {
        bundleChanges.incrementAndGet();
    }

    void endBundleChange() {
        bundleChanges.incrementAndGet();
    }

    /** Tells later whether the member may have lacked a bundle at any time since this call. */
    BooleanSupplier lackedBundle() {
        int before = bundleChanges.get();
        return () -> before % 2 == 1 || bundleChanges.get() != before;
    }

    /** In a term above this one, the member may have been without a leader while it served. */
    long expectedTerm() {
        return expectedTerm;
    }

    void expectTerm(long term) {
        expectedTerm = term;
    }

    @Override
    public String toString() {
        return name;
    }
}
