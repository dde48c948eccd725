package dev.quoin.client.transport.bridge;

import java.util.Map;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** The settings of gRPC's {@code ManagedChannelBuilder} that take only types of the JDK. */
public interface BridgeBuilder {
    BridgeChannel build();

    void directExecutor();

    void executor(Executor executor);

    void offloadExecutor(Executor executor);

    void userAgent(String agent);

    void overrideAuthority(String authority);

    void usePlaintext();

    void useTransportSecurity();

    void defaultLoadBalancingPolicy(String policy);

    void idleTimeout(long time, TimeUnit unit);

    void maxInboundMessageSize(int bytes);

    void maxInboundMetadataSize(int bytes);

    void keepAliveTime(long time, TimeUnit unit);

    void keepAliveTimeout(long time, TimeUnit unit);

    void keepAliveWithoutCalls(boolean enable);

    void maxRetryAttempts(int count);

    void maxHedgedAttempts(int count);

    void retryBufferSize(long bytes);

    void perRpcBufferLimit(long bytes);

    void disableRetry();

    void enableRetry();

    void maxTraceEvents(int count);

    void defaultServiceConfig(@Nullable Map<String, ?> config);

    void disableServiceConfigLookUp();
}
