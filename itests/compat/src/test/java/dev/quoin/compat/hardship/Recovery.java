package dev.quoin.compat.hardship;

import dev.quoin.itests.support.Client;
import dev.quoin.itests.support.Server;
import io.grpc.StatusRuntimeException;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** What an operator does, one step after the other, until every member serves every request again. */
final class Recovery {

    enum Step {
        END_THE_TROUBLE,
        RESTART_ENDED_MEMBERS,
        COMPACT_DEFRAGMENT_DISARM,
        REPLACE_THE_MEMBER,
        NOT_RECOVERED
    }

    /** A step that does not help costs this long, unless a member has ended. */
    private static final Duration PATIENCE = Duration.ofSeconds(90);

    private final Side side;
    private final Served served;

    Recovery(Side side, Served served) {
        this.side = side;
        this.served = served;
    }

    /** Returns the last step that was needed. */
    Step run() throws IOException {
        side.endTroubles();
        if (servesAll()) {
            return Step.END_THE_TROUBLE;
        }
        // A member that met the trouble may end only after another one was restarted.
        for (int round = 0; round < Side.MEMBERS && !side.ended().isEmpty(); round++) {
            side.restart(side.ended());
            if (servesAll()) {
                return Step.RESTART_ENDED_MEMBERS;
            }
        }
        maintain();
        if (servesAll()) {
            return Step.COMPACT_DEFRAGMENT_DISARM;
        }
        return replace() && servesAll() ? Step.REPLACE_THE_MEMBER : Step.NOT_RECOVERED;
    }

    private boolean servesAll() throws IOException {
        long begun = System.nanoTime();
        Trial.poll(
                PATIENCE,
                () -> served.since(begun).containsAll(Served.ALL)
                        || !side.ended().isEmpty());
        return served.since(begun).containsAll(Served.ALL) && side.ended().isEmpty();
    }

    /** etcd's steps after NOSPACE. Their errors show in what is served afterwards. */
    private void maintain() throws IOException {
        for (Server member : side.members()) {
            try (Client client = new Client(member)) {
                member.etcdctl("compact", "--physical", Long.toString(client.revision()));
            } catch (StatusRuntimeException e) {
                continue;
            }
            member.etcdctl("defrag", "--command-timeout=60s");
        }
        for (Server member : side.members()) {
            member.etcdctl("alarm", "disarm");
        }
    }

    /** Replaces the member that takes no puts; false unless the two others do. */
    private boolean replace() throws IOException {
        long begun = System.nanoTime();
        List<Server> broken = new ArrayList<>(side.members());
        Trial.poll(PATIENCE, () -> {
            served.since(begun).stream()
                    .filter(cell -> cell.request() == Served.Request.PUT)
                    .forEach(cell -> broken.remove(side.members().get(cell.member())));
            return broken.size() <= 1;
        });
        if (broken.size() != 1) {
            return false;
        }
        Server lost = broken.get(0);
        Server through = side.members().get(lost.equals(side.members().get(0)) ? 1 : 0);
        lost.kill();
        side.cluster().remove(lost, through);
        side.wipe(lost);
        side.cluster().addAgain(lost, through, false);
        return true;
    }
}
