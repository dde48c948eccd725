package dev.quoin.compat.session;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.compat.Embedded;
import dev.quoin.itests.support.PlainBuild;
import dev.quoin.itests.support.Release;
import dev.quoin.itests.support.Server;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

@Tag("smoke")
class SessionTest {

    private static final Path TRANSCRIPTS = Path.of("target", "session");
    private static final Path DIFFERENCES = Path.of("..", "..", "distribution", "docs", "differences.md");
    private static final boolean RECORD = System.getProperty("record") != null;

    private static List<String> scripts() {
        String chosen = System.getProperty("scripts");
        return chosen == null ? Script.NAMES : List.of(chosen.split(","));
    }

    /** Scripts that run against a real server; with {@code -Drecord} its answers are recorded. */
    static List<Arguments> live() {
        List<Arguments> sessions = new ArrayList<>();
        if (PlainBuild.isRunning()) {
            return sessions;
        }
        for (Release release : RECORD ? Release.NEWER : Release.tested()) {
            for (String name : scripts()) {
                Script script = Script.read(name, release);
                boolean wanted = RECORD || release.equals(Release.INSTALLED) || new Recording(release, script).exists();
                if (wanted && !script.steps().isEmpty()) {
                    sessions.add(Arguments.of(name, release, true));
                }
            }
        }
        return sessions;
    }

    /** Scripts that run against a recording. One that equals that of the next release would show nothing new. */
    static List<Arguments> recorded() throws IOException {
        List<Arguments> sessions = new ArrayList<>();
        if (RECORD || !Release.tested().equals(List.of(Release.INSTALLED))) {
            return sessions;
        }
        for (String name : scripts()) {
            for (Release release : Release.NEWER) {
                Recording recording = new Recording(release, Script.read(name, release));
                Recording next = new Recording(new Release(release.minor() + 1), recording.script());
                if (PlainBuild.isRunning() && needsEtcdctl(recording.script())) {
                    continue;
                }
                if (recording.exists() && !(next.exists() && next.text().equals(recording.text()))) {
                    sessions.add(Arguments.of(name, release, false));
                }
            }
        }
        return sessions;
    }

    private static boolean needsEtcdctl(Script script) {
        return script.steps().stream().anyMatch(step -> step.verb().equals("etcdctl"));
    }

    @ParameterizedTest(name = "{0} at {1}, real server: {2}")
    @MethodSource({"live", "recorded"})
    void answersAsEtcdDoes(String name, Release release, boolean live, @TempDir Path directory) throws Exception {
        Script script = Script.read(name, release);
        Recording recording = new Recording(release, script);
        FutureTask<List<String>> other = new FutureTask<>(
                () -> live ? hold(script, Server.Kind.ETCD, release, directory.resolve("etcd")) : recording.answers());
        new Thread(other, "etcd").start();
        List<String> quoin = hold(script, Server.Kind.QUOIN, release, directory.resolve("quoin"));
        List<String> etcd = other.get();
        if (RECORD) {
            recording.write(etcd);
        }

        String documented = Files.readString(DIFFERENCES);
        List<String> complaints = new ArrayList<>();
        for (int i = 0; i < script.steps().size(); i++) {
            Step step = script.steps().get(i);
            boolean same = etcd.get(i).equals(quoin.get(i));
            if (step.difference().isEmpty() && !same) {
                complaints.add(step + "\n  etcd:  " + indented(etcd.get(i)) + "\n  Quoin: " + indented(quoin.get(i)));
            } else if (!step.difference().isEmpty() && same) {
                complaints.add(step + "\n  does not differ");
            } else if (!step.difference().isEmpty() && !documented.contains("\n## " + step.difference() + "\n")) {
                complaints.add(step + "\n  is not explained in differences.md");
            }
        }
        assertThat(String.join("\n", complaints)).as("%s at %s", name, release).isEmpty();
    }

    private static List<String> hold(Script script, Server.Kind kind, Release release, Path data) throws Exception {
        try (Server server =
                        Embedded.start(kind, release, data, script.options().toArray(String[]::new));
                Session session = new Session(server)) {
            List<String> answers = session.take(script.steps());
            write(script, kind.name().toLowerCase(Locale.ROOT) + "-" + release, answers);
            return answers;
        }
    }

    private static void write(Script script, String server, List<String> answers) throws IOException {
        Files.createDirectories(TRANSCRIPTS);
        StringBuilder out = new StringBuilder();
        for (int i = 0; i < answers.size(); i++) {
            out.append(script.steps().get(i))
                    .append("\n  ")
                    .append(indented(answers.get(i)))
                    .append('\n');
        }
        Files.writeString(TRANSCRIPTS.resolve(script.name() + "-" + server + ".txt"), out);
    }

    private static String indented(String text) {
        return text.replace("\n", "\n  ");
    }
}
