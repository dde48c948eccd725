package dev.quoin.itests.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** What differs between operating systems is decided in {@code dev.quoin.os} alone. */
final class PortabilityTest {
    private static final String THE_PLACE = "/dev/quoin/os/";

    /** The operator runs only in Linux containers, and examples cannot use our private packages. */
    private static final Pattern PRODUCT = Pattern.compile("bundles/.*|distribution/(?!tools/operator/|examples/).*");

    private static final Map<Path, String> SOURCES = new TreeMap<>();

    /** A use of the JDK that only {@link #THE_PLACE} and the excepted classes may have. */
    record Rule(String replacement, Pattern use, Set<String> exceptions) {
        static Rule of(String replacement, String use, String... exceptions) {
            return new Rule(replacement, Pattern.compile(use), Set.of(exceptions));
        }
    }

    /** {@code AdminSocketAddress}, {@code DirectoryLock} and {@code SocketPath} are in {@code api}, which embeds no library. */
    static List<Rule> rules() {
        return List.of(
                Rule.of("FileModes", "PosixFilePermission|supportedFileAttributeViews"),
                // The kits embed no library. The starter writes its files anew at each start.
                Rule.of(
                        "FileOperations.rename or link",
                        "ATOMIC_MOVE|\\.renameTo\\(|Files\\.createLink\\(",
                        "BundleFiles"),
                Rule.of(
                        "FileOperations.syncFile or syncDirectory",
                        "FileChannel\\.open\\([^,;{]*(,\\s*[\\w.]*READ)?\\)\\) \\{\\s*\\w+\\.force\\("),
                Rule.of("FileLocking", "[cC]hannel(\\(\\))?\\.(tryLock|lock)\\(", "DirectoryLock"),
                // HeldLocks acts only where FileLocking.isReleasedByAnyClose().
                Rule.of("FileIdentity", "\\.fileKey\\(\\)|\"unix:[a-z]+\"", "AdminSocketAddress", "HeldLocks"),
                // Only the shell scripts start Named.
                Rule.of("SystemFiles", "\"/(proc|sys|etc|tmp)[/\"]", "SocketPath", "Named"),
                Rule.of("SystemErrors", "\"(No space left|Broken pipe)"),
                // These two put the name into a path or a message, and decide nothing by it.
                Rule.of("a method of that package", "\"os\\.name\"", "NativeCryptography", "Usage"));
    }

    @BeforeAll
    static void readSources() throws IOException {
        for (Path path : SourceFile.paths("main", PRODUCT.asMatchPredicate())) {
            SOURCES.put(path, Files.readString(path));
        }
    }

    @ParameterizedTest
    @MethodSource("rules")
    void systemSpecificCallsAreInOnePlace(Rule rule) {
        List<Path> users = SOURCES.keySet().stream()
                .filter(path -> rule.use().matcher(SOURCES.get(path)).find())
                .toList();
        assertThat(users).as("the sources that the rule recognizes").isNotEmpty();
        assertThat(users.stream()
                        .filter(path -> !path.toString().contains(THE_PLACE))
                        .filter(path -> !rule.exceptions()
                                .contains(path.getFileName().toString().replace(".java", ""))))
                .as("the sources that must use dev.quoin.os: %s", rule.replacement())
                .isEmpty();
    }
}
