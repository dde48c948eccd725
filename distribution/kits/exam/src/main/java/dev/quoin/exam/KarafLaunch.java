package dev.quoin.exam;

import static org.ops4j.pax.exam.CoreOptions.systemProperty;
import static org.ops4j.pax.exam.CoreOptions.vmOption;
import static org.ops4j.pax.exam.CoreOptions.vmOptions;
import static org.ops4j.pax.exam.karaf.options.KarafDistributionOption.configureConsole;
import static org.ops4j.pax.exam.karaf.options.KarafDistributionOption.editConfigurationFileExtend;
import static org.ops4j.pax.exam.karaf.options.KarafDistributionOption.editConfigurationFilePut;
import static org.ops4j.pax.exam.karaf.options.KarafDistributionOption.features;
import static org.ops4j.pax.exam.karaf.options.KarafDistributionOption.karafDistributionConfiguration;
import static org.ops4j.pax.exam.karaf.options.KarafDistributionOption.keepRuntimeFolder;

import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.ops4j.pax.exam.ExamSystem;
import org.ops4j.pax.exam.Option;
import org.ops4j.pax.exam.TestContainer;
import org.ops4j.pax.exam.karaf.container.internal.KarafTestContainerFactory;

/** Karaf in a process of its own, with Quoin among its boot features. */
final class KarafLaunch implements Launch {
    private static final String MAVEN_FILE = "etc/org.ops4j.pax.url.mvn.cfg";
    private static final String MAVEN = "org.ops4j.pax.url.mvn.";
    private static final int EXIT_SECONDS_MAX = 30;
    private static final List<String> OPENED = List.of(
            "java.base/java.lang",
            "java.base/java.net",
            "java.base/java.security",
            "java.base/java.util",
            "java.base/sun.net.www.protocol.file",
            "java.base/sun.net.www.protocol.ftp",
            "java.base/sun.net.www.protocol.http",
            "java.base/sun.net.www.protocol.https",
            "java.base/sun.net.www.protocol.jar",
            "java.base/sun.nio.ch",
            "java.naming/javax.naming.spi",
            "java.rmi/sun.rmi.registry",
            "java.rmi/sun.rmi.transport.tcp",
            "jdk.naming.rmi/com.sun.jndi.url.rmi");

    private final QuoinOption quoin;
    private final Path directory;
    private final Path data;
    private final boolean ownKaraf;

    /** The ID of Karaf's process, once it has started in {@link #directory}. Windows shows no {@link #marker}. */
    private String pid = "";

    /** @param ownKaraf whether the test's options name a Karaf distribution */
    KarafLaunch(QuoinOption quoin, Path directory, Path data, boolean ownKaraf) {
        this.quoin = quoin;
        this.directory = directory;
        this.data = data;
        this.ownKaraf = ownKaraf;
    }

    @Override
    public List<Option> options() {
        if (quoin.isInstallOnly()) {
            throw new IllegalArgumentException("installOnly() needs Felix or Equinox: Karaf starts what it installs");
        }
        Distribution distribution = quoin.distribution();
        List<Option> options = new ArrayList<>(ownKaraf ? List.of() : standardKaraf());
        options.add(vmOption(marker()));
        options.add(
                systemProperty(QuoinOption.CLIENT_URL).value(quoin.clientUrl().toString()));
        options.add(editConfigurationFileExtend(
                MAVEN_FILE,
                MAVEN + "defaultRepositories",
                distribution.system().toUri() + "@id=quoin@snapshots,"
                        + Carried.directory("karaf").toUri() + "@id=quoin-exam"));
        for (String name : quoin.chosenFeatures()) {
            if (name.startsWith(Distribution.WITHOUT)) {
                throw new IllegalArgumentException("Karaf installs whole features, so " + name
                        + " cannot leave out a bundle there; test in Felix, or name the features without it");
            }
        }
        String[] names =
                quoin.chosenFeatures().stream().map(distribution::fullName).toArray(String[]::new);
        quoin.karafRepositories()
                .forEach(file -> options.add(features(file.toUri().toString(), names)));
        quoin.configurations(data)
                .forEach((pid, settings) -> settings.forEach(
                        (key, value) -> options.add(editConfigurationFilePut("etc/" + pid + ".cfg", key, value))));
        return options;
    }

    private List<Option> standardKaraf() {
        String version = Carried.karafVersion();
        // Pax Exam starts Karaf with the test's Java, and would wait for minutes.
        if (Runtime.version().feature() >= 25) {
            throw new IllegalStateException("Karaf " + version + " does not start on Java "
                    + Runtime.version().feature()
                    + ": run this test on Java 17 or 21, for example with Maven's -Djvm=JDK/bin/java");
        }
        Path repository = localRepository();
        Path archive =
                repository.resolve("org/apache/karaf/apache-karaf/%1$s/apache-karaf-%1$s.tar.gz".formatted(version));
        System.getProperties().putIfAbsent(MAVEN + "localRepository", repository.toString());
        return List.of(
                karafDistributionConfiguration()
                        .frameworkUrl(
                                Files.exists(archive)
                                        ? archive.toUri().toString()
                                        : "mvn:org.apache.karaf/apache-karaf/" + version + "/tar.gz")
                        .karafVersion(version)
                        .unpackDirectory(directory.resolve("karaf").toFile())
                        .useDeployFolder(false),
                // Deleted with the directory, once the process has ended.
                keepRuntimeFolder(),
                configureConsole().ignoreLocalConsole().ignoreRemoteShell(),
                editConfigurationFilePut(MAVEN_FILE, MAVEN + "localRepository", repository.toString()),
                vmOptions(jvmOptions(version)));
    }

    /** Pax Exam does not use {@code bin/karaf}, which passes these. Paths are relative to Karaf's home. */
    private static String[] jvmOptions(String version) {
        List<String> options = new ArrayList<>(List.of(
                "-XX:TieredStopAtLevel=1",
                "--add-reads=java.xml=java.logging",
                "--add-exports=java.base/org.apache.karaf.specs.locator=java.xml,ALL-UNNAMED",
                "--patch-module=java.base=lib/endorsed/org.apache.karaf.specs.locator-" + version + ".jar",
                "--patch-module=java.xml=lib/endorsed/org.apache.karaf.specs.java.xml-" + version + ".jar"));
        OPENED.forEach(name -> options.add("--add-opens=" + name + "=ALL-UNNAMED"));
        return options.toArray(String[]::new);
    }

    /** Surefire and Failsafe set {@code localRepository}. */
    private static Path localRepository() {
        String usual =
                Path.of(System.getProperty("user.home"), ".m2", "repository").toString();
        return Path.of(System.getProperty("localRepository", System.getProperty("maven.repo.local", usual)))
                .toAbsolutePath();
    }

    /** Identifies Karaf's process, which Pax Exam does not expose. */
    private String marker() {
        return "-Dquoin.exam.directory=" + directory;
    }

    @Override
    public TestContainer create(ExamSystem system) {
        return new KarafTestContainerFactory().create(system)[0];
    }

    @Override
    public void started(TestContainer container) throws IOException {
        for (File home :
                Objects.requireNonNullElse(directory.resolve("karaf").toFile().listFiles(), new File[0])) {
            Path file = home.toPath().resolve("karaf.pid");
            if (Files.exists(file)) {
                pid = Files.readString(file).strip();
            }
        }
        for (Path location : quoin.ownBundles()) {
            try (InputStream in = OwnBundle.open(location)) {
                container.install(location.toUri().toString(), in);
            }
        }
    }

    /** Pax Exam does not wait for the process, which holds the ports and the files. */
    @Override
    public void stopped() {
        ProcessHandle.current()
                .descendants()
                .filter(process -> pid.equals(Long.toString(process.pid()))
                        || process.info().commandLine().orElse("").contains(marker()))
                .forEach(process -> {
                    process.destroy();
                    process.onExit()
                            .completeOnTimeout(process, EXIT_SECONDS_MAX, TimeUnit.SECONDS)
                            .join()
                            .destroyForcibly();
                });
    }
}
