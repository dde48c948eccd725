package dev.quoin.itests.operations;

import static org.assertj.core.api.Assertions.assertThat;

import com.example.provider.Activator;
import com.example.provider.Calls;
import dev.quoin.api.providers.CoreService;
import dev.quoin.itests.support.TestJar;
import java.io.IOException;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import javax.tools.ToolProvider;

/** Packs wrappers of the core services. Each is a component with a plain reference to its own service, and does what {@link Calls} does. */
final class Wrappers {
    private static final String PACKAGE = Calls.class.getPackageName();
    private static final String IMPORTS = Stream.of(
                    "auth", "backend", "env", "mvcc", "peer", "raft", "snapshot", "storage", "v2store", "wal")
            .collect(Collectors.joining(",dev.quoin.api.", "dev.quoin.api.", ""));
    private static final String COMPONENT = """
            <scr:component xmlns:scr="http://www.osgi.org/xmlns/scr/v1.4.0" name="%s" immediate="%b">
              <implementation class="%s.%s"/>
              <property name="service.ranking" type="Integer" value="%d"/>
              <service><provide interface="%s"/></service>
              <reference name="next" interface="%6$s" field="next"/>
            </scr:component>
            """;

    private final Path directory;

    Wrappers(Path directory) throws IOException {
        this(directory, method -> true);
    }

    /** The wrappers implement only these of their services' methods. */
    Wrappers(Path directory, Predicate<Method> implemented) throws IOException {
        this.directory = Files.createDirectories(directory.resolve("wrappers"));
        List<String> arguments =
                new ArrayList<>(List.of("-proc:none", "-nowarn", "-cp", System.getProperty("java.class.path")));
        for (CoreService service : CoreService.values()) {
            arguments.add(Files.writeString(this.directory.resolve(service + ".java"), source(service, implemented))
                    .toString());
        }
        assertThat(ToolProvider.getSystemJavaCompiler().run(null, null, null, arguments.toArray(String[]::new)))
                .isZero();
    }

    private static String source(CoreService service, Predicate<Method> implemented) throws IOException {
        try {
            return Stream.of(Class.forName(service.type()).getMethods())
                    .filter(method -> !Modifier.isStatic(method.getModifiers()))
                    .filter(implemented)
                    .map(Wrappers::source)
                    .collect(Collectors.joining(
                            "\n",
                            "package %s; @SuppressWarnings(\"unchecked\") public class %s extends Calls implements %s { %3$s next;\n"
                                    .formatted(PACKAGE, service, service.type()),
                            "}"));
        } catch (ClassNotFoundException e) {
            throw new IOException(e);
        }
    }

    private static String source(Method method) {
        List<String> types = Stream.of(method.getParameterTypes())
                .map(Class::getCanonicalName)
                .toList();
        String result = method.getReturnType().getCanonicalName();
        return "public %s %s(%s) { %s call(next, %s.class, \"%2$s\", new Class<?>[] {%s}, new Object[] {%s}); }"
                .formatted(
                        result,
                        method.getName(),
                        IntStream.range(0, types.size())
                                .mapToObj(i -> types.get(i) + " a" + i)
                                .collect(Collectors.joining(",")),
                        result.equals("void") ? "" : "return (" + result + ")",
                        method.getDeclaringClass().getName(),
                        types.stream().map(type -> type + ".class").collect(Collectors.joining(",")),
                        IntStream.range(0, types.size()).mapToObj(i -> "a" + i).collect(Collectors.joining(",")));
    }

    /** Packs a delayed component with the ranking 100. */
    Path jar(String name, CoreService service, String fault) throws IOException {
        return write(bundle(name, service, 100, false).text("fault", fault));
    }

    TestJar bundle(String name, CoreService service, int ranking, boolean immediate) throws IOException {
        return addClass(TestJar.bundle(name, "1.0.0"), service)
                .header("Import-Package", IMPORTS)
                .header("Service-Component", "wrapper.xml")
                .classes(Calls.class)
                .text("wrapper.xml", COMPONENT.formatted(name, immediate, PACKAGE, service, ranking, service.type()))
                .text("counter", counter(name).toString())
                .text("fault", "");
    }

    /** Packs a component that runs only with a configuration of its name. */
    TestJar configured(String name, CoreService service) throws IOException {
        String component = COMPONENT.formatted(name, false, PACKAGE, service, 100, service.type());
        return bundle(name, service, 100, false)
                .text("wrapper.xml", component.replace(" immediate=", " configuration-policy=\"require\" immediate="));
    }

    /** Packs wrappers without Declarative Services, which {@link Activator} registers. */
    TestJar activated(String name, int ranking, CoreService... services) throws IOException {
        TestJar jar = bundle(name, services[0], ranking, false)
                .header("Service-Component", "")
                .header("Import-Package", IMPORTS + ",org.osgi.framework")
                .header("Bundle-Activator", Activator.class.getName())
                .classes(Activator.class);
        List<String> wrappers = new ArrayList<>();
        for (CoreService service : services) {
            wrappers.add(service + " " + service.type() + " " + ranking);
            addClass(jar, service);
        }
        return jar.header("Wrapper", String.join(",", wrappers));
    }

    private TestJar addClass(TestJar jar, CoreService service) throws IOException {
        return jar.file(
                PACKAGE.replace('.', '/') + "/" + service + ".class",
                Files.readAllBytes(directory.resolve(service + ".class")));
    }

    Path write(TestJar jar) throws IOException {
        return jar.write(Files.createTempFile(directory, "wrapper", ".jar"));
    }

    /** Returns how often the service of a bundle was called since the last call of this method. */
    long takeCalls(String name) throws IOException {
        long calls = Files.exists(counter(name)) ? Files.size(counter(name)) : 0;
        Files.deleteIfExists(counter(name));
        return calls;
    }

    private Path counter(String name) {
        return directory.resolve(name + ".calls");
    }
}
