package dev.quoin.endpoint;

import dev.quoin.api.endpoint.ClientTls;
import dev.quoin.api.endpoint.MemberUrl;
import dev.quoin.api.endpoint.PeerTls;
import dev.quoin.api.peertls.PeerTlsPolicy;
import dev.quoin.api.settings.SettingsCheck;
import dev.quoin.api.status.Problem;
import dev.quoin.api.status.StatusSource;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLSession;
import org.jspecify.annotations.Nullable;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.ConfigurationPolicy;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Modified;

/** TLS towards other members, by the same flags as the listeners. */
@Component(
        service = {PeerTls.class, PeerTlsPolicy.class, ClientTls.class, StatusSource.class, PeerTlsComponent.class},
        configurationPid = EndpointConfig.PID + SettingsCheck.EFFECTIVE,
        configurationPolicy = ConfigurationPolicy.REQUIRE)
public final class PeerTlsComponent implements PeerTlsPolicy, ClientTls, StatusSource {
    private final OutgoingTls tls = new OutgoingTls();

    @Activate
    void activate(EndpointConfig config) {
        tls.configure(config);
    }

    @Modified
    void modified(EndpointConfig config) {
        tls.configure(config);
    }

    @Deactivate
    void deactivate() {
        protection().close();
    }

    PeerProtection protection() {
        return tls.protection();
    }

    @Override
    public Mode mode() {
        return tls.mode();
    }

    @Override
    public void supervise(@Nullable SSLSession session, CompletableFuture<Void> end) {
        tls.supervise(session, end);
    }

    @Override
    public void advertise(List<MemberUrl> ownUrls) {
        tls.advertise(ownUrls);
    }

    @Override
    public void reportPlainMembers(List<MemberUrl> peerUrls) {
        tls.reportPlainMembers(peerUrls);
    }

    @Override
    public Map<String, Map<String, String>> sections() {
        return protection().sections();
    }

    @Override
    public List<Problem> problems() {
        return protection().problems();
    }

    @Override
    public SSLEngine engine(String host, int port) throws IOException {
        return tls.engine(host, port);
    }

    @Override
    public SSLContext context() throws IOException {
        return tls.context();
    }
}
