package dev.quoin.common.manifest;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import java.util.jar.Attributes;
import java.util.jar.JarFile;
import java.util.jar.Manifest;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** What a jar or an installed bundle says about itself. */
public final class BundleManifest {
    private final Function<String, @Nullable String> headers;

    /** @param headers returns the value of a header, or null */
    public BundleManifest(Function<String, @Nullable String> headers) {
        this.headers = headers;
    }

    /** Reads a jar's manifest. A jar without one has no headers. */
    public static BundleManifest read(Path jar) throws IOException {
        try (JarFile file = new JarFile(jar.toFile(), false)) {
            Manifest manifest = file.getManifest();
            Attributes attributes = manifest == null ? new Attributes() : manifest.getMainAttributes();
            return new BundleManifest(attributes::getValue);
        }
    }

    /** Returns whether the bundle of this symbolic name is part of the OSGi runtime, which cannot be changed while it runs. */
    public static boolean isOsgiRuntime(String name) {
        return name.startsWith("org.apache.felix.") || name.startsWith("org.osgi.");
    }

    /** Returns the value of a header, or null. */
    public @Nullable String header(String name) {
        return headers.apply(name);
    }

    /** Returns the symbolic name without its directives. It is empty if the jar is not a bundle. */
    public Optional<String> name() {
        return Optional.ofNullable(header("Bundle-SymbolicName")).map(name -> name.split(";", -1)[0].strip());
    }

    public String version() {
        return Objects.requireNonNullElse(header("Bundle-Version"), "0.0.0").strip();
    }

    public boolean isFragment() {
        return header("Fragment-Host") != null;
    }

    /** Returns whether the bundle requires whole bundles. Only a framework then knows which packages it sees. */
    public boolean requiresBundles() {
        return header("Require-Bundle") != null;
    }

    /** Returns the packages in {@code Import-Package}. */
    public List<String> imports() {
        return names("Import-Package");
    }

    /** Returns whether the bundle imports a package, either by its name or by a pattern of {@code DynamicImport-Package}. */
    public boolean mayImport(String packageName) {
        return imports().contains(packageName)
                || names("DynamicImport-Package").stream()
                        .anyMatch(pattern -> pattern.endsWith("*")
                                ? packageName.startsWith(pattern.substring(0, pattern.length() - 1))
                                : packageName.equals(pattern));
    }

    /** Returns the names in a header, without their attributes and directives. */
    public List<String> names(String header) {
        String value = header(header);
        if (value == null) {
            return List.of();
        }
        // Quoted values go first, because version ranges and lists of used packages contain commas.
        return Stream.of(value.replaceAll("=\\s*\"[^\"]*\"", "=").split("[,;]", -1))
                .filter(part -> !part.contains("="))
                .map(part -> part.replace("\"", "").strip())
                .toList();
    }
}
