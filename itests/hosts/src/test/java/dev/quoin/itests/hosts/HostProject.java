package dev.quoin.itests.hosts;

import dev.quoin.itests.support.Program;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;

/** A copy of a Maven or Gradle project outside the reactor. It resolves Quoin from the local Maven repository. */
final class HostProject {
    /** Options for Maven's JVM. A short build is over before the second compiler or a concurrent collector helps. */
    static final String SHORT_BUILD = "-XX:TieredStopAtLevel=1 -XX:+UseSerialGC";

    private final Path directory;

    HostProject(Path directory) {
        this.directory = directory;
    }

    /** Copies {@code projects/NAME} into a temporary directory. */
    static HostProject copy(String name, Path temporary) throws IOException {
        return copy(Path.of("projects", name), temporary);
    }

    /** Copies any project, such as an example of the distribution, into a temporary directory. */
    static HostProject copy(Path source, Path temporary) throws IOException {
        HostProject project = new HostProject(temporary.resolve(source.getFileName()));
        project.add(source, "");
        return project;
    }

    /** The version of Quoin under test. */
    static String quoinVersion() {
        return property("quoin.version");
    }

    /** The local Maven repository, in which the build has installed Quoin. */
    static Path repository() {
        return Path.of(property("maven.repo.local"));
    }

    private static String property(String name) {
        return Objects.requireNonNull(System.getProperty(name), "set the system property " + name);
    }

    /** Copies the files under {@code source}, except build output, to a directory of this project. */
    void add(Path source, String destination) throws IOException {
        try (Stream<Path> files = Files.walk(source)) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                Path relative = source.relativize(file);
                if (!relative.startsWith("target")) {
                    Path copy = path(destination).resolve(relative);
                    Files.createDirectories(copy.getParent());
                    Files.copy(file, copy);
                }
            }
        }
    }

    /** A file or directory of the copy. */
    Path path(String relative) {
        return directory.resolve(relative);
    }

    /**
     * Runs Maven with the property {@code quoin.version} set, and returns its output.
     *
     * @throws IOException with Maven's output if the build fails
     */
    String maven(String... arguments) throws IOException {
        ProcessBuilder maven = command(
                List.of("mvn", "-B", "-ntp", "-Dmaven.repo.local=" + repository(), "-Dquoin.version=" + quoinVersion()),
                arguments);
        maven.environment().merge("MAVEN_OPTS", SHORT_BUILD, (inherited, added) -> inherited + " " + added);
        return Program.output(maven);
    }

    /** Runs Gradle with the properties {@code quoinRepository} and {@code quoinVersion} set, and returns its output. */
    String gradle(String... tasks) throws IOException {
        return Program.output(command(
                List.of(
                        "gradle",
                        "--no-daemon",
                        "--console=plain",
                        "-Dorg.gradle.jvmargs=" + SHORT_BUILD,
                        "-PquoinRepository=" + repository().toUri(),
                        "-PquoinVersion=" + quoinVersion()),
                tasks));
    }

    /** Returns a command for {@link Program} that runs this JVM's {@code java} in the project's directory. */
    ProcessBuilder java(String... arguments) {
        Path java = Path.of(System.getProperty("java.home"), "bin", "java");
        return command(List.of(java.toString(), "-XX:TieredStopAtLevel=1"), arguments);
    }

    private ProcessBuilder command(List<String> program, String... arguments) {
        List<String> words = new ArrayList<>(program);
        words.addAll(List.of(arguments));
        return new ProcessBuilder(words).directory(directory.toFile());
    }
}
