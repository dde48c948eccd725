package dev.quoin.spring;

import java.io.File;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;
import org.springframework.boot.convert.DurationUnit;
import org.springframework.util.unit.DataSize;

/**
 * The properties {@code quoin.*}.
 *
 * @param members Members of the application's own cluster, each as name=peerURL. A copy whose name is not listed is only a client. It must not be empty.
 * @param endpoints Client URLs of a remote cluster, for a copy without a member. The default is those of quoin.members, or else http://localhost:2379.
 * @param username User with which the client logs in.
 * @param password Password of the user.
 * @param tokenFile File with a bearer token, in place of a user. It is read again when the token expires.
 * @param namespace Prefix that the client puts before all of its keys.
 * @param requestTimeout Deadline of each request. The default is 30 seconds, and zero means none.
 * @param failoverTimeout How long a request looks for a member that can serve it.
 */
@ConfigurationProperties(prefix = "quoin", ignoreUnknownFields = false)
record QuoinProperties(
        @DefaultValue List<String> members,
        @DefaultValue List<String> endpoints,
        @Nullable String username,
        @Nullable String password,
        @Nullable File tokenFile,
        @Nullable String namespace,
        @DurationUnit(ChronoUnit.SECONDS) @Nullable Duration requestTimeout,
        @DurationUnit(ChronoUnit.SECONDS) @Nullable Duration failoverTimeout,
        @DefaultValue Ssl ssl,
        @DefaultValue Locks lock,
        @DefaultValue Readiness readiness,
        @Nullable Member member) {

    /**
     * The TLS settings of a client or of a port.
     *
     * @param bundle Name of the SSL bundle with the certificate to present and the authorities to trust.
     */
    record Ssl(@Nullable String bundle) {
        boolean hasBundle() {
            return bundle != null && !bundle.isEmpty();
        }
    }

    /**
     * The settings of the application's readiness state.
     *
     * @param enabled Whether an application with an embedded member or with quoin.members is ready only while Quoin is.
     */
    record Readiness(@DefaultValue("true") boolean enabled) {}

    /**
     * The settings of the lock registry.
     *
     * @param prefix Prefix of the locks' names.
     * @param ttl Time after which the lock of a dead process is released.
     */
    record Locks(
            @DefaultValue("locks/") String prefix,

            @DurationUnit(ChronoUnit.SECONDS) @DefaultValue("10s")
            Duration ttl) {}

    /**
     * The settings of the embedded member.
     *
     * @param enabled Whether to run the embedded member that the other properties describe.
     * @param name Name of the member, which must be unique in its cluster. With quoin.members, the default is the host name.
     * @param dataDirectory Directory of the member's data. It is required.
     * @param clientUrls URLs on which the member listens for clients, and which it advertises.
     * @param peerUrls URLs on which the member listens for other members, and which it advertises.
     * @param peerCaKeyFile Path of the file from quoin peer-ca create. Members that have it use TLS, and trust only each other.
     * @param initialCluster Members of a new cluster, each as name=peerURL.
     * @param join Client URLs of the running cluster that a member without data joins.
     * @param replace Whether a joining member first removes the member of its name, if that one is down, and whether a member that has left joins again.
     * @param joinUsername User with the root role, for joining and leaving. The default is the client's user.
     * @param joinPassword Password of that user.
     * @param heap The member's share of the heap. The default is a quarter.
     * @param features Features to install, in place of the feature quoin.
     * @param flags Further flags of etcd, by their names without the leading dashes.
     * @param startTimeout How long the application's start waits for the member to be ready. It then continues, and its readiness state follows the member.
     */
    record Member(
            @DefaultValue("true") boolean enabled,
            @Nullable String name,
            @Nullable String dataDirectory,
            @DefaultValue List<String> clientUrls,
            @DefaultValue List<String> peerUrls,
            @Nullable String peerCaKeyFile,
            @DefaultValue List<String> initialCluster,
            @DefaultValue List<String> join,
            boolean replace,
            @Nullable String joinUsername,
            @Nullable String joinPassword,
            @Nullable DataSize heap,
            @DefaultValue List<String> features,
            @DefaultValue Map<String, String> flags,

            @DurationUnit(ChronoUnit.SECONDS) @DefaultValue("60s")
            Duration startTimeout,

            @DefaultValue Ssl ssl,
            @DefaultValue Ssl peerSsl) {

        /** Whether the client port has a certificate. */
        boolean hasCertificate() {
            return ssl.hasBundle()
                    || flags.entrySet().stream()
                            .anyMatch(flag -> (flag.getKey() + "=" + flag.getValue())
                                    .matches("cert[-.]file=.+|auto[-.]tls=true"));
        }
    }

    /** Leaves out the values, which include passwords. */
    @Override
    public String toString() {
        return "QuoinProperties";
    }
}
