package dev.quoin.api.endpoint;

/**
 * The values of the service property {@code quoin.role}, which distinguishes services that share a general-purpose
 * interface. The launcher and the test kits run outside the OSGi framework, so their services use JDK interfaces. Each
 * constant's description gives the interface, the provider and the purpose of the service. Quoin's own bundles use a
 * few further values among themselves.
 */
public final class ServiceRoles {
    /** The name of the service property. */
    public static final String PROPERTY = "quoin.role";

    /**
     * {@code Consumer<String>}, from the launcher and {@code operations}: receives a member's or proxy's fatal error.
     */
    public static final String FATAL = "fatal";

    /**
     * Marks a {@code Consumer<String>}, from the launcher and {@code operations}, that receives the reason when a
     * member has stopped because it was removed from its cluster.
     */
    public static final String RETIRED = "retired";

    /**
     * {@code Consumer<String>}, from {@code endpoint}: receives the reason as soon as a member knows that it was removed from its
     * cluster. The member then stops or joins again.
     */
    public static final String REMOVED = "removed";

    /** {@code Predicate<String>}, from a running operation: returns true if it handles the failure of the member. */
    public static final String FATAL_IN_OPERATION = "fatal-in-operation";

    /** Like {@link #FATAL_IN_OPERATION}, but registered at all times, so it does not mean that the member is being restarted. */
    public static final String FATAL_OUTSIDE_OPERATION = "fatal-outside-operation";

    /**
     * {@code BooleanSupplier}, from the launcher and {@code operations}: whether all bundles are started. A starting member
     * waits for it.
     */
    public static final String BUNDLES_STARTED = "bundles-started";

    /** Marks the launcher's {@code Runnable} that is run when the process begins to serve clients. */
    public static final String SERVING = "serving";

    /** {@code Function} and {@code Supplier}, from the launcher: refreshes a bundle, and returns the last refresh. */
    public static final String EXCHANGE = "exchange";

    /** {@code BiFunction}, from {@code operations}: tells the launcher whether a refresh succeeded. */
    public static final String UPDATE_CHECK = "update-check";

    /** {@code ConcurrentMap}, from the launcher: keeps the listening sockets while {@code endpoint} is refreshed. */
    public static final String LISTENING_SOCKETS = "listening-sockets";

    /** {@code Runnable}, from a test: while it is registered, connections to and from other members are closed. */
    public static final String ISOLATED = "isolated";

    /**
     * Marks {@link PortsOpen} when it is registered as a {@code BooleanSupplier}. A starting member waits until all
     * services with this role return true.
     */
    public static final String PORTS_OPEN = "ports-open";

    /** Marks {@link ProxyReady} when it is registered as a {@code Runnable}. */
    public static final String PROXY_READY = "proxy-ready";

    /** {@code io.grpc.Channel}, and {@code dev.quoin.client.Client}: calls this process's member while it serves. */
    public static final String MEMBER = "member";

    /** {@code dev.quoin.client.Client}, from a configuration: calls the members of any cluster. */
    public static final String REMOTE = "remote";

    /** {@code io.grpc.Channel}, from {@code v3}: always registered, and answers as the client port does. */
    public static final String API = "api";

    /** {@code io.grpc.Channel}, from a proxy: the JSON gateway calls it in place of {@link #API}. */
    public static final String PROXY = "proxy";

    /** {@code io.grpc.ServerStreamTracer.Factory}, from {@code endpoint}: counts calls. */
    public static final String METERING = "metering";

    /** {@code io.grpc.ServerStreamTracer.Factory}, from {@code tracing}: traces calls. */
    public static final String TRACING = "tracing";

    private ServiceRoles() {}
}
