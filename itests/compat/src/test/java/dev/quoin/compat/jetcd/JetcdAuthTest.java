package dev.quoin.compat.jetcd;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quoin.itests.support.Server;
import io.etcd.jetcd.Auth;
import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.Client;
import io.etcd.jetcd.Watch;
import io.etcd.jetcd.auth.Permission;
import io.etcd.jetcd.options.WatchOption;
import io.etcd.jetcd.watch.WatchResponse;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** jetcd manages users, and reads, writes, watches and locks as one. */
@Tag("smoke")
class JetcdAuthTest {
    @Test
    void worksWithCredentials(@TempDir Path directory) throws Exception {
        try (Server server = Server.startEmbedded(Server.Kind.QUOIN, directory.resolve("data"), "--bcrypt-cost=4");
                Client nobody = Client.builder().endpoints(server.endpoint()).build()) {
            Auth auth = nobody.getAuthClient();
            get(auth.userAdd(bytes("root"), bytes("r")));
            get(auth.userGrantRole(bytes("root"), bytes("root")));
            get(auth.userAdd(bytes("alice"), bytes("a")));
            get(auth.roleAdd(bytes("app")));
            get(auth.roleGrantPermission(bytes("app"), bytes("/app/"), bytes("/app0"), Permission.Type.READWRITE));
            get(auth.userGrantRole(bytes("alice"), bytes("app")));
            get(auth.authEnable());
            assertThatThrownBy(() -> get(nobody.getKVClient().get(bytes("/app/k"))))
                    .hasMessageContaining("user name is empty");
            try (Client alice = client(server, "alice", "a");
                    Client root = client(server, "root", "r")) {
                use(alice);
                // The same password again: alice's token ends, and her client logs in again by itself.
                get(root.getAuthClient().userChangePassword(bytes("alice"), bytes("a")));
                assertThat(get(alice.getKVClient().get(bytes("/app/k"))).getCount())
                        .isEqualTo(1);
                assertThat(get(root.getAuthClient().userList()).getUsers()).containsExactly("alice", "root");
            }
        }
    }

    private static void use(Client alice) throws Exception {
        get(alice.getKVClient().put(bytes("/app/k"), bytes("v")));
        assertThatThrownBy(() -> get(alice.getKVClient().put(bytes("other"), bytes("v"))))
                .hasMessageContaining("permission denied");
        CompletableFuture<WatchResponse> seen = new CompletableFuture<>();
        Watch.Watcher watcher = alice.getWatchClient()
                .watch(bytes("/app/k"), WatchOption.builder().withRevision(1).build(), seen::complete);
        assertThat(get(seen).getEvents()).hasSize(1);
        watcher.close();
        long lease = get(alice.getLeaseClient().grant(600)).getID();
        ByteSequence held =
                get(alice.getLockClient().lock(bytes("/app/lock"), lease)).getKey();
        get(alice.getLockClient().unlock(held));
        assertThatThrownBy(() -> get(alice.getLockClient().lock(bytes("other"), lease)))
                .hasMessageContaining("permission denied");
    }

    private static Client client(Server server, String user, String password) {
        return Client.builder()
                .endpoints(server.endpoint())
                .user(bytes(user))
                .password(bytes(password))
                .build();
    }

    private static <T> T get(CompletableFuture<T> future) throws Exception {
        return future.get(60, TimeUnit.SECONDS);
    }

    private static ByteSequence bytes(String text) {
        return ByteSequence.from(text, UTF_8);
    }
}
