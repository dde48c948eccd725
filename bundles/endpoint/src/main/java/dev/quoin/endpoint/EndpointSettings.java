package dev.quoin.endpoint;

import dev.quoin.api.endpoint.MemberUrl;
import dev.quoin.endpoint.grpc.CallLimits;
import dev.quoin.endpoint.http.AccessRules;
import dev.quoin.endpoint.tls.TlsFiles;
import java.net.URISyntaxException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * The parsed {@link EndpointConfig}. The listeners are reopened only when these settings change.
 *
 * @param clientHttp the HTTP-only listeners; if there are any, those of {@code client} serve only gRPC
 * @param dialTls the client certificate for connections to other members; if absent, the peer listener's is used
 * @param peerCaKeyFile the empty path for none
 * @param encrypted whether the member has encryption keys
 * @param selfSignedYears the validity of a self-signed certificate
 * @param clientConnectionsMax 0 for as many as the heap and the limit on open files allow
 * @param extensive whether to measure how long each call takes
 */
record EndpointSettings(
        Path dataDir,
        List<MemberUrl> client,
        List<MemberUrl> clientHttp,
        List<MemberUrl> metrics,
        List<MemberUrl> peer,
        TlsFiles clientTls,
        boolean clientAutoTls,
        TlsFiles peerTls,
        boolean peerAutoTls,
        TlsFiles dialTls,
        Path peerCaKeyFile,
        Path memberDataDir,
        boolean encrypted,
        int selfSignedYears,
        AccessRules access,
        CallLimits limits,
        int clientConnectionsMax,
        boolean reusePort,
        boolean reuseAddress,
        boolean extensive) {

    /** What a gRPC message may exceed {@code --max-request-bytes} by, as in etcd. */
    private static final int OVERHEAD_BYTES = 512 * 1024;

    static EndpointSettings read(EndpointConfig config) throws EndpointException {
        List<String> suites = list(config.cipher$_$suites());
        int bytes = Math.toIntExact(
                Math.min(Math.max(config.max$_$request$_$bytes(), 0) + OVERHEAD_BYTES, Integer.MAX_VALUE / 2));
        return new EndpointSettings(
                Path.of(config.data$_$dir()),
                urls(config.listen$_$client$_$urls()),
                urls(config.listen$_$client$_$http$_$urls()),
                urls(config.listen$_$metrics$_$urls()),
                urls(config.listen$_$peer$_$urls()),
                new TlsFiles(
                        Path.of(config.cert$_$file()),
                        Path.of(config.key$_$file()),
                        Path.of(config.trusted$_$ca$_$file()),
                        config.client$_$cert$_$auth(),
                        Path.of(config.client$_$crl$_$file()),
                        list(config.client$_$cert$_$allowed$_$cn()),
                        list(config.client$_$cert$_$allowed$_$hostname()),
                        false,
                        suites,
                        config.tls$_$min$_$version(),
                        config.tls$_$max$_$version()),
                config.auto$_$tls(),
                new TlsFiles(
                        Path.of(config.peer$_$cert$_$file()),
                        Path.of(config.peer$_$key$_$file()),
                        Path.of(config.peer$_$trusted$_$ca$_$file()),
                        config.peer$_$client$_$cert$_$auth(),
                        Path.of(config.peer$_$crl$_$file()),
                        list(config.peer$_$cert$_$allowed$_$cn()),
                        list(config.peer$_$cert$_$allowed$_$hostname()),
                        config.peer$_$skip$_$client$_$san$_$verification(),
                        suites,
                        config.tls$_$min$_$version(),
                        config.tls$_$max$_$version()),
                config.peer$_$auto$_$tls(),
                TlsFiles.of(
                        Path.of(config.peer$_$client$_$cert$_$file()), Path.of(config.peer$_$client$_$key$_$file())),
                Path.of(config.peer$_$ca$_$key$_$file()),
                Path.of(
                        config.quoin_member$_$data$_$dir().isEmpty()
                                ? config.data$_$dir()
                                : config.quoin_member$_$data$_$dir()),
                config.quoin_encrypted(),
                config.self$_$signed$_$cert$_$validity(),
                AccessRules.clients(
                        list(config.cors()), list(config.host$_$whitelist()), list(config.advertise$_$client$_$urls())),
                new CallLimits(
                        bytes,
                        (int) Math.min(config.max$_$concurrent$_$streams(), Integer.MAX_VALUE),
                        config.grpc$_$keepalive$_$min$_$time(),
                        config.grpc$_$keepalive$_$interval(),
                        config.grpc$_$keepalive$_$timeout()),
                (int) Math.min(config.max$_$client$_$connections(), Integer.MAX_VALUE),
                config.socket$_$reuse$_$port(),
                config.socket$_$reuse$_$address(),
                config.metrics().equals("extensive"));
    }

    boolean hasPeerCa() {
        return !peerCaKeyFile.toString().isEmpty();
    }

    private static List<MemberUrl> urls(String[] values) throws EndpointException {
        List<MemberUrl> urls = new ArrayList<>();
        for (String value : list(values)) {
            try {
                urls.add(MemberUrl.parse(value));
            } catch (URISyntaxException e) {
                throw new EndpointException(String.valueOf(e.getMessage()), e);
            }
        }
        return List.copyOf(urls);
    }

    private static List<String> list(String[] values) {
        List<String> all = new ArrayList<>();
        for (String value : values) {
            for (String element : value.split(",", -1)) {
                if (!element.isBlank() && !all.contains(element.strip())) {
                    all.add(element.strip());
                }
            }
        }
        return List.copyOf(all);
    }
}
