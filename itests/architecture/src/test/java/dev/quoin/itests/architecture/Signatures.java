package dev.quoin.itests.architecture;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.lang.reflect.Method;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableSet;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.spi.ToolProvider;
import java.util.stream.Stream;

/** What other programs can link against, one line for each type, supertype and member, as {@code javap} prints them. */
final class Signatures {
    private static final String ANNOTATION = ": is a java.lang.annotation.Annotation";

    private Signatures() {}

    static String javap(Path classes, Predicate<String> packages, String... options) throws IOException {
        List<String> arguments = new ArrayList<>(List.of(options));
        try (Stream<Path> files = Files.walk(classes)) {
            files.filter(file -> file.toString().endsWith(".class"))
                    .filter(file -> packages.test(
                            classes.relativize(file.getParent()).toString().replace('/', '.')))
                    .forEach(file -> arguments.add(file.toString()));
        }
        StringWriter text = new StringWriter();
        PrintWriter out = new PrintWriter(text);
        if (ToolProvider.findFirst("javap").orElseThrow().run(out, out, arguments.toArray(String[]::new)) != 0) {
            throw new IOException(text.toString());
        }
        return text.toString();
    }

    /** Of the public types in a directory of classes whose packages are accepted. */
    static NavigableSet<String> of(Path classes, Predicate<String> packages) throws IOException {
        NavigableSet<String> lines = parse(javap(classes, packages, "-protected", "-constants"));
        try (URLClassLoader loader =
                new URLClassLoader(new URL[] {classes.toUri().toURL()})) {
            for (String line : List.copyOf(lines)) {
                if (line.endsWith(ANNOTATION)) {
                    markDefaults(lines, loader.loadClass(line.replace(ANNOTATION, "")));
                }
            }
        } catch (ClassNotFoundException e) {
            throw new IOException(e);
        }
        return lines;
    }

    /** {@code javap} calls every element of an annotation abstract, also one that users may leave out. */
    private static void markDefaults(NavigableSet<String> lines, Class<?> annotation) {
        for (Method element : annotation.getDeclaredMethods()) {
            String head = annotation.getName() + ": public ";
            String tail = " " + element.getGenericReturnType().getTypeName() + " " + element.getName() + "();";
            if (element.getDefaultValue() != null && lines.remove(head + "abstract" + tail)) {
                lines.add(head + "default" + tail);
            }
        }
    }

    private static NavigableSet<String> parse(String javap) {
        NavigableSet<String> lines = new TreeSet<>();
        String type = null;
        for (String line : javap.lines().toList()) {
            if (line.startsWith("public ")) {
                String header = line;
                while (header.contains("<")) {
                    header = header.replaceAll("<[^<>]*>", "");
                }
                String[] parts = header.replace(" {", "").split(" extends | implements |, ?", -1);
                type = parts[0].substring(parts[0].lastIndexOf(' ') + 1);
                lines.add(type + ": " + parts[0].substring(0, parts[0].lastIndexOf(' ')));
                for (int i = 1; i < parts.length; i++) {
                    lines.add(type + ": is a " + parts[i]);
                }
            } else if (!line.startsWith("  ")) {
                type = null;
            } else if (type != null) {
                lines.add(type + ": " + line.strip());
            }
        }
        return lines;
    }

    /** The released lines that are gone, and the new abstract methods that a released implementation lacks. */
    static List<String> breaks(NavigableSet<String> released, NavigableSet<String> now) {
        List<String> breaks = new ArrayList<>();
        released.stream()
                .filter(line -> Stream.of(
                                line, line.replace(" abstract ", " default "), line.replace("public final ", "public "))
                        .noneMatch(now::contains))
                .forEach(line -> breaks.add("gone: " + line));
        for (String line : now) {
            String type = line.substring(0, line.indexOf(':'));
            boolean known = !released.subSet(type + ":", type + ";").isEmpty();
            if (known && line.contains(" abstract ") && !released.contains(line)) {
                breaks.add("new and abstract: " + line);
            }
        }
        return breaks;
    }
}
