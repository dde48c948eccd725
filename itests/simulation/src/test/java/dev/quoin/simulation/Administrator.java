package dev.quoin.simulation;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import com.google.protobuf.TextFormat;
import dev.quoin.api.server.Caller;
import dev.quoin.api.server.EtcdError;
import dev.quoin.api.server.MemberException;
import dev.quoin.api.server.Reply;
import dev.quoin.rpc.etcdserverpb.AuthEnableResponse;
import dev.quoin.rpc.etcdserverpb.AuthRoleAddResponse;
import dev.quoin.rpc.etcdserverpb.AuthRoleDeleteResponse;
import dev.quoin.rpc.etcdserverpb.AuthRoleGrantPermissionResponse;
import dev.quoin.rpc.etcdserverpb.AuthUserAddResponse;
import dev.quoin.rpc.etcdserverpb.AuthUserGrantRoleResponse;
import dev.quoin.rpc.etcdserverpb.AuthenticateRequest;
import dev.quoin.rpc.etcdserverpb.AuthenticateResponse;
import dev.quoin.rpc.etcdserverpb.InternalRaftRequest;
import dev.quoin.rpc.etcdserverpb.RangeRequest;
import dev.quoin.server.OpenedMember;
import java.util.Random;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Enables authentication, and then gives a user a permission and takes it away again, round after round. Once a change is
 * acknowledged, every member must follow it, however far it lags. Each round has a key and a role of its own, so that a
 * request whose outcome stayed unknown cannot undo a later one.
 */
final class Administrator {
    private static final int PATIENCE_MILLIS = 1_000;
    private static final int PROBES = 3;

    /** What is asked of a member, and the errors that count as an answer; after any other it is asked again. */
    private record Step(BiConsumer<OpenedMember, Reply<Object>> request, Set<String> answers, Consumer<String> then) {}

    private final World world;
    private final Random random;
    private final java.util.Deque<Step> steps = new java.util.ArrayDeque<>();
    private Caller user = Caller.ANONYMOUS;
    private int rounds;
    private int refusals;
    private long attempt;

    Administrator(World world, Random random) {
        this.world = world;
        this.random = random;
    }

    void start() {
        change(
                "auth_user_add { name: 'root' options { no_password: true } }",
                AuthUserAddResponse.getDefaultInstance());
        change("auth_user_grant_role { user: 'root' role: 'root' }", AuthUserGrantRoleResponse.getDefaultInstance());
        change("auth_user_add { name: 'user' password: 'p' }", AuthUserAddResponse.getDefaultInstance());
        change("auth_enable {}", AuthEnableResponse.getDefaultInstance());
        probe(() -> Caller.ANONYMOUS, "k0", EtcdError.USER_EMPTY.text());
        world.scheduler().afterMillis(1, this::next);
    }

    /** How many reads were rightly refused after a revocation. */
    int refusals() {
        return refusals;
    }

    private void planRound() {
        String name = "r" + ++rounds;
        change("auth_role_add { name: '" + name + "' }", AuthRoleAddResponse.getDefaultInstance());
        change(
                "auth_role_grant_permission { name: '%1$s' perm { key: '%1$s' } }".formatted(name),
                AuthRoleGrantPermissionResponse.getDefaultInstance());
        change(
                "auth_user_grant_role { user: 'user' role: '" + name + "' }",
                AuthUserGrantRoleResponse.getDefaultInstance());
        probe(() -> user, name, "");
        change("auth_role_delete { role: '" + name + "' }", AuthRoleDeleteResponse.getDefaultInstance());
        probe(() -> user, name, EtcdError.PERMISSION_DENIED.text());
    }

    private void change(String entry, Message response) {
        Message request;
        try {
            request = (Message) TextFormat.parse(entry, InternalRaftRequest.class)
                    .getAllFields()
                    .values()
                    .iterator()
                    .next();
        } catch (TextFormat.ParseException e) {
            throw new IllegalArgumentException(entry, e);
        }
        // Each of these errors says that an earlier attempt has had its effect.
        Set<String> done =
                Set.of("", EtcdError.USER_EXISTS.text(), EtcdError.ROLE_EXISTS.text(), EtcdError.ROLE_NOT_FOUND.text());
        steps.add(new Step(
                (member, reply) -> member.auth().manage(Caller.LOCAL, request, response, narrow(reply)),
                done,
                answer -> {}));
    }

    private void probe(Supplier<Caller> caller, String key, String expected) {
        RangeRequest range =
                RangeRequest.newBuilder().setKey(ByteString.copyFromUtf8(key)).build();
        Set<String> decisions = Set.of("", EtcdError.USER_EMPTY.text(), EtcdError.PERMISSION_DENIED.text());
        if (expected.isEmpty()) {
            steps.add(login());
        }
        for (int i = 0; i < PROBES; i++) {
            steps.add(new Step(
                    (member, reply) -> member.keyValues().range(caller.get(), range, narrow(reply)),
                    decisions,
                    answer -> {
                        if (!answer.equals(expected)) {
                            throw Violation.AUTHORIZATION.found(
                                    "reading " + key + " gave [" + answer + "], not [" + expected + "]\n" + world);
                        }
                        refusals += expected.equals(EtcdError.PERMISSION_DENIED.text()) ? 1 : 0;
                    }));
        }
    }

    private Step login() {
        AuthenticateRequest request = AuthenticateRequest.newBuilder()
                .setName("user")
                .setPassword("p")
                .build();
        return new Step(
                (member, reply) -> member.auth().authenticate(request, narrow(reply)), Set.of(""), answer -> {});
    }

    private void next() {
        if (world.peace()) {
            return;
        }
        if (steps.isEmpty()) {
            planRound();
        }
        long mine = ++attempt;
        Step step = steps.getFirst();
        Machine target = world.anyInService(random);
        MemberProcess process = target.process();
        if (process != null) {
            world.scheduler().at(world.scheduler().now() + world.network().latency(), process, () -> {
                if (target.member() != null) {
                    step.request().accept(target.member(), reply(mine, step));
                }
            });
        }
        world.scheduler().afterMillis(process == null ? 1 : PATIENCE_MILLIS, () -> {
            if (attempt == mine) {
                next();
            }
        });
    }

    private Reply<Object> reply(long mine, Step step) {
        return new Reply<>() {
            @Override
            public void done(Object response) {
                if (response instanceof AuthenticateResponse login) {
                    user = new Caller(login.getToken(), "");
                }
                world.scheduler().after(world.network().latency(), () -> answered(mine, step, ""));
            }

            @Override
            public void failed(MemberException failure) {
                world.scheduler().afterMillis(1, () -> answered(mine, step, failure.text()));
            }
        };
    }

    private void answered(long mine, Step step, String answer) {
        if (attempt != mine) {
            return;
        }
        if (step.answers().contains(answer)) {
            steps.removeFirst();
            step.then().accept(answer);
        } else if (answer.equals(EtcdError.INVALID_AUTH_TOKEN.text())) {
            // A member forgets simple tokens when it restarts, and misses those that a snapshot skips.
            steps.addFirst(login());
        }
        next();
    }

    @SuppressWarnings("unchecked") // it takes any response
    private static <T> Reply<T> narrow(Reply<Object> reply) {
        return (Reply<T>) (Reply<?>) reply;
    }
}
