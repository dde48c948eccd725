package dev.quoin.deploy.rollout;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.deploy.format.Artifact;
import dev.quoin.deploy.format.Content;
import dev.quoin.deploy.format.DeployException;
import dev.quoin.deploy.format.Json;
import dev.quoin.deploy.format.Outcome;
import dev.quoin.deploy.format.Peer;
import dev.quoin.deploy.format.Progress;
import dev.quoin.deploy.format.Sample;
import dev.quoin.deploy.format.Setting;
import dev.quoin.deploy.format.Sha256;
import dev.quoin.deploy.format.SignedDeployment;
import dev.quoin.deploy.plan.Change;
import dev.quoin.deploy.plan.ChangePlanner;
import dev.quoin.deploy.plan.Inventory;
import dev.quoin.deploy.plan.Rollout;
import java.io.IOException;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** A real {@link Reconciler} on a simulated disk, framework and network. The process can crash after every effect. */
final class SimulatedMember
        implements StateStore, ClusterAccess, BundleAccess, ConfigurationAccess, MemberChecks, ClientGate {
    static final String SERVER = "dev.quoin.server";
    static final String ORIGINAL = Sha256.of("the distribution's server");

    static final class Crash extends RuntimeException {
        private static final long serialVersionUID = 1L;
    }

    interface Misbehaviour {
        void happen() throws DeployException;
    }

    final String id;
    final Set<String> jars = new HashSet<>();
    final Map<String, Map<String, Setting>> configurations = new TreeMap<>();
    Inventory inventory =
            new Inventory(false, Map.of(SERVER, new Inventory.Installed(ORIGINAL, ORIGINAL, true)), "xodus");
    /** The change that does not work on this member. */
    Change.Kind failing;
    /** Whether that change ends the process, in place of reporting its failure. */
    boolean dies;

    /** Whether the check after the last step fails for a new deployment. */
    boolean failsCheck;
    /** Whether a running bundle refuses an update, as it does one to a version with fewer components. */
    boolean updatesOnlyStopped;
    /** Whether a secret that the configurations need is missing. */
    boolean lacksSecret;

    boolean optional;

    /** The bundles that depend on whatever changes. */
    List<String> dependents = List.of();

    /** The bundles of the last trial. */
    List<String> watched = List.of();

    /** Whether its requests to the other members' deployment pages get no answer. */
    boolean unanswered;

    /** What the new code does in this member's trial. */
    Misbehaviour inTrial = () -> {};
    /** What the new code does between this member's turn and the end of the rollout. */
    Misbehaviour afterTurn = () -> {};

    /** What a new bundle does when this member installs it. */
    Misbehaviour atInstall = () -> {};

    /** What the running code does when this member replaces or uninstalls it. */
    Misbehaviour atStop = () -> {};
    /** The time for which the process stays down after a crash, or -1 for a few seconds. */
    long downMillis = -1;

    String stuck = "";
    List<String> held = List.of();
    BooleanSupplier abandoned = () -> false;
    boolean learner;
    /** Null while the process is down. */
    Reconciler process;

    long downSince;
    long restartAt;
    String gate = "down";
    List<String> required = List.of();

    private final SimulatedCluster cluster;
    private LocalState state = LocalState.NEW;
    private boolean ticking;
    private int starts;
    private boolean watching;
    private ChangePlanner fallback = new ChangePlanner(Content.EMPTY, List.of());

    SimulatedMember(String id, SimulatedCluster cluster) {
        this.id = id;
        this.cluster = cluster;
        downSince = cluster.now;
    }

    void tick() {
        if (ticking && process != null) {
            review();
        }
        if (ticking || cluster.now < restartAt) {
            return;
        }
        ticking = true;
        try {
            if (process == null) {
                starts++;
                fallback.outstanding(inventory).forEach(change -> inventory = inventory.after(change));
                process = new Reconciler(
                        this,
                        this,
                        new Installation(this, this, this, this),
                        new Documents(this, this, cluster.trust),
                        () -> cluster.now,
                        optional);
                process.start();
            } else {
                process.tick();
            }
        } catch (Crash e) {
            stop(downMillis < 0 ? cluster.random.nextInt(3_000) : downMillis);
        } catch (IOException e) {
            assertThat(e).hasMessage("no quorum");
        } catch (DeployException e) {
            throw new AssertionError(e);
        } finally {
            ticking = false;
        }
    }

    private void review() {
        try {
            if (watching) {
                watching = false;
                process.abandonIfOvertaken();
                watching = true;
            }
        } catch (DeployException | IOException noQuorum) {
            watching = true;
        }
    }

    void stop(long millis) {
        stuck = "";
        held = List.of();
        process = null;
        gate = "down";
        configurations.clear();
        downSince = cluster.now;
        restartAt = cluster.now + millis;
    }

    boolean runs(Content content) {
        return new ChangePlanner(content, inventory.bundles().keySet())
                        .outstanding(inventory)
                        .isEmpty()
                && configurations.equals(content.configurations());
    }

    private void effect(Runnable effect) {
        effect.run();
        cluster.mayCrash();
    }

    @Override
    public LocalState get() {
        return state;
    }

    @Override
    public void save(LocalState next) {
        effect(() -> {
            if (next.intent().open() && !state.intent().open()) {
                cluster.begins(this);
            }
            state = next;
        });
    }

    @Override
    public View view() throws IOException {
        if (2 * cluster.voters().filter(member -> member.process != null).count()
                <= cluster.voters().count()) {
            throw new IOException("no quorum");
        }
        return new View(
                cluster.name,
                id,
                id,
                learner,
                cluster.leader(),
                cluster.document,
                0,
                cluster.rollout,
                cluster.revision);
    }

    @Override
    public List<Peer> others(List<String> expected) {
        cluster.interleave();
        return cluster.members.stream()
                .filter(other -> other != this)
                .map(other -> other.asPeer(unanswered || other.process == null))
                .toList();
    }

    private Peer asPeer(boolean silent) {
        Peer.Contact absent = cluster.now - downSince < 60_000 ? Peer.Contact.SUSPECT : Peer.Contact.DOWN;
        return new Peer(
                id, id, learner, silent ? absent : Peer.Contact.FOLLOWS, silent ? Progress.NONE : process.progress());
    }

    @Override
    public String documentOf(Peer peer) {
        return Json.write(cluster.members.stream()
                .filter(member -> member.id.equals(peer.id()))
                .findFirst()
                .orElseThrow()
                .state
                .signed());
    }

    @Override
    public boolean replace(View view, Rollout rollout) {
        if (learner || cluster.outOfSpace) {
            return true;
        }
        cluster.interleave();
        if (view.rolloutRevision() != cluster.revision) {
            return false;
        }
        effect(() -> cluster.write(rollout));
        return true;
    }

    @Override
    public void fetch(List<Artifact> wanted, Consumer<String> progress) throws DeployException {
        for (Artifact jar : wanted) {
            if (cluster.members.stream()
                    .noneMatch(member -> member.process != null && member.jars.contains(jar.sha256()))) {
                throw new DeployException("lacks " + jar.name());
            }
            jars.add(jar.sha256());
        }
    }

    @Override
    public Inventory inventory() throws DeployException {
        if (!stuck.isEmpty()) {
            throw new DeployException(stuck);
        }
        return inventory;
    }

    @Override
    public Optional<String> whyUnresolved(Inventory planned) {
        return Optional.empty();
    }

    @Override
    public Artifact preserve(String bundle) {
        String hash = inventory.bundles().get(bundle).sha256();
        jars.add(hash);
        return new Artifact(bundle, "0", hash, 1, List.of());
    }

    @Override
    public void apply(Change change, Swap swap, boolean repeated, Consumer<String> progress) throws DeployException {
        assertThat(change.jars()).allMatch(jar -> jars.contains(jar.sha256()));
        if (change.kind() == failing && state.outcome() != Outcome.FAILED) {
            if (dies) {
                throw new Crash();
            }
            throw new DeployException("it does not work here");
        }
        if (updatesOnlyStopped
                && change.kind() == Change.Kind.UPDATE
                && inventory.bundles().get(change.name()).active()) {
            throw new DeployException("a component would be lost");
        }
        if (change.replaces() || change.kind() == Change.Kind.UNINSTALL) {
            atStop.happen();
        }
        if (change.kind() == Change.Kind.INSTALL) {
            atInstall.happen();
        }
        if (restartsMember(change.name())) {
            cluster.restarts(this);
        }
        effect(() -> {
            inventory = inventory.after(change);
            putConfigurations(swap.to(), swap.pids());
        });
    }

    @Override
    public List<String> outdated(Content content) {
        return Stream.concat(content.configurations().keySet().stream(), configurations.keySet().stream())
                .distinct()
                .sorted()
                .filter(pid -> !Objects.equals(content.configurations().get(pid), configurations.get(pid)))
                .toList();
    }

    @Override
    public void write(Content content, List<String> pids) throws DeployException {
        if (lacksSecret) {
            throw new DeployException("a secret is missing");
        }
        effect(() -> putConfigurations(content, pids));
    }

    private void putConfigurations(Content content, List<String> pids) {
        pids.forEach(pid -> configurations.compute(
                pid, (key, old) -> content.configurations().get(pid)));
    }

    @Override
    public void restore(View view, SignedDeployment signed) {
        if (!learner && view.document().equals(cluster.document)) {
            cluster.document = Json.write(signed);
        }
    }

    @Override
    public String processId() {
        return "run " + starts;
    }

    @Override
    public String stuck() {
        return stuck;
    }

    @Override
    public void limitSteps(Duration stepTimeout, BooleanSupplier condition) {
        abandoned = condition;
    }

    @Override
    public void setFallback(Content content, List<String> managed, String engine) {
        ChangePlanner next = new ChangePlanner(content.withEngine(""), managed);
        if (!next.equals(fallback)) {
            effect(() -> fallback = next);
        }
    }

    /** Each running bundle reads the PID of its name. */
    @Override
    public Map<String, Set<String>> configurationPids() {
        return inventory.bundles().keySet().stream()
                .filter(name -> inventory.bundles().get(name).active())
                .collect(Collectors.toMap(name -> name, Set::of));
    }

    @Override
    public Set<String> withDependents(Set<String> bundles) {
        Set<String> all = new TreeSet<>(bundles);
        all.addAll(dependents);
        return all;
    }

    @Override
    public boolean restartsMember(String bundle) {
        return bundle.equals(SERVER);
    }

    @Override
    public void checkSamples(List<Sample> samples) {
        assertThat(samples).isEmpty();
    }

    @Override
    public long runTrial(List<String> bundles, Duration time, Runnable release, Consumer<String> progress)
            throws DeployException {
        release.run();
        watched = bundles;
        watching = true;
        try {
            inTrial.happen();
        } finally {
            watching = false;
        }
        return 1;
    }

    @Override
    public void requireNoNewFailure(List<String> excused) throws DeployException {
        afterTurn.happen();
    }

    @Override
    public long switchEngine(String engine, Duration trial, Consumer<String> progress) throws DeployException {
        assertThat(held).as("the filters that wait for a copy of the store").isEmpty();
        apply(Change.of(Change.Kind.SWITCH, engine), Swap.NONE, false, progress);
        return 1;
    }

    @Override
    public void holdFilters(List<String> bundles) {
        held = bundles;
    }

    @Override
    public List<String> brokenBundles() {
        return List.of();
    }

    @Override
    public boolean mayProvide(Artifact bundle) {
        return false;
    }

    @Override
    public void forgetTrial() {}

    @Override
    public void awaitServing() {}

    @Override
    public void awaitWorking(Content content, List<String> excused) throws DeployException {
        if (failsCheck && state.outcome() != Outcome.FAILED) {
            throw new DeployException("a component has failed");
        }
        assertThat(runs(content)).isTrue();
    }

    @Override
    public void demand(String reason, List<String> requiredFilters, boolean active) {
        // After a failure, requests rightly wait for a required filter that the member installs again.
        assertThat(state.outcome() == Outcome.FAILED
                        || inventory.bundles().keySet().containsAll(requiredFilters))
                .as("requests would wait for %s", requiredFilters)
                .isTrue();
        gate = reason;
        required = requiredFilters;
    }
}
