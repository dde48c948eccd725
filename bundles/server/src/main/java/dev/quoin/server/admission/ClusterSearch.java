package dev.quoin.server.admission;

import dev.quoin.api.endpoint.HttpRequest;
import dev.quoin.common.datadir.DataLayout;
import dev.quoin.server.admission.View.Fact;
import dev.quoin.server.bootstrap.BootException;
import dev.quoin.server.bootstrap.ClusterLookup;
import dev.quoin.server.bootstrap.ListedPlace;
import dev.quoin.server.bootstrap.StartWaits;
import dev.quoin.server.config.MemberDependencies;
import dev.quoin.server.config.MemberOptions;
import dev.quoin.server.config.MembershipFiles;
import dev.quoin.server.membership.ClusterMember;
import dev.quoin.server.membership.MemberIds;
import dev.quoin.server.membership.Removal;
import dev.quoin.server.membership.WaitLog;
import java.io.IOException;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Finds the cluster of a member that has {@code --members} and no data. One thread calls {@link #ask} and {@link #decide} in turn. */
public final class ClusterSearch {
    public static final long PAUSE_MILLIS = 250;

    /** The rounds for which members that its list lacks can call, before this one founds a cluster. */
    private static final int LISTENING_ROUNDS = 2;

    private static final Logger LOG = LoggerFactory.getLogger(ClusterSearch.class);

    private final MemberOptions options;
    private final MemberDependencies dependencies;
    private final MembershipFiles files;
    private final PeerSurvey survey;
    private final WaitLog log;

    private final Callers callers = new Callers();
    private volatile PeerState state;
    private volatile boolean tokenIsNeeded;
    private long rounds;
    private volatile String waitingFor = "asking the listed members";
    private CompletableFuture<Void> admission = CompletableFuture.allOf();

    ClusterSearch(MemberOptions options, MemberDependencies dependencies) throws IOException, BootException {
        this.options = options;
        this.dependencies = dependencies;
        if (!options.listedUrls().containsKey(options.name())) {
            throw new BootException("--members does not list this member's --name, " + options.name());
        }
        files = new MembershipFiles(options.directory(), dependencies.disk());
        survey = new PeerSurvey(
                ClusterLookup.transports(dependencies, "--members is set").requests(), options.inquiryTimeout());
        log = new WaitLog(
                dependencies.clock(),
                reason -> LOG.warn("this member has no data, and looks for its cluster: {}", reason));
        OptionalLong kept = files.newId(options.name());
        state = state(kept.isPresent() ? kept.getAsLong() : drawId(), 0);
    }

    /** Returns the JSON with which this member answers a request for {@link PeerState#PATH}. Any thread. */
    public String report(HttpRequest request) {
        callers.called(request, state.listed());
        return state.json(tokenIsNeeded);
    }

    /** Any thread. */
    public String waitingFor() {
        return waitingFor;
    }

    /** Runs the search to its end, and reports what it waits for after each round. */
    public ListedPlace await(BooleanSupplier closing, Consumer<String> progress) throws IOException, BootException {
        StartWaits waits = new StartWaits(dependencies.discovery(), closing);
        waits.awaitPorts();
        while (true) {
            Optional<ListedPlace> found = decide(waits.await(ask()));
            if (found.isPresent()) {
                return found.get();
            }
            progress.accept(waitingFor);
            waits.pause(PAUSE_MILLIS);
        }
    }

    public CompletableFuture<List<PeerSurvey.Answer>> ask() {
        return survey.ask(state.listed().values(), state)
                .thenCombine(callers.ask(survey, state), (answers, done) -> answers);
    }

    /** Acts on the answers of {@link #ask}, and returns empty if another round is needed. */
    public Optional<ListedPlace> decide(List<PeerSurvey.Answer> answers) throws IOException, BootException {
        boolean hasSetAside = dependencies.disk().list(options.directory().root()).stream()
                .anyMatch(name -> name.equals(DataLayout.SET_ASIDE) || name.startsWith(ObsoleteData.GIVEN_UP));
        Set<Fact> facts = EnumSet.noneOf(Fact.class);
        if (hasSetAside) {
            facts.add(Fact.HAS_SET_ASIDE);
        }
        if (options.initialClusterState().equals("existing")) {
            facts.add(Fact.EXPECTS_CLUSTER);
        }
        state = state(state.id(), state.clusterId());
        View view = new View(
                View.Mode.LIST, state, facts, answers, id -> View.Link.NONE, List.of(), callers.states(), null);
        tokenIsNeeded = ClusterToken.isNeededBy(answers, state.token());
        rounds++;
        if (!view.states(PeerState::hasData).isEmpty()) {
            // The cluster exists, so the request must not count if that loses its data later.
            files.deleteBootstrapRequest();
            state = state(state.id(), 0);
        }
        Step step = Planner.next(view);
        String problem = step.problem();
        if (step instanceof Step.Begin begin) {
            if (begin.place().founds()) {
                if (rounds <= LISTENING_ROUNDS
                        && view.states(PeerState::hasData).isEmpty()) {
                    state = state(state.id(), begin.place().cluster().id());
                    return Optional.empty();
                }
                state = state(state.id(), begin.place().cluster().id());
                LOG.info("all listed members have reported that they have no data; bootstrapping a new cluster");
            }
            return Optional.of(begin.place());
        } else if (step instanceof Step.Refuse) {
            throw new BootException(problem);
        } else if (step instanceof Step.Propose proposal) {
            state = state(state.id(), proposal.clusterId());
        } else if (step instanceof Step.DrawId) {
            state = state(drawId(), 0);
            problem = "its earlier attempt to join has ended";
        } else if (step instanceof Step.AskToJoin ask) {
            if (!admission.isDone()) {
                return Optional.empty();
            }
            problem = admission
                    .handle((done, refusal) -> refusal == null ? ask.problem() : PeerSurvey.text(refusal))
                    .join();
            admission = survey.post(List.of(ask.url()), PeerSurvey.JOIN_PATH, state);
        }
        waitingFor = problem;
        log.waitingFor(problem);
        return Optional.empty();
    }

    private long drawId() throws IOException {
        long id = MemberIds.draw(dependencies.random());
        files.setNewId(id, options.name());
        return id;
    }

    private PeerState state(long id, long proposedClusterId) {
        return new PeerState(
                new ClusterMember(id, options.advertisePeerUrls(), true, options.name(), List.of()),
                options.initialClusterToken(),
                "",
                PeerState.Phase.EMPTY,
                0,
                proposedClusterId,
                ClusterLookup.highest(options.requestedRelease()).toString(),
                0,
                List.of(),
                List.of(),
                Removal.NONE,
                PeerState.Details.withoutData(
                        options.listedUrls(),
                        options.directory().forceRequest().toAbsolutePath().toString(),
                        files.hasBootstrapRequest()));
    }
}
