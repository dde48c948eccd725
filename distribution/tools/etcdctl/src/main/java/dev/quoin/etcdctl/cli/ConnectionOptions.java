package dev.quoin.etcdctl.cli;

import dev.quoin.client.Client;
import dev.quoin.client.ClientBuilder;
import dev.quoin.client.ClientTls;
import dev.quoin.common.token.TokenFile;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * The options and {@code ETCDCTL_*} variables with which every tool connects to a cluster. The methods throw {@link Exit} for
 * an invalid value. Their {@code prefix} selects the TLS and user options: it is empty, or {@code dest-} for a mirror.
 */
public final class ConnectionOptions {
    public static final String TOKEN_FILE = "auth-jwt-token-file";

    public static final List<Option> ALL = List.of(
            Option.value("endpoints", "127.0.0.1:2379", "Client URLs or addresses, separated by commas."),
            Option.value("dial-timeout", "2s", "Timeout for connecting and authenticating."),
            Option.value(
                    "command-timeout", "5s", "Timeout for commands that do not run continuously, such as get and put."),
            Option.value(
                    "keepalive-time",
                    "2s",
                    "Idle time before a keepalive ping is sent; values below 10s are raised to 10s."),
            Option.value("keepalive-timeout", "6s", "Time to wait for the server to answer a keepalive ping."),
            Option.value(
                    "max-request-bytes", "0", "Maximum size of a request, in bytes; 0 leaves the limit to the server."),
            Option.value("max-recv-bytes", "0", "Maximum size of a response, in bytes; 0 means no limit."),
            Option.flagOn("insecure-transport", "Use plain text unless a TLS option or an https URL is given."),
            Option.flagOn("insecure-discovery", "Accept SRV records of plain-text endpoints."),
            Option.flag("insecure-skip-tls-verify", "Do not verify the server's certificate."),
            Option.value("cert", "", "Client certificate file."),
            Option.value("key", "", "Private key file for the client certificate."),
            Option.value("cacert", "", "File of the certificate authorities to trust."),
            Option.value(
                    "user", "", "User to log in as: NAME or NAME:PASSWORD. Prompts for the password if none is given."),
            Option.value("password", "", "Password of --user."),
            Option.value("auth-jwt-token", "", "A JWT to send instead of logging in."),
            Option.value(TOKEN_FILE, "", "File with a JWT to send instead of logging in; read again when it expires."),
            Option.value("discovery-srv,d", "", "Domain whose SRV records name the endpoints."),
            Option.value(
                    "discovery-srv-name", "", "Suffix added to the SRV service name that --discovery-srv looks up."));

    /** A user and its password, or else a token. What was not given is empty. */
    public record Credentials(String user, String password, String token) {
        /** Leaves out the secrets. */
        @Override
        public String toString() {
            return user;
        }
    }

    private final Arguments arguments;
    private final Terminal terminal;
    private @Nullable String shadowed;

    /** The values of variables, and a password that was asked for, are added to {@code arguments}. */
    public ConnectionOptions(Arguments arguments, Terminal terminal) {
        this.arguments = arguments;
        this.terminal = terminal;
    }

    /** Lets {@code ETCDCTL_NAME} stand for {@code --name}, unless that option was given. */
    public void takeVariable(String option) {
        String variable = "ETCDCTL_" + option.toUpperCase(Locale.ROOT).replace('-', '_');
        if (terminal.variable(variable).isEmpty()) {
            return;
        }
        if (arguments.has(option)) {
            shadowed = variable;
            return;
        }
        String fallback = arguments.text(option);
        arguments.set(option, terminal.variable(variable));
        boolean isSwitch = fallback.matches("true|false");
        try {
            if (isSwitch) {
                arguments.on(option);
            } else if (fallback.matches("\\d+s")) {
                arguments.duration(option);
            }
        } catch (Exit invalid) {
            // etcdctl goes on too.
            terminal.warn("Warning: " + variable + ": " + invalid.reason());
            arguments.set(option, isSwitch ? "false" : fallback);
        }
    }

    /** A variable that was ignored because its option was given too, or null. */
    public @Nullable String shadowedVariable() {
        return shadowed;
    }

    /** The endpoints that were given, or those that DNS names now. */
    public List<String> endpoints() {
        return arguments.text("discovery-srv").isEmpty()
                ? arguments.list("endpoints").stream()
                        .map(Endpoints::withoutUser)
                        .toList()
                : Endpoints.discover(
                        arguments.text("discovery-srv"),
                        arguments.text("discovery-srv-name"),
                        arguments.on("insecure-discovery"),
                        terminal);
    }

    /** The settings of a client for these endpoints. */
    public ClientBuilder client(List<String> urls, String prefix) {
        ClientBuilder builder = Client.builder()
                .endpoints(urls)
                .proxyVariables(terminal.variables())
                .failoverTimeout(Collections.max(
                        List.of(arguments.duration("dial-timeout"), arguments.duration("command-timeout"))))
                .keepAlive(arguments.duration("keepalive-time"), arguments.duration("keepalive-timeout"), false)
                .maxMessageBytes(limit("max-request-bytes"), limit("max-recv-bytes"));
        ClientTls tls = tls(prefix);
        if (tls != null) {
            builder.tls(tls);
        }
        Credentials credentials = credentials(prefix);
        if (!credentials.user().isEmpty() || !credentials.password().isEmpty()) {
            builder.credentials(credentials.user(), credentials.password());
        } else if (prefix.isEmpty() && !arguments.text(TOKEN_FILE).isEmpty()) {
            builder.tokenFile(Path.of(arguments.text(TOKEN_FILE)));
        } else if (!credentials.token().isEmpty()) {
            builder.token(credentials.token());
        }
        return builder;
    }

    private int limit(String option) {
        long bytes = arguments.number(option);
        return bytes <= 0 ? Integer.MAX_VALUE : (int) Math.min(bytes, Integer.MAX_VALUE);
    }

    /** Null if no option asks for TLS. */
    public @Nullable ClientTls tls(String prefix) {
        boolean skipVerify = prefix.isEmpty() && arguments.on("insecure-skip-tls-verify");
        boolean wanted = skipVerify || !arguments.on(prefix + "insecure-transport");
        for (String file : List.of("cacert", "cert", "key")) {
            if (arguments.has(prefix + file) && arguments.text(prefix + file).isEmpty()) {
                throw Exit.badArguments("empty string is passed to --" + prefix + file + " option");
            }
            wanted |= arguments.has(prefix + file);
        }
        if (!wanted) {
            return null;
        }
        ClientTls tls = Endpoints.tls(
                arguments.path(prefix + "cacert"),
                arguments.path(prefix + "cert"),
                arguments.path(prefix + "key"),
                skipVerify,
                Exit.BAD_ARGUMENTS);
        // SRV records are not authenticated, so the certificate must name the domain that was asked for.
        boolean byDomain = prefix.isEmpty() && arguments.has("discovery-srv") && !arguments.on("insecure-discovery");
        return byDomain ? tls.withServerName(arguments.text("discovery-srv")) : tls;
    }

    /** Whether {@link #credentials} would ask for a password. */
    public boolean wouldPrompt() {
        String user = arguments.text("user");
        return !user.isEmpty()
                && !user.contains(":")
                && arguments.text("password").isEmpty();
    }

    /** Returns the token that was given, or the one that the token file holds now. */
    private String token() {
        String given = arguments.text("auth-jwt-token");
        if (arguments.text(TOKEN_FILE).isEmpty()) {
            return given;
        }
        if (!given.isEmpty()) {
            throw Exit.badArguments("give either --auth-jwt-token or --" + TOKEN_FILE + ", not both");
        }
        try {
            return TokenFile.read(Path.of(arguments.text(TOKEN_FILE)));
        } catch (IOException e) {
            throw Exit.badArguments("--" + TOKEN_FILE + ": " + e.getMessage());
        }
    }

    /** Asks once for the password of a user that has none. */
    public Credentials credentials(String prefix) {
        String user = arguments.text(prefix + "user");
        if (user.isEmpty()) {
            return new Credentials("", "", prefix.isEmpty() ? token() : "");
        }
        if (!arguments.text(prefix + "password").isEmpty()) {
            return new Credentials(user, arguments.text(prefix + "password"), "");
        }
        if (!user.contains(":")) {
            user += ":" + terminal.password(prefix.isEmpty() ? "Password: " : "Destination Password: ");
            arguments.set(prefix + "user", user);
        }
        String[] parts = user.split(":", 2);
        return new Credentials(parts[0], parts[1], "");
    }
}
