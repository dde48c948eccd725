package dev.quoin.itests.osgi;

import dev.quoin.itests.support.Await;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.EnumSet;
import java.util.Objects;
import org.apache.sshd.client.SshClient;
import org.apache.sshd.client.channel.ChannelExec;
import org.apache.sshd.client.channel.ClientChannelEvent;
import org.apache.sshd.client.config.hosts.HostConfigEntryResolver;
import org.apache.sshd.client.keyverifier.AcceptAllServerKeyVerifier;
import org.apache.sshd.client.session.ClientSession;
import org.apache.sshd.common.keyprovider.KeyIdentityProvider;

/** Sends commands to Karaf over SSH as {@code bin/client} does, but without a new JVM for each. */
final class KarafShell implements AutoCloseable {
    /** Also the password. */
    static final String USER = "karaf";

    /** The pause of a wait that asks the shell. A shorter one would keep Karaf from its work. */
    static final Duration POLL_INTERVAL = Duration.ofSeconds(1);

    record Result(boolean succeeded, String printed) {}

    private final int port;
    private final SshClient client = SshClient.setUpDefaultClient();

    KarafShell(int port) {
        this.port = port;
        // Nothing is read from the user's ~/.ssh.
        client.setHostConfigEntryResolver(HostConfigEntryResolver.EMPTY);
        client.setKeyIdentityProvider(KeyIdentityProvider.EMPTY_KEYS_PROVIDER);
        client.setServerKeyVerifier(AcceptAllServerKeyVerifier.INSTANCE);
        client.start();
    }

    /** Waits for the shell, and runs commands once. Karaf ends the SSH session after them. */
    Result run(String commands) throws IOException {
        ByteArrayOutputStream output = new ByteArrayOutputStream();
        try (ClientSession session = Await.that("Karaf's shell")
                        .pollInterval(POLL_INTERVAL)
                        .ignoreExceptionsInstanceOf(IOException.class)
                        .until(this::logIn, Objects::nonNull);
                ChannelExec channel = session.createExecChannel(commands + "\n")) {
            channel.setIn(InputStream.nullInputStream());
            channel.setOut(output);
            channel.setErr(output);
            channel.open().verify(Client.PATIENCE);
            if (channel.waitFor(EnumSet.of(ClientChannelEvent.CLOSED), Client.PATIENCE.multipliedBy(3))
                    .contains(ClientChannelEvent.TIMEOUT)) {
                throw new AssertionError(commands + " goes on and on: " + output.toString(StandardCharsets.UTF_8));
            }
            // There is no status if the commands have restarted the shell.
            return new Result(
                    Objects.requireNonNullElse(channel.getExitStatus(), 0) == 0,
                    output.toString(StandardCharsets.UTF_8));
        }
    }

    private ClientSession logIn() throws IOException {
        ClientSession opened =
                client.connect(USER, "127.0.0.1", port).verify(Client.PATIENCE).getSession();
        try {
            opened.addPasswordIdentity(USER);
            opened.auth().verify(Client.PATIENCE);
            return opened;
        } catch (IOException e) {
            opened.close(true);
            throw e;
        }
    }

    @Override
    public void close() {
        client.stop();
    }
}
