package dev.quoin.operator.cluster;

import dev.quoin.operator.plan.Findings.Alarm;
import dev.quoin.operator.plan.MemberChecks;
import dev.quoin.rpc.etcdserverpb.Member;
import io.fabric8.kubernetes.api.model.Secret;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** The calls to the members of one cluster during one pass. Each goes to the member of the given name. */
interface EtcdAdmin extends AutoCloseable {
    /** Opens the connections of a pass. */
    interface Connector {
        /** Takes the client URLs by member name, and the client's certificate if they use TLS. */
        EtcdAdmin connect(Map<String, String> urls, @Nullable Secret tls, @Nullable Login login) throws IOException;
    }

    /** A user with the root role. It is not used while authentication is off. */
    record Login(String user, String password) {
        @Override
        public String toString() {
            return user;
        }
    }

    /**
     * What a member answered.
     *
     * @param leader 0 if it knows none
     * @param linearizable whether it served a linearizable read before it listed the members
     * @param members empty if it did not list them, as a learner does not
     */
    record Report(
            long clusterId,
            long id,
            long leader,
            long term,
            String version,
            boolean linearizable,
            List<Member> members,
            List<Alarm> alarms) {}

    /** By member name: the reports, the errors of those that gave none, and the checks of those that answered over HTTP. */
    record Survey(Map<String, Report> reports, Map<String, String> errors, Map<String, MemberChecks> checks) {
        Survey() {
            this(new TreeMap<>(), new TreeMap<>(), new TreeMap<>());
        }
    }

    /** Asks all members at once. The usage of their limits takes a scrape of all their metrics, so it is optional. */
    Survey survey(boolean usage);

    /** Whether a member lists v2 keys to a client without a v2 login, or asks it for one. */
    boolean hasV2Keys(String member) throws IOException;

    void disarm(String via, Alarm alarm) throws IOException;

    void add(String via, String peerUrl, boolean learner) throws IOException;

    void promote(String via, long id) throws IOException;

    void remove(String via, long id) throws IOException;

    void moveLeader(String leader, long id) throws IOException;

    void defragment(String member) throws IOException;

    @Override
    void close();
}
