package dev.quoin.itests.hosts;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.common.base.Preconditions;
import dev.quoin.client.Client;
import dev.quoin.client.ClientBuilder;
import dev.quoin.rpc.mvccpb.KeyValue;
import java.io.IOException;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.MethodType;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** A library on which the client does not run is named before there is a client. */
final class OldLibrariesTest {
    @Test
    void protobuf3IsNamedWithItsFileAndTheOldestSupportedVersion() throws IOException {
        assertThat(refusal(Path.of("target/unsupported/protobuf-java.jar")))
                .hasMessageContaining(
                        "com.google.protobuf:protobuf-java " + version(oldest("protobuf-java")) + " or later")
                .hasMessageContaining("unsupported/protobuf-java.jar");
    }

    @Test
    void anOldGrpcIsNamed() throws IOException {
        assertThat(refusal(oldest("protobuf-java"), Path.of("target/unsupported/grpc-api.jar")))
                .hasMessageContaining("io.grpc:grpc-api " + version(oldest("grpc-api")) + " or later")
                .hasMessageContaining("unsupported/grpc-api.jar")
                .hasCauseInstanceOf(NoSuchMethodError.class);
    }

    @Test
    void aMissingPartOfGrpcIsNamed() throws IOException {
        assertThat(refusal(oldest("protobuf-java"), oldest("grpc-api")))
                .hasMessageContaining("io.grpc:grpc-protobuf " + version(oldest("grpc-api")) + " or later")
                .hasMessageContaining("the application has none");
    }

    private static Throwable refusal(Path... libraries) throws IOException {
        List<URL> classPath = new ArrayList<>();
        for (Path library : libraries) {
            classPath.add(library.toUri().toURL());
        }
        Stream.of(Client.class, KeyValue.class, Preconditions.class)
                .forEach(type ->
                        classPath.add(type.getProtectionDomain().getCodeSource().getLocation()));
        try (URLClassLoader loader =
                new URLClassLoader(classPath.toArray(URL[]::new), ClassLoader.getPlatformClassLoader())) {
            return assertThatThrownBy(() -> MethodHandles.publicLookup()
                            .findStatic(
                                    loader.loadClass(Client.class.getName()),
                                    "builder",
                                    MethodType.methodType(loader.loadClass(ClientBuilder.class.getName())))
                            .invoke())
                    .isInstanceOf(IllegalStateException.class)
                    .actual();
        }
    }

    private static Path oldest(String name) throws IOException {
        try (Stream<Path> jars = Files.list(Path.of("target/oldest"))) {
            return jars.filter(jar -> jar.getFileName().toString().startsWith(name))
                    .findAny()
                    .orElseThrow();
        }
    }

    private static String version(Path jar) {
        return jar.getFileName().toString().replaceAll(".*-|\\.jar", "");
    }
}
