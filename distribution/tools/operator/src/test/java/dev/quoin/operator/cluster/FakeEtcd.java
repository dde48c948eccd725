package dev.quoin.operator.cluster;

import dev.quoin.operator.plan.Findings.Alarm;
import dev.quoin.operator.plan.MemberChecks;
import dev.quoin.rpc.etcdserverpb.Member;
import io.fabric8.kubernetes.api.model.Secret;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Function;

/** An etcd cluster whose members answer as soon as their pods run. It records the changes that it is asked for. */
final class FakeEtcd implements EtcdAdmin, EtcdAdmin.Connector {
    final Map<String, Member> members = new TreeMap<>();
    final List<String> calls = new ArrayList<>();
    final Set<String> down = new HashSet<>();
    final List<Alarm> alarms = new ArrayList<>();
    Function<String, MemberChecks> checks = name -> MemberChecks.PASSED;
    Consumer<String> atRemoval = name -> {};
    boolean refusesRemoval;
    boolean v2Keys;
    boolean v2ListingFails;
    String version = "3.5.33";
    long clusterId = 0xa;
    Login login;
    String leader = "";
    String refusal = "";
    private Map<String, String> urls = Map.of();
    private long ids;
    private long term;

    @Override
    public EtcdAdmin connect(Map<String, String> running, Secret tls, Login user) {
        login = user;
        urls = running;
        if (members.isEmpty()) {
            running.forEach((name, url) -> put(url.replace(":2379", ":2380"), false));
        }
        return this;
    }

    private String put(String peerUrl, boolean learner) {
        String name = peerUrl.replaceAll(".*//|\\..*", "");
        members.put(
                name,
                Member.newBuilder()
                        .setID(++ids)
                        .addPeerURLs(peerUrl)
                        .setIsLearner(learner)
                        .build());
        return name;
    }

    @Override
    public Survey survey(boolean usage) {
        List<String> up = members.keySet().stream()
                .filter(name -> urls.containsKey(name) && !down.contains(name))
                .toList();
        up.forEach(name ->
                members.put(name, members.get(name).toBuilder().setName(name).build()));
        List<String> voters = members.keySet().stream()
                .filter(name -> !members.get(name).getIsLearner())
                .toList();
        boolean quorum = voters.stream().filter(up::contains).count() > voters.size() / 2;
        if (quorum && !up.contains(leader)) {
            term++;
            leader = voters.stream().filter(up::contains).findFirst().orElseThrow();
        }
        Survey survey = new Survey();
        for (String name : up) {
            boolean voter = voters.contains(name);
            long leaderId = quorum ? members.get(leader).getID() : 0;
            List<Member> list = voter ? List.copyOf(members.values()) : List.of();
            survey.reports()
                    .put(
                            name,
                            new Report(
                                    clusterId,
                                    members.get(name).getID(),
                                    leaderId,
                                    term,
                                    version,
                                    quorum && voter,
                                    list,
                                    List.copyOf(alarms)));
            MemberChecks own = checks.apply(name);
            survey.checks().put(name, usage ? own : new MemberChecks(own.failures(), Map.of()));
        }
        return survey;
    }

    @Override
    public void add(String via, String peerUrl, boolean learner) throws IOException {
        if (!refusal.isEmpty()) {
            throw new IOException(refusal);
        }
        calls.add((learner ? "learner " : "voter ") + put(peerUrl, learner));
    }

    @Override
    public void promote(String via, long id) {
        members.compute(
                name(id),
                (name, member) -> member.toBuilder().setIsLearner(false).build());
        calls.add("promote " + name(id));
    }

    @Override
    public void remove(String via, long id) throws IOException {
        atRemoval.accept(name(id));
        if (refusesRemoval) {
            throw new IOException("etcdserver: permission denied");
        }
        calls.add("remove " + name(id));
        members.remove(name(id));
    }

    @Override
    public void moveLeader(String from, long id) {
        calls.add("move " + from);
        leader = name(id);
    }

    @Override
    public void defragment(String member) {
        calls.add("defragment " + member);
    }

    @Override
    public boolean hasV2Keys(String member) throws IOException {
        if (v2ListingFails) {
            throw new IOException("HTTP status 500");
        }
        return v2Keys;
    }

    @Override
    public void disarm(String via, Alarm alarm) {
        calls.add("disarm " + alarm.type());
        alarms.remove(alarm);
    }

    private String name(long id) {
        return members.keySet().stream()
                .filter(name -> members.get(name).getID() == id)
                .findFirst()
                .orElseThrow();
    }

    @Override
    public void close() {}
}
