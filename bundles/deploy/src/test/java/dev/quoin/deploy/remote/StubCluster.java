package dev.quoin.deploy.remote;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import dev.quoin.api.deploy.ManagedBundles;
import dev.quoin.api.endpoint.HttpHandler;
import dev.quoin.api.endpoint.HttpRequest;
import dev.quoin.api.endpoint.HttpResponder.HttpBody;
import dev.quoin.api.operations.Operations;
import dev.quoin.api.peer.PeerRequest;
import dev.quoin.api.peer.PeerRequests;
import dev.quoin.api.peer.PeerResponse;
import dev.quoin.api.peer.PeerTransports;
import dev.quoin.api.server.AuthRequests;
import dev.quoin.api.server.Caller;
import dev.quoin.api.server.EtcdError;
import dev.quoin.api.server.KeyValueRequests;
import dev.quoin.api.server.Member;
import dev.quoin.api.server.MemberException;
import dev.quoin.api.server.Reply;
import dev.quoin.api.server.V2Requests;
import dev.quoin.deploy.format.Content;
import dev.quoin.deploy.format.DeployException;
import dev.quoin.deploy.format.Outcome;
import dev.quoin.deploy.format.Progress;
import dev.quoin.deploy.format.SignedDeployment;
import dev.quoin.deploy.local.Configurations;
import dev.quoin.deploy.local.FrameworkBundles;
import dev.quoin.deploy.local.Inspector;
import dev.quoin.deploy.local.JarStore;
import dev.quoin.deploy.local.Services;
import dev.quoin.deploy.local.StateFile;
import dev.quoin.deploy.rollout.Documents;
import dev.quoin.deploy.rollout.LocalState;
import dev.quoin.deploy.rollout.StateStore;
import dev.quoin.deploy.rollout.Trust;
import dev.quoin.itests.support.fake.FakeResponder;
import dev.quoin.rpc.etcdserverpb.PutRequest;
import dev.quoin.rpc.etcdserverpb.RangeRequest;
import dev.quoin.rpc.etcdserverpb.RangeResponse;
import dev.quoin.rpc.etcdserverpb.ResponseHeader;
import dev.quoin.rpc.etcdserverpb.TxnRequest;
import dev.quoin.rpc.etcdserverpb.TxnResponse;
import dev.quoin.rpc.mvccpb.KeyValue;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.osgi.framework.Bundle;
import org.osgi.framework.BundleContext;
import org.osgi.service.cm.ConfigurationAdmin;

/** Members with the real gRPC service, peer pages and files, on stubs of the store, the network and a hosting framework. */
final class StubCluster {
    static final String ROOT_TOKEN = "root's token";

    final List<Node> nodes = new ArrayList<>();
    final Map<String, KeyValue> keys = new HashMap<>();
    /** Runs between a member's read of a key and its write. */
    Runnable beforeWrite = () -> {};

    boolean outOfSpace;
    long revision;

    Node add(Path directory, Trust trust) throws DeployException {
        Node node = new Node(nodes.size() + 1, directory, trust);
        nodes.add(node);
        return node;
    }

    void put(String key, String value) {
        keys.put(
                key,
                KeyValue.newBuilder()
                        .setValue(ByteString.copyFromUtf8(value))
                        .setModRevision(++revision)
                        .build());
    }

    KeyValue get(String key) {
        return keys.getOrDefault(key, KeyValue.getDefaultInstance());
    }

    private Object range(RangeRequest request) {
        return RangeResponse.newBuilder()
                .addKvs(get(request.getKey().toStringUtf8()))
                .build();
    }

    private Object txn(TxnRequest request) {
        if (outOfSpace) {
            return EtcdError.NO_SPACE;
        }
        beforeWrite.run();
        boolean holds = request.getCompareList().stream()
                .allMatch(compare -> get(compare.getKey().toStringUtf8()).getModRevision() == compare.getModRevision());
        if (holds) {
            PutRequest put = request.getSuccess(0).getRequestPut();
            put(put.getKey().toStringUtf8(), put.getValue().toStringUtf8());
        }
        return TxnResponse.newBuilder().setSucceeded(holds).build();
    }

    private CompletableFuture<PeerResponse> send(PeerRequest request) {
        CompletableFuture<PeerResponse> response = new CompletableFuture<>();
        Node node = nodes.get(Integer.parseInt(request.peerUrl()) - 1);
        if (node.pages == null) {
            return CompletableFuture.failedFuture(new IOException("connection refused"));
        }
        String[] target = request.path().split("[?=&]", -1);
        Map<String, List<String>> query = new HashMap<>();
        for (int i = 1; i < target.length; i += 2) {
            query.put(target[i], List.of(target[i + 1]));
        }
        Map<String, List<String>> headers = new HashMap<>();
        request.headers().forEach((name, value) -> headers.put(name, List.of(value)));
        node.pages.handle(
                new HttpRequest(request.method(), target[0], query, headers, request.body(), "peer", "", ""),
                new FakeResponder() {
                    @Override
                    public void respond(int status, Map<String, String> fields, byte[] body) {
                        response.complete(new PeerResponse(status, fields, body));
                    }

                    @Override
                    public HttpBody stream(int status, Map<String, String> fields) {
                        throw new UnsupportedOperationException();
                    }
                });
        assertThat(response).isDone();
        return response;
    }

    /** Implements the named methods of an interface by functions of their arguments. */
    private static <T> T stub(Class<T> type, Map<String, Function<Object[], Object>> methods) {
        return type.cast(Proxy.newProxyInstance(
                type.getClassLoader(),
                new Class<?>[] {type},
                (proxy, method, arguments) -> Objects.requireNonNull(methods.get(method.getName()), method::toString)
                        .apply(arguments)));
    }

    @SuppressWarnings("unchecked") // Each caller gives the answer that its method has.
    private static Object reply(Object[] arguments, Object answer) {
        Reply<Object> reply = (Reply<Object>) arguments[arguments.length - 1];
        if (answer instanceof EtcdError error) {
            reply.failed(new MemberException(error));
        } else {
            reply.done(answer);
        }
        return answer;
    }

    final class Node {
        final Services services = new Services(() -> false);
        final JarStore jars;
        final StateStore store;
        final MemberCluster access;
        FrameworkBundles bundles;
        Candidates candidates;
        DeployService service;
        /** What answers on the peer port, or null if nothing does. */
        HttpHandler pages;

        boolean learner;
        boolean hasLeader = true;

        private final long id;
        private final Trust trust;

        private Node(long id, Path directory, Trust trust) throws DeployException {
            this.id = id;
            this.trust = trust;
            jars = new JarStore(directory.resolve("jars"));
            store = new StateFile(directory, services);
            access = new MemberCluster(services, new PeerClient(services, Duration.ZERO), jars, "");
            PeerRequests network = StubCluster.this::send;
            services.peers.set(stub(PeerTransports.class, Map.of("requests", call -> network)));
            services.member.set(member());
            Operations operations = stub(
                    Operations.class,
                    Map.of(
                            "latest",
                            call -> Optional.empty(),
                            "backends",
                            call -> List.of(),
                            "bundles",
                            call -> List.of()));
            services.bundles.set(stub(
                    ManagedBundles.class,
                    Map.of(
                            "hosted",
                            call -> true,
                            "jars",
                            call -> Map.of(),
                            "operations",
                            call -> operations,
                            "stuck",
                            call -> "",
                            "failures",
                            call -> List.of(),
                            "withStepTimeout",
                            call -> services.bundles.get())));
            start(Progress.Phase.DONE);
        }

        /** Starts again as a member that has accepted a document. */
        void accept(SignedDeployment signed, Outcome outcome, Progress.Phase phase)
                throws DeployException, IOException {
            store.save(new LocalState(
                    signed, outcome, "", true, Content.EMPTY, 0, LocalState.NEW.intent(), LocalState.NEW.undo()));
            start(phase);
        }

        private void start(Progress.Phase phase) throws DeployException {
            SignedDeployment signed = store.get().signed();
            Progress progress = new Progress(
                    signed.digest(),
                    signed.read().serial(),
                    store.get().outcome(),
                    "",
                    phase,
                    "",
                    false,
                    true,
                    "",
                    true,
                    -1,
                    false,
                    false,
                    false);
            BundleContext context = stub(
                    BundleContext.class,
                    Map.of(
                            "getBundles",
                            call -> new Bundle[0],
                            "addBundleListener",
                            call -> null,
                            "removeBundleListener",
                            call -> null));
            Configurations configurations = new Configurations(
                    stub(ConfigurationAdmin.class, Map.of("listConfigurations", call -> null)), context, services);
            bundles = new FrameworkBundles(context, services, jars, configurations);
            Inspector inspector = new Inspector(services, bundles, configurations, store);
            Documents documents = new Documents(store, access, trust);
            candidates = new Candidates(access, documents, trust, inspector, Runnable::run);
            pages = new PeerPages(services, () -> progress, store, jars, inspector, candidates, Runnable::run);
            service = new DeployService(
                    services,
                    new CommandRequests(access, documents, () -> progress, trust, inspector, candidates),
                    Runnable::run);
        }

        private Member member() {
            AuthRequests auth = stub(AuthRequests.class, Map.of("requireRoot", call -> {
                Caller caller = (Caller) call[0];
                return reply(
                        call,
                        caller.isLocal() || caller.token().equals(ROOT_TOKEN) ? "root" : EtcdError.PERMISSION_DENIED);
            }));
            KeyValueRequests keyValues = stub(
                    KeyValueRequests.class,
                    Map.of(
                            "range", call -> reply(call, range((RangeRequest) call[1])),
                            "txn", call -> reply(call, txn((TxnRequest) call[1]))));
            V2Requests membership = stub(
                    V2Requests.class,
                    Map.of(
                            "leader",
                            call -> 1L,
                            "members",
                            call -> nodes.stream().map(Node::entry).toList()));
            ResponseHeader header = ResponseHeader.newBuilder()
                    .setClusterId(0xc)
                    .setMemberId(id)
                    .build();
            return stub(
                    Member.class,
                    Map.of(
                            "serving", call -> true,
                            "hasLeader", call -> hasLeader,
                            "header", call -> header,
                            "auth", call -> auth,
                            "keyValues", call -> keyValues,
                            "v2", call -> Optional.of(membership)));
        }

        private dev.quoin.rpc.etcdserverpb.Member entry() {
            return dev.quoin.rpc.etcdserverpb.Member.newBuilder()
                    .setID(id)
                    .setName("m" + id)
                    .setIsLearner(learner)
                    .addPeerURLs(Long.toString(id))
                    .build();
        }
    }
}
