package dev.quoin.compat.auth;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.quoin.api.authenticator.Authentication;
import dev.quoin.api.authenticator.Authenticator;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Optional;
import java.util.jar.JarEntry;
import java.util.jar.JarOutputStream;
import java.util.jar.Manifest;

/** A bundle of one class. It accepts any name with the password {@code for SECONDS}. */
public final class PasswordPlugin implements Authenticator {
    private static final String MANIFEST = """
            Manifest-Version: 1.0
            Bundle-ManifestVersion: 2
            Bundle-SymbolicName: com.example.passwords
            Bundle-Version: 1.0.0
            Import-Package: dev.quoin.api.authenticator
            Service-Component: component.xml
            """;
    private static final String COMPONENT = """
            <component xmlns="http://www.osgi.org/xmlns/scr/v1.3.0" name="passwords">
              <implementation xmlns="" class="%s"/>
              <service xmlns=""><provide interface="dev.quoin.api.authenticator.Authenticator"/></service>
            </component>
            """;

    @Override
    public Optional<Authentication> checkPassword(String name, String password) {
        return password.startsWith("for ")
                ? Optional.of(
                        new Authentication(name, Instant.now().plusSeconds(Long.parseLong(password.substring(4)))))
                : Optional.empty();
    }

    static Path write(Path jar) throws IOException {
        String name = PasswordPlugin.class.getName();
        Manifest manifest = new Manifest(new ByteArrayInputStream(MANIFEST.getBytes(UTF_8)));
        try (JarOutputStream out = new JarOutputStream(Files.newOutputStream(jar), manifest);
                InputStream code = PasswordPlugin.class.getResourceAsStream("PasswordPlugin.class")) {
            out.putNextEntry(new JarEntry("component.xml"));
            out.write(COMPONENT.formatted(name).getBytes(UTF_8));
            out.putNextEntry(new JarEntry(name.replace('.', '/') + ".class"));
            code.transferTo(out);
        }
        return jar;
    }
}
