package dev.quoin.spring;

import java.security.SecureRandom;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLContextSpi;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLServerSocketFactory;
import javax.net.ssl.SSLSessionContext;
import javax.net.ssl.SSLSocketFactory;
import javax.net.ssl.TrustManager;
import org.springframework.boot.ssl.SslBundles;

/** A TLS context whose new connections use the latest version of an SSL bundle. */
final class ReloadedContext extends SSLContextSpi {
    private volatile SSLContext current;

    private ReloadedContext(SSLContext first) {
        current = first;
    }

    static SSLContext of(SslBundles bundles, String name) {
        SSLContext first = bundles.getBundle(name).createSslContext();
        ReloadedContext reloaded = new ReloadedContext(first);
        bundles.addBundleUpdateHandler(name, bundle -> reloaded.current = bundle.createSslContext());
        return new SSLContext(reloaded, first.getProvider(), first.getProtocol()) {};
    }

    @Override
    protected void engineInit(KeyManager[] keys, TrustManager[] trust, SecureRandom random) {
        throw new UnsupportedOperationException("the SSL bundle initializes this context");
    }

    @Override
    protected SSLSocketFactory engineGetSocketFactory() {
        return current.getSocketFactory();
    }

    @Override
    protected SSLServerSocketFactory engineGetServerSocketFactory() {
        return current.getServerSocketFactory();
    }

    @Override
    protected SSLEngine engineCreateSSLEngine() {
        return current.createSSLEngine();
    }

    @Override
    protected SSLEngine engineCreateSSLEngine(String host, int port) {
        return current.createSSLEngine(host, port);
    }

    @Override
    protected SSLSessionContext engineGetServerSessionContext() {
        return current.getServerSessionContext();
    }

    @Override
    protected SSLSessionContext engineGetClientSessionContext() {
        return current.getClientSessionContext();
    }
}
