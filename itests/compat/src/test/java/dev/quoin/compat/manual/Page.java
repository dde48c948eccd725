package dev.quoin.compat.manual;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;

/** The indented command blocks of a page of the manual. A test has to account for each of them. */
final class Page {
    private static final Pattern BLOCK = Pattern.compile("(?m)(?<=\n\n)(^ {4}.*\n)+");

    private final List<String> unused;

    Page(String name) throws IOException {
        String text = Files.readString(Path.of("../../distribution/docs", name));
        unused = new ArrayList<>(BLOCK.matcher(text)
                .results()
                .map(block -> block.group().replaceAll("(?m)^ {4}", "").strip())
                .toList());
    }

    /** The first block that begins so and has not been taken yet. */
    String take(String beginning) {
        String block = unused.stream()
                .filter(text -> text.startsWith(beginning))
                .findFirst()
                .orElseThrow(() -> new AssertionError("no block begins with " + beginning + " in " + unused));
        unused.remove(block);
        return block;
    }

    List<String> unused() {
        return unused;
    }
}
