package dev.quoin.endpoint;

import dev.quoin.api.endpoint.ServerTls;
import dev.quoin.api.settings.SettingsCheck;
import java.io.IOException;
import java.net.Socket;
import java.util.Optional;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLSession;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.ConfigurationPolicy;
import org.osgi.service.component.annotations.Modified;

/** Provides TLS for the ports of other bundles, by the same flags as the client listeners. */
@Component(
        configurationPid = EndpointConfig.PID + SettingsCheck.EFFECTIVE,
        configurationPolicy = ConfigurationPolicy.REQUIRE)
public final class ServerTlsComponent implements ServerTls {
    private final IncomingTls tls = new IncomingTls();

    @Activate
    @Modified
    void configure(EndpointConfig config) {
        tls.configure(config);
    }

    @Override
    public Accepted accept(Socket socket) throws IOException {
        return tls.accept(socket);
    }

    @Override
    public Optional<SSLEngine> engine() throws IOException {
        return tls.engine();
    }

    @Override
    public String verify(SSLSession session) throws IOException {
        return tls.verify(session);
    }
}
