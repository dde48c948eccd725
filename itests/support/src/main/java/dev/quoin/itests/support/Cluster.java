package dev.quoin.itests.support;

import dev.quoin.rpc.etcdserverpb.Member;
import dev.quoin.rpc.etcdserverpb.MemberListRequest;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Collectors;

/** A cluster of processes. The members are called m1, m2 and so on; a name is never used again. One thread. */
public final class Cluster implements Closeable {

    /** Logs stay when the directories go. */
    private static final Path LOGS = Path.of("target", "cluster");

    private final Path directory;
    private final Consumer<Server> setUp;
    private final boolean proxied;
    private final Links links = new Links();
    private final Map<Server, PeerProxy> proxies = new HashMap<>();
    private final List<Server> members = new CopyOnWriteArrayList<>();
    private final Commands commands = new Commands();
    private final Path logs;
    private int names;

    private Cluster(Path directory, Path logRoot, boolean proxied, Consumer<Server> setUp) throws IOException {
        this.directory = directory;
        this.proxied = proxied;
        this.setUp = setUp;
        logs = Files.createTempDirectory(Files.createDirectories(logRoot), directory.getFileName() + "-");
    }

    /** Bootstraps a cluster at the level of the system's etcd, with {@link #links} between its members, and waits until it serves. */
    public static Cluster start(Path directory, List<Server.Kind> kinds, String... flags) throws IOException {
        // With the strict check, a change is refused until the members have been connected for five seconds.
        Consumer<Server> setUp = member -> member.at(Release.INSTALLED)
                .flags("--strict-reconfig-check=" + Seeds.full())
                .flags(flags);
        return linked(directory, kinds, setUp).start();
    }

    /** A cluster that does not run yet, with {@link #links} between its members. */
    public static Cluster linked(Path directory, List<Server.Kind> kinds, Consumer<Server> setUp) throws IOException {
        return linked(directory, LOGS, kinds, setUp);
    }

    /** The same, with the logs under another directory than {@code target/cluster}. */
    public static Cluster linked(Path directory, Path logRoot, List<Server.Kind> kinds, Consumer<Server> setUp)
            throws IOException {
        return new Cluster(directory, logRoot, true, setUp).plan(kinds);
    }

    /**
     * A cluster that does not run yet, and whose members dial one another directly.
     *
     * @param setUp gives each new member its release, flags, variables or peer URLs
     */
    public static Cluster of(Path directory, List<Server.Kind> kinds, Consumer<Server> setUp) throws IOException {
        return of(directory, LOGS, kinds, setUp);
    }

    /** The same, with the logs under another directory than {@code target/cluster}. */
    public static Cluster of(Path directory, Path logRoot, List<Server.Kind> kinds, Consumer<Server> setUp)
            throws IOException {
        return new Cluster(directory, logRoot, false, setUp).plan(kinds);
    }

    /** As {@link #of(Path, List, Consumer)}, but the members have {@code --members} in place of {@code --initial-cluster}. */
    public static Cluster listed(Path directory, List<Server.Kind> kinds, Consumer<Server> setUp) throws IOException {
        Cluster cluster = new Cluster(directory, LOGS, false, setUp);
        for (Server.Kind kind : kinds) {
            cluster.newMember(kind);
        }
        cluster.list(cluster.members);
        return cluster;
    }

    /** Gives all members, from their next start on, a {@code --members} that lists these. */
    public void list(List<Server> listed) {
        String list = listed.stream().map(Server::initialCluster).collect(Collectors.joining(","));
        members.forEach(member -> member.listedIn(list));
    }

    private Cluster plan(List<Server.Kind> kinds) throws IOException {
        for (Server.Kind kind : kinds) {
            newMember(kind);
        }
        members.forEach(member -> member.flags("--initial-cluster=" + initialCluster()));
        return this;
    }

    /** Starts all members, and waits until they serve. */
    public Cluster start() throws IOException {
        try {
            for (Server member : members) {
                member.launch();
            }
            awaitServing();
            return this;
        } catch (IOException | RuntimeException | AssertionError e) {
            close();
            throw e;
        }
    }

    public Server member(int index) {
        return members.get(index);
    }

    public List<Server> members() {
        return List.copyOf(members);
    }

    public Links links() {
        return links;
    }

    /** All client URLs, separated by commas. */
    public String endpoints() {
        return members.stream().map(Server::endpoint).collect(Collectors.joining(","));
    }

    /** Adds a learner through a member that serves, starts it, and promotes it as soon as it has caught up. */
    public Server add(Server.Kind kind, Server through) throws IOException {
        Server added = announceLearner(kind, through);
        startAnnounced(added);
        promote(added, through);
        return added;
    }

    /** Adds a learner that does not run yet. */
    public Server announceLearner(Server.Kind kind, Server through) throws IOException {
        Server added = newMember(kind);
        announce(added, through, true);
        return added;
    }

    /** Starts a member that was announced. */
    public void startAnnounced(Server added) throws IOException {
        added.flags("--initial-cluster=" + initialCluster(), "--initial-cluster-state=existing")
                .launch();
    }

    /** Replaces a member that has lost its disk by a new one at the same URLs, and starts it. */
    public void addAgain(Server lost, Server through, boolean asLearner) throws IOException {
        announce(lost, through, asLearner);
        startAnnounced(lost);
        if (asLearner) {
            promote(lost, through);
        }
    }

    /** Adds a member from {@link #newMember} through one that serves, and does not start it. */
    public void announce(Server added, Server through, boolean asLearner) {
        List<String> command =
                new ArrayList<>(List.of("member", "add", added.name(), "--peer-urls=" + added.peerUrl()));
        if (asLearner) {
            command.add("--learner");
        }
        // Refused while the members have not known each other long enough. An answer may be lost where the change is
        // not.
        Await.until(
                "member add " + added.name(),
                () -> etcdctl(through, command.toArray(String[]::new)).status() == 0
                        || entry(added, through).isPresent());
    }

    /** Promotes a learner as soon as it has caught up; it is refused before. */
    public void promote(Server learner, Server through) {
        Await.until("member promote " + learner.name(), () -> {
            Member listed = entry(learner, through).orElseThrow();
            return !listed.getIsLearner()
                    || etcdctl(through, "member", "promote", Long.toHexString(listed.getID()))
                                    .status()
                            == 0;
        });
    }

    /** Runs {@code etcdctl} against one member. */
    public Output etcdctl(Server through, String... command) throws IOException {
        return commands.run(through.endpoint(), command);
    }

    /** What was run with {@code etcdctl} so far. */
    public Commands commands() {
        return commands;
    }

    /** What the cluster, asked through one of its members, lists another as. */
    public static Optional<Member> entry(Server member, Server through) {
        try (Client client = new Client(through.clientPort())) {
            return client.cluster().memberList(MemberListRequest.getDefaultInstance()).getMembersList().stream()
                    .filter(listed -> listed.getPeerURLsList().contains(member.peerUrl()))
                    .findFirst();
        }
    }

    /** Removes a member through another; whether its process runs or not. */
    public void remove(Server member, Server through) {
        Await.until("member remove " + member.name(), () -> {
            Optional<Member> listed = entry(member, through);
            if (listed.isPresent()) {
                etcdctl(
                        through,
                        "member",
                        "remove",
                        Long.toHexString(listed.get().getID()));
            }
            return listed.isEmpty();
        });
    }

    /** Forgets a member that the cluster has removed, and ends it if it does not end by itself. */
    public void forget(Server member) {
        member.close();
        members.remove(member);
        Optional.ofNullable(proxies.remove(member)).ifPresent(PeerProxy::close);
    }

    /** The member that more than half of the running ones call the leader. */
    public Server leader() {
        return Await.that("a leader")
                .until(
                        () -> members.stream()
                                .filter(member -> member.isAlive() && ask(member, Client::leads))
                                .findFirst(),
                        Optional::isPresent)
                .orElseThrow();
    }

    /** Makes a member the leader, as an operator does; it leads when this returns, whatever elections come in between. */
    public void moveLeaderTo(Server heir) {
        Await.until(Await.LIMIT, () -> heir.name() + " to lead; " + logs(), () -> {
            Server leader = leader();
            if (leader == heir) {
                return true;
            }
            Optional<Member> listed = entry(heir, leader);
            if (listed.isPresent()) {
                etcdctl(leader, "move-leader", Long.toHexString(listed.get().getID()));
            }
            return false;
        });
    }

    /** Asks while one member leads from the beginning to the end: where an election comes in between, again. */
    public <T> T askUnder(Server leader, Callable<T> question) {
        List<T> answers = new ArrayList<>();
        Await.until(leader.name() + " to go on leading", () -> {
            moveLeaderTo(leader);
            long term = ask(leader, Client::termLed);
            try {
                answers.add(0, question.call());
            } catch (IOException | AssertionError e) {
                if (term != 0 && ask(leader, Client::termLed) == term) {
                    throw e;
                }
                return false;
            }
            return term != 0 && ask(leader, Client::termLed) == term;
        });
        return answers.get(0);
    }

    private static <T> T ask(Server member, Function<Client, T> call) {
        try (Client client = new Client(member)) {
            return call.apply(client);
        }
    }

    /** The leader's term. */
    public long term() {
        return ask(leader(), Client::status).getRaftTerm();
    }

    /** Waits until each member answers a linearizable read. */
    public void awaitServing() {
        for (Server member : members) {
            awaitServing(member);
        }
    }

    /** Waits until one member answers a linearizable read. */
    public void awaitServing(Server member) {
        try (Client client = new Client(member.clientPort())) {
            member.await("a linearizable read", () -> {
                client.reconnect();
                return client.revision() > 0;
            });
        }
    }

    /** The store's revision, by a linearizable read. */
    public long revision() {
        return Await.answer("the revision", () -> ask(member(0), Client::revision));
    }

    /** Puts a key through a member that serves; again where it is refused, as it is between two leaders. */
    public static void put(Server through, String key, String value) {
        try (Client client = new Client(through)) {
            Await.until("a put of " + key, () -> {
                client.put(key, value);
                return true;
            });
        }
    }

    /** Waits until a member lists the client URLs of all: each tells its own after it has begun to serve. */
    public void awaitClientUrls(Server through) {
        for (Server member : members) {
            Await.until(
                    "client URLs of " + member.name(),
                    () -> entry(member, through).orElseThrow().getClientURLsCount() == 1);
        }
    }

    /** Waits until all members have applied a revision. */
    public void awaitRevision(long revision) {
        for (Server member : members) {
            Await.until(
                    "revision " + revision + " on " + member.name(),
                    () -> !ask(member, client -> client.hash(revision)).isEmpty());
        }
    }

    /** Waits until all members have applied what was committed before; their one hash, or fails if there are several. */
    public String hash() {
        long revision = revision();
        Set<String> hashes = new LinkedHashSet<>();
        StringBuilder whose = new StringBuilder();
        for (Server member : members) {
            Await.until("revision " + revision + " on " + member.name(), () -> {
                String hash = ask(member, client -> client.hash(revision));
                hashes.add(hash);
                whose.append(member.name()).append(' ').append(hash).append("; ");
                return true;
            });
        }
        if (hashes.size() != 1) {
            throw new AssertionError("members differ at revision " + revision + ": " + whose);
        }
        return hashes.iterator().next() + " at revision " + revision;
    }

    /** The ends of all logs. */
    public String logs() {
        return members.stream().map(member -> "\n" + member.tail()).collect(Collectors.joining());
    }

    /** A member that is neither announced nor started. */
    public Server newMember(Server.Kind kind) throws IOException {
        String name = "m" + ++names;
        Server member = Server.of(kind, directory.resolve(name)).named(name);
        member.logTo(logs.resolve(name + ".log"));
        if (proxied) {
            int advertised = Ports.free();
            int listening = Ports.free();
            member.peerUrl("http://127.0.0.1:" + advertised).flags("--listen-peer-urls=http://127.0.0.1:" + listening);
            proxies.put(member, new PeerProxy(name, advertised, listening, links, new SocketOwners(members)).start());
        }
        setUp.accept(member);
        members.add(member);
        return member;
    }

    private String initialCluster() {
        return members.stream().map(Server::initialCluster).collect(Collectors.joining(","));
    }

    @Override
    public void close() {
        members.forEach(Server::close);
        proxies.values().forEach(PeerProxy::close);
    }
}
