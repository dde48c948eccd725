package dev.quoin.itests.architecture;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** The components of public records. A record pattern names all of them, so a new one breaks sources, which bnd's baseline does not see. */
final class RecordComponents {
    private static final Pattern RECORD = Pattern.compile(
            "(?m)^public final class ([\\w.$]+)[^{]* extends java.lang.Record[^{]*\\{\\n((?:  .*\\n)*)");
    private static final Pattern FIELD = Pattern.compile("(?m)^  private final ([^(\\n]*);");

    private RecordComponents() {}

    /** Returns a line such as {@code a.Point(int x, int y)} for each record in the accepted packages. */
    static List<String> of(Path classes, Predicate<String> packages) throws IOException {
        return RECORD.matcher(Signatures.javap(classes, packages, "-private"))
                .results()
                .map(record -> record.group(1)
                        + FIELD.matcher(record.group(2))
                                .results()
                                .map(field -> field.group(1))
                                .collect(Collectors.joining(", ", "(", ")")))
                .sorted()
                .toList();
    }
}
