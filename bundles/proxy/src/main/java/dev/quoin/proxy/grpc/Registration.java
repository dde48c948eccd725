package dev.quoin.proxy.grpc;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import dev.quoin.client.Client;
import dev.quoin.client.Keys;
import dev.quoin.os.SystemFiles;
import dev.quoin.rpc.etcdserverpb.Member;
import dev.quoin.rpc.etcdserverpb.MemberListResponse;
import dev.quoin.rpc.mvccpb.KeyValue;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The proxy's entry under {@code --resolver-prefix}, in the format of etcd's gRPC resolver, and the member list made of it. */
final class Registration implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Registration.class);
    private static final long TTL_SECONDS_MAX = Duration.ofDays(365).toSeconds();

    record Options(String address, String prefix, long ttlSeconds) {}

    private final Client backend;
    private final Options options;
    private final String hostname = hostname();
    private volatile Runnable unregister = () -> {};

    Registration(Client backend, Options options) {
        this.backend = backend;
        this.options = options;
    }

    private static String hostname() {
        try (InputStream name = Files.newInputStream(SystemFiles.proc("sys/kernel/hostname"))) {
            return new String(name.readNBytes(256), UTF_8).strip();
        } catch (IOException notLinux) {
            try {
                return InetAddress.getLocalHost().getHostName();
            } catch (UnknownHostException e) {
                return "";
            }
        }
    }

    void start() {
        if (!options.prefix().isEmpty()) {
            register();
        }
    }

    private void register() {
        JsonObject metadata = new JsonObject();
        metadata.addProperty("name", hostname);
        JsonObject entry = new JsonObject();
        entry.addProperty("Op", 0);
        entry.addProperty("Addr", options.address());
        entry.addProperty("Metadata", metadata.toString());
        var registration = backend.registration(options.prefix() + "/" + options.address(), entry.toString())
                .ttl(Duration.ofSeconds(Math.min(options.ttlSeconds(), TTL_SECONDS_MAX)))
                .onFailure(status -> LOG.atWarn()
                        .addKeyValue("error", status.getCode() + ": " + status.getDescription())
                        .log("failed to register the proxy; retrying"))
                .start();
        unregister = registration::close;
        var unused = registration
                .registered()
                .thenRun(() -> LOG.atInfo()
                        .addKeyValue("addr", options.address())
                        .addKeyValue("lease-ttl", options.ttlSeconds())
                        .log("registered session with lease"));
    }

    /** The registered proxies, or this one alone if none is known. */
    CompletableFuture<MemberListResponse> members() {
        MemberListResponse alone = MemberListResponse.newBuilder()
                .addMembers(member(hostname, options.address()))
                .build();
        if (options.prefix().isEmpty()) {
            return CompletableFuture.completedFuture(alone);
        }
        return backend.range(Keys.rangeOfPrefix(Keys.of(options.prefix() + "/"))
                        .setSerializable(true)
                        .build())
                .thenApply(entries -> {
                    MemberListResponse.Builder list = MemberListResponse.newBuilder();
                    entries.getKvsList().forEach(entry -> parse(entry).ifPresent(list::addMembers));
                    return list.getMembersCount() == 0 ? alone : list.build();
                })
                .exceptionally(failure -> alone);
    }

    private static Optional<Member> parse(KeyValue stored) {
        try {
            JsonObject entry =
                    JsonParser.parseString(stored.getValue().toStringUtf8()).getAsJsonObject();
            JsonObject metadata =
                    JsonParser.parseString(entry.get("Metadata").getAsString()).getAsJsonObject();
            return Optional.of(
                    member(metadata.get("name").getAsString(), entry.get("Addr").getAsString()));
        } catch (RuntimeException notAProxy) {
            return Optional.empty();
        }
    }

    private static Member member(String name, String address) {
        return Member.newBuilder().setName(name).addClientURLs(address).build();
    }

    @Override
    public void close() {
        unregister.run();
    }
}
