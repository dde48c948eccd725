package dev.quoin.itests.operations;

import dev.quoin.itests.support.TestJar;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.stream.Stream;

/** Bundles that are not Quoin's, packed from the test classes below {@code com.example}. */
final class ThirdParty {
    private static final String FACTORY = "dev.quoin.api.backend.BackendFactory";

    private ThirdParty() {}

    /** The engine "text"; it imports {@link #codec}'s package. */
    static Path engine(Path directory, String version) throws IOException {
        String component = """
                <scr:component xmlns:scr="http://www.osgi.org/xmlns/scr/v1.3.0" name="text">
                  <implementation class="com.example.engine.TextFactory"/>
                  <property name="backend" value="text"/>
                  <service><provide interface="dev.quoin.api.backend.BackendFactory"/></service>
                </scr:component>
                """;
        return pack(
                directory,
                "com.example.engine",
                version,
                Map.of(
                        "Import-Package", "dev.quoin.api.backend,com.example.codec;version=\"[1,2)\"",
                        "Provide-Capability", "osgi.service;objectClass:List<String>=\"" + FACTORY + "\"",
                        "Service-Component", "OSGI-INF/text.xml"),
                Map.of("OSGI-INF/text.xml", component));
    }

    static Path codec(Path directory, String version) throws IOException {
        return pack(
                directory,
                "com.example.codec",
                version,
                Map.of("Export-Package", "com.example.codec;version=" + version),
                Map.of());
    }

    /** A bundle with the classes of the package of its name, if there is one. */
    static Path pack(
            Path directory, String name, String version, Map<String, String> headers, Map<String, String> texts)
            throws IOException {
        TestJar jar = TestJar.bundle(name, version);
        headers.forEach(jar::header);
        String folder = name.replace('.', '/');
        Path classes = Path.of("target/test-classes", folder);
        try (Stream<Path> files = Files.isDirectory(classes) ? Files.list(classes) : Stream.empty()) {
            for (Path file : files.toList()) {
                jar.file(folder + "/" + file.getFileName(), Files.readAllBytes(file));
            }
        }
        return jar.texts(texts).write(Files.createTempFile(directory, "a bundle ", ".jar"));
    }
}
