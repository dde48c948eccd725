package dev.quoin.compat.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.compat.Release;
import dev.quoin.compat.Server.Kind;
import dev.quoin.compat.State;
import dev.quoin.rpc.etcdserverpb.MemberAddRequest;
import dev.quoin.rpc.etcdserverpb.MemberListRequest;
import dev.quoin.rpc.etcdserverpb.MoveLeaderRequest;
import dev.quoin.rpc.etcdserverpb.StatusResponse;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/** A cluster whose members may be of any release of etcd, or Quoin at any level. One thread. */
final class ReleaseCluster implements Closeable {

    private final Path directory;
    private final List<ReleaseMember> members = new ArrayList<>();
    private int writes;

    ReleaseCluster(Path directory) {
        this.directory = directory;
    }

    /** Bootstraps the cluster. Each member listens before the next one starts. */
    List<ReleaseMember> bootstrap(Release release, List<Kind> kinds, String... flags) throws IOException {
        kinds.forEach(kind -> members.add(new ReleaseMember("m" + members.size(), directory)));
        for (int i = 0; i < kinds.size(); i++) {
            ReleaseMember member = members.get(i);
            member.configure(initialCluster(), "new", flags);
            member.start(kinds.get(i), release);
            await(member + " listens", member::listens);
        }
        awaitVersion(release);
        return List.copyOf(members);
    }

    /** Adds a voter and starts it. */
    ReleaseMember join(Kind kind, Release release, String... flags) throws IOException {
        ReleaseMember through = members.get(0);
        ReleaseMember member = new ReleaseMember("m" + members.size(), directory);
        await("the addition of " + member, () -> {
            boolean added = through.client()
                            .cluster()
                            .memberList(MemberListRequest.getDefaultInstance())
                            .getMembersCount()
                    > members.size();
            return added
                    || through.client()
                            .cluster()
                            .memberAdd(MemberAddRequest.newBuilder()
                                    .addPeerURLs(member.peerUrl())
                                    .build())
                            .hasMember();
        });
        members.add(member);
        member.configure(initialCluster(), "existing", flags);
        member.start(kind, release);
        verify();
        return member;
    }

    /** Stops a member and starts it on its directory, which is written back if etcd takes over from Quoin. */
    void restart(ReleaseMember member, Kind kind, Release release) throws IOException {
        member.stop();
        if (member.kind() == Kind.QUOIN && kind == Kind.ETCD) {
            member.writeBack(release);
        }
        member.start(kind, release);
        verify();
    }

    /** Writes through every member, and waits until all have the same history. */
    void verify() throws IOException {
        for (ReleaseMember member : members) {
            String key = "key" + writes++;
            await("a write through " + member, () -> member.put(key));
        }
        await("equal hashes", () -> {
            Set<String> hashes = new HashSet<>();
            members.forEach(member -> hashes.add(State.hash(member.client())));
            return hashes.size() == 1;
        });
        for (ReleaseMember member : members) {
            assertThat(Await.answer("a count", member::keys))
                    .as("keys of %s", member)
                    .isEqualTo(writes);
        }
    }

    void lead(ReleaseMember wanted) throws IOException {
        long id = Await.answer("a status", wanted::status).getHeader().getMemberId();
        await(wanted + " leads", () -> {
            for (ReleaseMember member : members) {
                StatusResponse status = member.status();
                if (status.getLeader() == status.getHeader().getMemberId() && status.getLeader() != id) {
                    member.client()
                            .maintenance()
                            .moveLeader(MoveLeaderRequest.newBuilder()
                                    .setTargetID(id)
                                    .build());
                }
            }
            return wanted.status().getLeader() == id;
        });
    }

    void awaitVersion(Release release) throws IOException {
        awaitPage("/version", "\"etcdcluster\":\"" + release + ".0\"");
    }

    /** Waits until a page on the client port of every member contains a text. */
    void awaitPage(String path, String text) throws IOException {
        for (ReleaseMember member : members) {
            await(text + " in " + path + " of " + member, () -> member.get(path).contains(text));
        }
    }

    /** Waits for a condition; fails at once if a member has exited. */
    void await(String what, Await.Condition condition) throws IOException {
        Await.until(Await.PATIENCE, () -> what + logs(), () -> {
            for (ReleaseMember member : members) {
                if (member.exited()) {
                    throw new IOException(member + " exited while waiting for " + what + member.log());
                }
                member.client().reconnect();
            }
            return condition.holds();
        });
    }

    private String logs() {
        return members.stream().map(ReleaseMember::log).collect(Collectors.joining());
    }

    private String initialCluster() {
        return members.stream().map(member -> member + "=" + member.peerUrl()).collect(Collectors.joining(","));
    }

    @Override
    public void close() {
        members.forEach(ReleaseMember::close);
    }
}
