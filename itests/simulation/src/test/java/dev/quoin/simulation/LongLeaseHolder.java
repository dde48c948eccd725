package dev.quoin.simulation;

import dev.quoin.api.server.Caller;
import dev.quoin.api.server.MemberException;
import dev.quoin.api.server.Reply;
import dev.quoin.rpc.etcdserverpb.LeaseGrantRequest;
import dev.quoin.rpc.etcdserverpb.LeaseKeepAliveRequest;
import dev.quoin.rpc.etcdserverpb.LeaseRevokeRequest;
import dev.quoin.server.OpenedMember;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Holds a lease that is long enough for checkpoints, and renews it through any member around the time of one. A checkpoint is
 * due after five minutes, so the leader's clock is moved ahead by that. It revokes the lease when there is peace.
 */
final class LongLeaseHolder {

    private static final long ID = 1;
    private static final long TTL_SECONDS = 86_400;
    private static final long CHECKPOINT_NANOS = TimeUnit.SECONDS.toNanos(300);
    private static final int STEP_MILLIS_MAX = 1_500;

    private final World world;
    private final Random random;
    private boolean granted;

    LongLeaseHolder(World world, Random random) {
        this.world = world;
        this.random = random;
    }

    void start() {
        world.scheduler().afterMillis(1 + random.nextInt(STEP_MILLIS_MAX), () -> {
            step();
            start();
        });
    }

    private void step() {
        Machine leader = world.leader();
        if (leader == null) {
            return;
        }
        if (world.peace()) {
            revoke(leader);
        } else if (!granted) {
            grant();
        } else if (random.nextInt(3) == 0) {
            leader.clock().jumpAhead(CHECKPOINT_NANOS);
        } else {
            renew();
        }
    }

    private void grant() {
        LeaseGrantRequest request =
                LeaseGrantRequest.newBuilder().setID(ID).setTTL(TTL_SECONDS).build();
        long since = world.scheduler().now();
        ask(
                world.anyInService(random),
                member -> member.leases().grant(Caller.LOCAL, request, reply(response -> {
                    granted = true;
                    if (!world.peace()) {
                        world.leases().promised(ID, response.getTTL(), since);
                    }
                })));
    }

    private void renew() {
        LeaseKeepAliveRequest request =
                LeaseKeepAliveRequest.newBuilder().setID(ID).build();
        long since = world.scheduler().now();
        ask(
                world.anyInService(random),
                member -> member.leases().keepAlive(Caller.LOCAL, request, reply(response -> {
                    if (response.getTTL() > 0) {
                        world.leases().renewed(ID, response.getTTL(), since);
                    }
                })));
    }

    private void revoke(Machine leader) {
        world.leases().givenBack(ID);
        LeaseRevokeRequest request = LeaseRevokeRequest.newBuilder().setID(ID).build();
        ask(leader, member -> {
            if (member.leaseCount() > 0) {
                member.leases().revoke(Caller.LOCAL, request, reply(response -> {}));
            }
        });
    }

    private void ask(Machine machine, Consumer<OpenedMember> question) {
        MemberProcess process = machine.process();
        if (process != null) {
            world.scheduler().at(world.scheduler().now() + world.network().latency(), process, () -> {
                if (machine.member() != null) {
                    question.accept(machine.member());
                }
            });
        }
    }

    private <T> Reply<T> reply(Consumer<T> answered) {
        return new Reply<>() {
            @Override
            public void done(T response) {
                world.scheduler().after(world.network().latency(), () -> answered.accept(response));
            }

            @Override
            public void failed(MemberException failure) {
                // Nothing was promised.
            }
        };
    }
}
