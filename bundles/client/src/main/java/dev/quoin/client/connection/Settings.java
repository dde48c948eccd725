package dev.quoin.client.connection;

import dev.quoin.client.transport.ChannelSettings;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** What a builder has collected. Each client has its own copy, which does not change. */
public final class Settings {
    public Supplier<ChannelSettings.Tls> tls;
    public boolean secureByDefault;
    public @Nullable String user;
    public String password = "";
    public Runnable onAuthDisabled = () -> {};
    public @Nullable String token;
    public @Nullable Supplier<String> tokenSupplier;
    public @Nullable Executor executor;
    public Map<String, String> proxyVariables = System.getenv();
    public Duration failoverTimeout = Duration.ofSeconds(5);
    public Duration requestTimeout = Duration.ofSeconds(30);
    public Duration keepAliveTime = Duration.ofSeconds(10);
    public Duration keepAliveTimeout = Duration.ofSeconds(10);
    public boolean keepAliveWithoutCalls;
    public Duration monitorTick = Duration.ofMillis(250);
    public int maxSendBytes = Integer.MAX_VALUE;
    public int maxReceiveBytes = Integer.MAX_VALUE;

    /** How often watches and caches compare their revision with the store's. */
    public Duration checkInterval = Duration.ofSeconds(5);

    /** The number of streams that take new watches. Load balancers commonly allow 100 streams on a connection. */
    public int watchStreams = 32;

    /** How many watches of a channel with interceptors have a further stream each, which is opened on the caller's thread. */
    public int callerStreams = 32;

    public int poolThreads = 4096;

    /** The bytes that may wait for one listener. */
    public long backlogBytes = 4 << 20;

    public Settings(Supplier<ChannelSettings.Tls> tls) {
        this.tls = tls;
    }

    public Settings copy() {
        Settings copy = new Settings(tls);
        copy.secureByDefault = secureByDefault;
        copy.user = user;
        copy.password = password;
        copy.onAuthDisabled = onAuthDisabled;
        copy.token = token;
        copy.tokenSupplier = tokenSupplier;
        copy.executor = executor;
        copy.proxyVariables = proxyVariables;
        copy.failoverTimeout = failoverTimeout;
        copy.requestTimeout = requestTimeout;
        copy.keepAliveTime = keepAliveTime;
        copy.keepAliveTimeout = keepAliveTimeout;
        copy.keepAliveWithoutCalls = keepAliveWithoutCalls;
        copy.monitorTick = monitorTick;
        copy.maxSendBytes = maxSendBytes;
        copy.maxReceiveBytes = maxReceiveBytes;
        copy.checkInterval = checkInterval;
        copy.watchStreams = watchStreams;
        copy.backlogBytes = backlogBytes;
        copy.callerStreams = callerStreams;
        copy.poolThreads = poolThreads;
        return copy;
    }
}
