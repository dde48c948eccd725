package dev.quoin.v2store;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class NodePathTest {
    @Test
    void sortKeysAreInTheOrderOfTheNamesBytes() {
        List<String> characters = IntStream.of(
                        'a', 0xff, 0x100, 0xd7ff, 0xe000, 0xf7ff, 0xf800, 0xffff, 0x10000, 0x103ff, 0x10ffff)
                .mapToObj(Character::toString)
                .toList();
        List<String> names = characters.stream()
                .flatMap(first ->
                        Stream.concat(Stream.of(first), characters.stream().map(first::concat)))
                .toList();
        for (String a : names) {
            for (String b : names) {
                assertThat(Integer.signum(NodePath.sortKey(a).compareTo(NodePath.sortKey(b))))
                        .as("%s and %s", a, b)
                        .isEqualTo(Integer.signum(Arrays.compareUnsigned(a.getBytes(UTF_8), b.getBytes(UTF_8))));
            }
        }
    }

    /** An unpaired surrogate stands for a byte that is not UTF-8, so it is part of a name too. */
    @Test
    void noTwoNamesShareASortKey() {
        assertThat(IntStream.rangeClosed(0, Character.MAX_VALUE)
                        .mapToObj(c -> NodePath.sortKey(String.valueOf((char) c)))
                        .distinct()
                        .count())
                .isEqualTo(Character.MAX_VALUE + 1);
    }
}
