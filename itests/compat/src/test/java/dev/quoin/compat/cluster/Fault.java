package dev.quoin.compat.cluster;

import dev.quoin.itests.support.Cluster;
import dev.quoin.itests.support.Links.Fate;
import dev.quoin.itests.support.Server;
import java.io.IOException;
import java.util.List;
import java.util.Random;

/** What befalls a cluster under load, and what makes it whole again. */
enum Fault {
    /** One member, the leader half the time, is killed; sometimes all are. */
    KILL {
        @Override
        void strike(Cluster cluster, Random random) throws IOException {
            List<Server> dying = random.nextInt(3) == 0 ? cluster.members() : List.of(victim(cluster, random));
            for (Server member : dying) {
                member.kill();
            }
        }
    },

    /** One member stands still, as one does that is swapped out. */
    PAUSE {
        @Override
        void strike(Cluster cluster, Random random) throws IOException {
            victim(cluster, random).pause();
        }

        @Override
        void heal(Cluster cluster) throws IOException {
            for (Server member : cluster.members()) {
                member.resume();
            }
        }
    },

    /** One member is parted from the others. */
    ISOLATION {
        @Override
        void strike(Cluster cluster, Random random) throws IOException {
            Server alone = victim(cluster, random);
            Fate fate = silenceOrRefusal(random);
            for (Server other : cluster.members()) {
                if (other != alone) {
                    cluster.links().setBoth(alone.name(), other.name(), fate);
                }
            }
        }
    },

    /** One member hears all and is heard by none, or speaks to all and hears none. */
    ONE_WAY {
        @Override
        void strike(Cluster cluster, Random random) throws IOException {
            Server half = victim(cluster, random);
            boolean deaf = random.nextBoolean();
            for (Server other : cluster.members()) {
                if (other != half) {
                    cluster.links()
                            .set(deaf ? other.name() : half.name(), deaf ? half.name() : other.name(), Fate.HELD);
                }
            }
        }
    },

    /** Two members reach each other only by way of the third, which is not how Raft works. */
    BRIDGE {
        @Override
        void strike(Cluster cluster, Random random) throws IOException {
            Server one = victim(cluster, random);
            Server other = anotherThan(one, cluster, random);
            cluster.links().setBoth(one.name(), other.name(), silenceOrRefusal(random));
        }
    },

    /** Every link is slow, each by another time. */
    DELAY {
        @Override
        void strike(Cluster cluster, Random random) {
            for (Server from : cluster.members()) {
                for (Server to : cluster.members()) {
                    cluster.links().delay(from.name(), to.name(), random.nextInt(DELAY_MILLIS_MAX));
                }
            }
        }
    },

    /** One member is stopped as an operator would. */
    RESTART {
        @Override
        void strike(Cluster cluster, Random random) throws IOException {
            victim(cluster, random).stop();
        }
    },

    /** One member loses its disk and comes back as another member, half the time as a learner first. */
    WIPED_DISK {
        @Override
        void strike(Cluster cluster, Random random) throws IOException {
            Server victim = victim(cluster, random);
            victim.kill();
            victim.wipe();
            Server other = anotherThan(victim, cluster, random);
            cluster.remove(victim, other);
            cluster.addAgain(victim, other, random.nextBoolean());
        }
    };

    private static final int DELAY_MILLIS_MAX = 60;

    abstract void strike(Cluster cluster, Random random) throws IOException;

    /** Makes the cluster whole: all links open, all processes run. */
    void heal(Cluster cluster) throws IOException {
        cluster.links().heal();
        for (Server member : cluster.members()) {
            if (!member.isAlive()) {
                member.launch();
            }
        }
    }

    /** The leader half the time. */
    private static Server victim(Cluster cluster, Random random) throws IOException {
        Server leader = cluster.leader();
        return random.nextBoolean() ? leader : anotherThan(leader, cluster, random);
    }

    private static Server anotherThan(Server one, Cluster cluster, Random random) {
        List<Server> others =
                cluster.members().stream().filter(member -> member != one).toList();
        return others.get(random.nextInt(others.size()));
    }

    private static Fate silenceOrRefusal(Random random) {
        return random.nextBoolean() ? Fate.HELD : Fate.CUT;
    }
}
