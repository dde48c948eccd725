package dev.quoin.gocompat.flags;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quoin.gocompat.flags.FlagSet.Flag;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ParsedLineTest {
    private static final Flag FORMAT = new Flag(List.of("--format", "-w"), false);
    private static final Flag ALL = new Flag(List.of("--all", "-a"), true);
    private static final FlagSet FLAGS = new FlagSet(List.of(FORMAT, ALL));

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "-awjson k | {--all=[true], --format=[json]} [k]",
                "--format -- -a=0 - | {--format=[--], --all=[false]} [-]",
                "--all false -1 -- -a | {--all=[true]} [false, -1, -a]"
            })
    void posix(String line, String parsed) throws FlagValueException {
        ParsedLine result = ParsedLine.posix(FLAGS, words(line));
        assertThat(result.values() + " " + result.arguments()).isEqualTo(parsed);
    }

    @ParameterizedTest
    @CsvSource({"--al, unknown flag", "-ax, unknown shorthand", "k -w, needs an argument", "--all=yes, true or false"})
    void refuses(String line, String reason) {
        assertThatThrownBy(() -> ParsedLine.posix(FLAGS, words(line))).hasMessageContaining(reason);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "k -format -all | {--all=[true]} [k, -format]",
                "k v -format x | {--format=[x]} [k, v]",
                "k -- -all | {} [k, -all]",
                "k -- | {} [k, --]"
            })
    void goStyle(String line, String parsed) throws FlagValueException {
        ParsedLine result = ParsedLine.goStyle(FLAGS, new FlagSet(List.of(ALL)), 2, words(line));
        assertThat(result.values() + " " + result.arguments()).isEqualTo(parsed);
    }

    @ParameterizedTest
    @CsvSource({
        "--dir status snap restore f, snapshot restore, --dir status f",
        "snapshot --force restore f, snapshot restore, --force f",
        "-w restore snapshot st f, snapshot status, -w restore f"
    })
    void findsTheCommand(String line, String name, String rest) {
        CommandTree tree =
                new CommandTree(List.of(FORMAT), Map.of("snapshot restore", List.of(), "snapshot status", List.of()));
        assertThat(tree.find(words(line))).isEqualTo(new CommandTree.Found(name, words(rest), null));
    }

    private static List<String> words(String line) {
        return List.of(line.split(" ", -1));
    }
}
