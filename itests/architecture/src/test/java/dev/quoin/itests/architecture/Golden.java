package dev.quoin.itests.architecture;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.assertj.core.util.diff.Chunk;
import org.assertj.core.util.diff.Delta;
import org.assertj.core.util.diff.DiffUtils;

/** Something of the build as it was reviewed last, line by line: a change of it is a changed file. */
record Golden(Path file) {
    private static final String ADVICE =
            "Intended? `mvn -f itests/architecture/pom.xml verify -Drewrite` rewrites the file, for review.\n";

    /** Compares what was built now, or takes it for reviewed where that is wanted. */
    void check(List<String> now) throws IOException {
        if (BuiltBundle.rewrite()) {
            Files.createDirectories(file.toAbsolutePath().getParent());
            Files.write(file, now);
        }
        List<String> reviewed = Files.exists(file) ? Files.readAllLines(file) : List.of();
        if (!reviewed.equals(now)) {
            throw new AssertionError(complaint(reviewed, now));
        }
    }

    String complaint(List<String> reviewed, List<String> now) {
        return "itests/architecture/" + file + " is no longer what was built:\n"
                + String.join("\n", difference(reviewed, now)) + "\n" + ADVICE;
    }

    /** Lines that went and came, each below its heading: the same package may be imported and exported. */
    private static List<String> difference(List<String> reviewed, List<String> now) {
        List<String> difference = new ArrayList<>();
        String shown = "";
        for (Delta<String> delta : DiffUtils.diff(reviewed, now).getDeltas()) {
            Chunk<String> gone = delta.getOriginal();
            Chunk<String> come = delta.getRevised();
            String first = (gone.size() > 0 ? gone : come).getLines().get(0);
            String heading = first.startsWith(" ") ? headingAbove(come.getPosition(), now) : "";
            if (!heading.isEmpty() && !heading.equals(shown)) {
                difference.add(" " + heading);
                shown = heading;
            }
            gone.getLines().forEach(line -> difference.add("-" + line));
            come.getLines().forEach(line -> difference.add("+" + line));
        }
        return difference;
    }

    /** The nearest line above that is not indented; empty if there is none. */
    private static String headingAbove(int position, List<String> lines) {
        for (int at = position - 1; at >= 0; at--) {
            if (!lines.get(at).startsWith(" ")) {
                return lines.get(at);
            }
        }
        return "";
    }
}
