package dev.quoin.deploy.remote;

import com.google.protobuf.ByteString;
import dev.quoin.api.server.Caller;
import dev.quoin.api.server.EtcdError;
import dev.quoin.api.server.MemberException;
import dev.quoin.api.server.V2Requests;
import dev.quoin.deploy.format.Artifact;
import dev.quoin.deploy.format.DeployException;
import dev.quoin.deploy.format.Deployment;
import dev.quoin.deploy.format.Json;
import dev.quoin.deploy.format.Peer;
import dev.quoin.deploy.format.SignedDeployment;
import dev.quoin.deploy.local.JarStore;
import dev.quoin.deploy.local.Services;
import dev.quoin.deploy.plan.Rollout;
import dev.quoin.deploy.rollout.ClusterAccess;
import dev.quoin.rpc.etcdserverpb.Compare;
import dev.quoin.rpc.etcdserverpb.Member;
import dev.quoin.rpc.etcdserverpb.PutRequest;
import dev.quoin.rpc.etcdserverpb.RangeRequest;
import dev.quoin.rpc.etcdserverpb.RangeResponse;
import dev.quoin.rpc.etcdserverpb.RequestOp;
import dev.quoin.rpc.etcdserverpb.ResponseHeader;
import dev.quoin.rpc.etcdserverpb.TxnRequest;
import dev.quoin.rpc.etcdserverpb.TxnResponse;
import dev.quoin.rpc.mvccpb.KeyValue;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/**
 * Reaches the keys through this member, and the other members through their peer ports. Thread-safe.
 *
 * @param clusterName the value of {@code --deploy-cluster-name}, or the empty string for the cluster's ID
 */
public record MemberCluster(Services services, PeerClient peers, JarStore jars, String clusterName)
        implements ClusterAccess {
    /** The member has time limits of its own; this one ends a wait for a member that was stopped. */
    private static final Duration LIMIT = Duration.ofMinutes(2);

    @Override
    public View view() throws IOException {
        ResponseHeader header = services.servingMember().header();
        V2Requests membership = peers.membership();
        var self = membership.members().stream()
                .filter(member -> member.getID() == header.getMemberId())
                .findFirst()
                .orElseThrow(() -> new IOException("this member is not in its cluster"));
        KeyValue rollout = read(Rollout.KEY);
        KeyValue document = read(Deployment.KEY);
        return new View(
                clusterName.isEmpty() ? Long.toHexString(header.getClusterId()) : clusterName,
                PeerClient.id(self),
                PeerClient.name(self),
                self.getIsLearner(),
                Long.toHexString(membership.leader()),
                document.getValue().toStringUtf8(),
                document.getModRevision(),
                rollout.getValue().isEmpty()
                        ? Rollout.NONE
                        : Rollout.parse(rollout.getValue().toStringUtf8()),
                rollout.getModRevision());
    }

    /** A member that serves has caught up since its start, and every write compares revisions, so a local read is enough. */
    private KeyValue read(String key) throws IOException {
        CompletableFuture<RangeResponse> answer = new CompletableFuture<>();
        RangeRequest request = RangeRequest.newBuilder()
                .setKey(ByteString.copyFromUtf8(key))
                .setSerializable(true)
                .build();
        services.servingMember().keyValues().range(Caller.LOCAL, request, new FutureReply<>(answer));
        return services.await(answer, LIMIT).getKvsList().stream().findFirst().orElse(KeyValue.getDefaultInstance());
    }

    /** Writes a key unless it has changed since a revision, and returns whether it did. */
    boolean write(String key, long revision, Record value) throws IOException {
        ByteString name = ByteString.copyFromUtf8(key);
        TxnRequest request = TxnRequest.newBuilder()
                .addCompare(Compare.newBuilder()
                        .setKey(name)
                        .setTarget(Compare.CompareTarget.MOD)
                        .setModRevision(revision))
                .addSuccess(RequestOp.newBuilder()
                        .setRequestPut(PutRequest.newBuilder()
                                .setKey(name)
                                .setValue(ByteString.copyFromUtf8(Json.write(value)))))
                .build();
        CompletableFuture<TxnResponse> answer = new CompletableFuture<>();
        services.servingMember().keyValues().txn(Caller.LOCAL, request, new FutureReply<>(answer));
        return services.await(answer, LIMIT).getSucceeded();
    }

    /** etcd's protocol gives this error the code of "too many requests", and identifies it only by its fixed description. */
    static boolean isOutOfSpace(IOException failure) {
        return failure.getCause() instanceof MemberException refusal
                && refusal.code() == EtcdError.NO_SPACE.code()
                && refusal.text().startsWith(EtcdError.NO_SPACE.text());
    }

    @Override
    public boolean replace(View view, Rollout rollout) throws IOException {
        return writeIfAble(view, Rollout.KEY, view.rolloutRevision(), rollout);
    }

    @Override
    public void restore(View view, SignedDeployment signed) throws IOException {
        writeIfAble(view, Deployment.KEY, view.documentRevision(), signed);
    }

    private boolean writeIfAble(View view, String key, long revision, Record value) throws IOException {
        try {
            return view.learner() || write(key, revision, value);
        } catch (IOException e) {
            if (!isOutOfSpace(e)) {
                throw e;
            }
            return true;
        }
    }

    @Override
    public List<Peer> others(List<String> expected) throws IOException {
        return peers.progress(expected);
    }

    @Override
    public String documentOf(Peer peer) throws IOException {
        SignedDeployment signed = peers.collect(List.of(peer.id()), "document", "", SignedDeployment.class)
                .get(peer.id());
        if (signed == null) {
            throw new IOException(peer.name() + " does not deliver its deployment");
        }
        return Json.write(signed);
    }

    @Override
    public void fetch(List<Artifact> wanted, Consumer<String> progress) throws DeployException, IOException {
        List<Artifact> missing =
                wanted.stream().filter(jar -> !jars.has(jar.sha256())).toList();
        if (missing.isEmpty()) {
            return;
        }
        List<String> sources =
                others(List.of()).stream().filter(Peer::follows).map(Peer::id).toList();
        fetchFrom(
                peers.otherMembers().stream()
                        .filter(member -> sources.contains(PeerClient.id(member)))
                        .toList(),
                missing,
                progress);
    }

    /** Fetches the jars that this member lacks from these members. It need not serve. */
    public void fetchFrom(List<Member> sources, List<Artifact> wanted, Consumer<String> progress)
            throws DeployException, IOException {
        List<String> lacking = new ArrayList<>();
        for (Artifact jar : wanted) {
            if (!jars.has(jar.sha256()) && !download(jar, sources, progress)) {
                lacking.add(jar.label());
            }
        }
        if (!lacking.isEmpty()) {
            throw new DeployException("no member that answers has the jar of " + String.join(", ", lacking)
                    + "; 'quoin deploy apply' supplies it");
        }
    }

    /** If one member stops delivering, the next one continues at the same offset. */
    private boolean download(Artifact jar, List<Member> sources, Consumer<String> progress)
            throws DeployException, IOException {
        long offset = 0;
        for (Member member : sources) {
            while (offset < jar.size()) {
                byte[] part = peers.part(member, jar, offset);
                if (part.length == 0) {
                    break;
                }
                jars.write(jar, offset, ByteBuffer.wrap(part));
                offset += part.length;
                progress.accept("fetching " + jar.label() + ", " + 10 * (10 * offset / jar.size()) + " %");
            }
        }
        if (offset == jar.size()) {
            jars.commit(jar);
        }
        return offset == jar.size();
    }
}
