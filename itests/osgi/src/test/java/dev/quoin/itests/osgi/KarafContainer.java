package dev.quoin.itests.osgi;

import dev.quoin.itests.support.Await;
import dev.quoin.itests.support.KarafJava;
import dev.quoin.itests.support.Ports;
import dev.quoin.itests.support.Shell;
import dev.quoin.itests.support.TestJar;
import java.io.IOException;
import java.io.Reader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Map;
import java.util.Properties;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.awaitility.core.ConditionFactory;

/** Karaf as it is published, in a process of its own, without any Maven repository but its own directories. */
final class KarafContainer implements AutoCloseable {
    /** The bundle of {@link #installApplication}. */
    static final String APPLICATION = "com.example.shop";

    private static final Path ARCHIVE = Path.of(System.getProperty("quoin.containers"), "apache-karaf.tar.gz");
    private static final String JVM = "-XX:TieredStopAtLevel=1 -XX:+UseSerialGC";

    private final Path home;
    private final int shellPort;
    private final KarafShell shell;
    private final Process process;

    private KarafContainer(Path home, int shellPort) throws IOException {
        this.home = home;
        this.shellPort = shellPort;
        ProcessBuilder karaf = new ProcessBuilder(home.resolve("bin/karaf").toString(), "daemon")
                .redirectErrorStream(true)
                .redirectOutput(home.resolve("output.txt").toFile());
        karaf.environment().put("JAVA_HOME", KarafJava.home().toString());
        karaf.environment().put("EXTRA_JAVA_OPTS", JVM);
        process = karaf.start();
        shell = new KarafShell(shellPort);
    }

    /** Unpacks Karaf into a directory and starts it. */
    static KarafContainer unpacked(Path home) throws IOException, InterruptedException {
        new Shell(home).run("tar xzf '" + ARCHIVE + "' --strip-components=1");
        int shellPort = Ports.free();
        append(home, "org.apache.karaf.shell.cfg", "sshHost=127.0.0.1", "sshPort=" + shellPort);
        append(
                home,
                "org.apache.karaf.management.cfg",
                "rmiRegistryPort=" + Ports.free(),
                "rmiServerPort=" + Ports.free());
        append(
                home,
                "org.ops4j.pax.url.mvn.cfg",
                "org.ops4j.pax.url.mvn.offline=true",
                "org.ops4j.pax.url.mvn.repositories=",
                "org.ops4j.pax.url.mvn.localRepository=" + home.resolve("empty"));
        append(
                home,
                "users.properties",
                KarafShell.USER + "=" + KarafShell.USER + ",_g_:admingroup",
                "_g_\\:admingroup=group,admin,manager,viewer,systembundles,ssh");
        return new KarafContainer(home, shellPort);
    }

    /** Adds settings to a file in {@code etc/}. */
    static void append(Path home, String file, String... lines) throws IOException {
        Files.writeString(
                home.resolve("etc").resolve(file), "\n" + String.join("\n", lines) + "\n", StandardOpenOption.APPEND);
    }

    /** Starts the same Karaf in a new process. */
    KarafContainer startedAgain() throws IOException {
        close();
        return new KarafContainer(home, shellPort);
    }

    /** Starts the same Karaf without its directory {@code data/}, as {@code bin/karaf clean} does. */
    KarafContainer startedClean() throws IOException, InterruptedException {
        close();
        new Shell(home).run("rm -r data/*");
        return new KarafContainer(home, shellPort);
    }

    /** Puts a file into {@code deploy/}, where Karaf installs it. */
    void deploy(Path file) throws IOException {
        Path whole = Files.copy(file, home.resolve(file.getFileName()));
        Files.move(whole, home.resolve("deploy").resolve(file.getFileName()));
    }

    /** Installs an application whose feature depends on {@code quoin-client}, of whichever release Karaf knows. */
    void installApplication() throws IOException, InterruptedException {
        installApplication("quoin-client");
    }

    void installApplication(String needed) throws IOException, InterruptedException {
        Path bundle = TestJar.bundle(APPLICATION)
                .headerLines("Import-Package: dev.quoin.client,dev.quoin.api.server")
                .write(home.resolve("shop.jar"));
        Path features = Files.writeString(home.resolve("shop.xml"), """
                <features name="shop" xmlns="http://karaf.apache.org/xmlns/features/v1.6.0">
                  <feature name="shop" version="1">
                    <feature>%s</feature>
                    <bundle>%s</bundle>
                  </feature>
                </features>""".formatted(needed, bundle.toUri()));
        shell("feature:repo-add " + features.toUri() + "; feature:install shop");
    }

    /** Runs commands in Karaf's shell, waiting for it to come up, and returns what they printed. */
    String shell(String commands) throws IOException, InterruptedException {
        long end = System.nanoTime() + Client.PATIENCE.toNanos();
        while (true) {
            KarafShell.Result result = shell.run(commands);
            String printed = result.printed();
            if (result.succeeded()) {
                return printed;
            }
            // The shell answers before it has all of its commands.
            if (!printed.contains("Command not found") || System.nanoTime() > end) {
                throw new AssertionError(commands + ": " + printed);
            }
            Thread.sleep(KarafShell.POLL_INTERVAL.toMillis());
        }
    }

    /** Runs commands that may end with an error. */
    void attempt(String commands) throws IOException {
        shell.run(commands);
    }

    /** What Karaf offers at the end of a line, asked within a session as its console asks at a tab. */
    String completed(String line) throws IOException, InterruptedException {
        return shell("""
                line = ((new org.apache.karaf.shell.support.parsing.DefaultParser) parse $.session "%s" %d); \
                found = (new java.util.ArrayList); \
                (new org.apache.karaf.shell.impl.console.CommandsCompleter ($.session factory) $.session) \
                complete $.session $line $found; \
                echo $found""".formatted(line, line.length()));
    }

    /** A wait for something that only the shell tells. */
    static ConditionFactory await(String what) {
        return Await.that(what).pollInterval(KarafShell.POLL_INTERVAL);
    }

    long pid() {
        return process.pid();
    }

    Path home() {
        return home;
    }

    /** Writes {@code etc/<pid>.cfg} as the feature would, but for these settings; Karaf looks for changes each second. */
    void configure(String pid, Map<String, String> changed) throws IOException {
        Map<String, String> settings = shipped(pid);
        settings.putAll(changed);
        write(pid, settings);
    }

    /** Writes {@code etc/<pid>.cfg} with these settings alone. */
    void write(String pid, Map<String, String> settings) throws IOException {
        StringBuilder lines = new StringBuilder();
        settings.forEach(
                (key, value) -> lines.append(key).append(" = ").append(value).append('\n'));
        Files.writeString(home.resolve("etc").resolve(pid + ".cfg"), lines);
    }

    /** What the feature writes where there is no such file, as the repository has it. */
    private static Map<String, String> shipped(String pid) throws IOException {
        String end = "-" + pid.substring(pid.lastIndexOf('.') + 1) + ".cfg";
        Properties read = new Properties();
        try (Stream<Path> files = Files.walk(Features.HOME.resolve("system/dev/quoin/features"))) {
            Path file = files.filter(found -> found.toString().endsWith(end))
                    .findFirst()
                    .orElseThrow();
            try (Reader in = Files.newBufferedReader(file)) {
                read.load(in);
            }
        }
        Map<String, String> settings = new TreeMap<>();
        read.stringPropertyNames().forEach(key -> settings.put(key, read.getProperty(key)));
        return settings;
    }

    String log() throws IOException {
        return Files.readString(home.resolve("data/log/karaf.log"));
    }

    @Override
    public void close() throws IOException {
        try {
            shell.close();
            process.destroy();
            if (!process.waitFor(Client.PATIENCE.toSeconds(), TimeUnit.SECONDS)) {
                throw new IOException("Karaf does not end");
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } finally {
            process.destroyForcibly();
        }
    }
}
