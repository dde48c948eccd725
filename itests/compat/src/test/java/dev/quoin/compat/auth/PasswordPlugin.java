package dev.quoin.compat.auth;

import dev.quoin.api.authenticator.Authentication;
import dev.quoin.api.authenticator.Authenticator;
import dev.quoin.itests.support.TestJar;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Optional;

/** A bundle of one class. It accepts any name with the password {@code for SECONDS}. */
public final class PasswordPlugin implements Authenticator {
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
        return TestJar.bundle("com.example.passwords", "1.0.0")
                .header("Import-Package", "dev.quoin.api.authenticator")
                .header("Service-Component", "component.xml")
                .text("component.xml", COMPONENT.formatted(PasswordPlugin.class.getName()))
                .classes(PasswordPlugin.class)
                .write(jar);
    }
}
