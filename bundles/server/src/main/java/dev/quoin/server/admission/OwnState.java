package dev.quoin.server.admission;

import com.google.protobuf.ByteString;
import dev.quoin.api.auth.AuthStore;
import dev.quoin.api.endpoint.HttpRequest;
import dev.quoin.api.mvcc.CompactedException;
import dev.quoin.api.mvcc.FutureRevisionException;
import dev.quoin.api.mvcc.KeyRange;
import dev.quoin.api.mvcc.RangeContent;
import dev.quoin.api.raft.LogPosition;
import dev.quoin.api.v2store.V2Node;
import dev.quoin.api.v2store.V2Store;
import dev.quoin.common.admission.Silences;
import dev.quoin.rpc.mvccpb.KeyValue;
import dev.quoin.server.admission.PeerSurvey.Answer;
import dev.quoin.server.admission.View.Fact;
import dev.quoin.server.admission.View.Link;
import dev.quoin.server.admission.View.Mode;
import dev.quoin.server.bootstrap.StateChecks;
import dev.quoin.server.config.MemberOptions;
import dev.quoin.server.config.MembershipFiles;
import dev.quoin.server.membership.ClusterMember;
import dev.quoin.server.membership.Fork;
import dev.quoin.server.membership.Membership;
import dev.quoin.server.membership.WriteCounters;
import dev.quoin.server.service.MemberContext;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/** Reads a running member's {@link PeerState} and its {@link View}, and holds what it remembers for them. Any thread. */
final class OwnState {
    private static final ByteString FIRST_KEY = ByteString.copyFrom(new byte[1]);
    private static final String V2_AUTH_ENABLED = "/2/enabled";

    private final MemberContext member;
    private final AuthStore auth;
    private final List<Fork> forks;
    private final List<ClusterMember> founders;
    private final Map<String, String> listed;
    private final PeerSurvey survey;
    private final long process;
    private final Silences silences;
    private volatile Map<Long, Duration> silent = Map.of();
    private final Set<Fact> facts = ConcurrentHashMap.newKeySet();
    private volatile List<PeerState> apartFrom = List.of();
    private volatile List<Answer> answers = List.of();
    private final List<ClusterMember> joining;
    private final Callers callers = new Callers();

    /** For each member that has sent a request, whether one came with a verified peer certificate. */
    private final Map<Long, Boolean> certified = new ConcurrentHashMap<>();

    private volatile boolean tokenIsNeeded;

    /** Listing a large v2 directory is expensive, so that is done only until it has succeeded. */
    private volatile boolean hadV2Data;

    OwnState(MemberContext member, AuthStore auth, MembershipFiles files, boolean restored) throws IOException {
        this.member = member;
        this.auth = auth;
        founders = files.founders(member.clusterId());
        joining = files.joining();
        listed = member.options().listedUrls();
        survey = new PeerSurvey(member.peers(), member.options().inquiryTimeout());
        silences = new Silences(survey.timeout().multipliedBy(6));
        process = member.clock().nanos() ^ Long.reverse(member.clock().wallMillis());
        if (restored && mode() == Mode.LIST && files.forks().isEmpty()) {
            files.setForks(List.of(restoreFork()));
        }
        forks = files.forks();
        set(Fact.LEAVING, files.departure() != MembershipFiles.Departure.NONE);
        set(Fact.JOINING, !joining.isEmpty());
    }

    /** Members that were restored as one cluster have one history. Copies that were each restored as a cluster of one do not. */
    private Fork restoreFork() throws IOException {
        WriteCounters writes = writes();
        long revision = writes.revision();
        boolean alone = member.membership().members().size() == 1;
        long id = alone
                ? member.dependencies().random().nextLong()
                : member.keyValues().runningHash().liveHigh() + revision;
        LogPosition end = member.loop().logEnd();
        WriteCounters before = writes.lessRevisions(revision);
        return new Fork(id, member.id(), end.term(), end.index(), before, revision, checksumOfKeys(), List.of());
    }

    /** The store's running checksum also covers the record that has raised the revision, which differs between two restores of a snapshot. */
    private long checksumOfKeys() throws IOException {
        CRC32C checksum = new CRC32C();
        try (KeyRange all = member.keyValues().openRange(FIRST_KEY, ByteString.EMPTY, 0)) {
            KeyRange.Cursor keys = all.cursor(RangeContent.KEYS);
            for (KeyValue key = keys.next(); key != null; key = keys.next()) {
                checksum.update(key.toByteArray());
            }
            return all.count() << Integer.SIZE | checksum.getValue();
        } catch (CompactedException | FutureRevisionException e) {
            throw new IOException("cannot read the restored keys", e);
        }
    }

    Mode mode() {
        return Mode.of(member.options(), member.dependencies());
    }

    PeerSurvey survey() {
        return survey;
    }

    boolean has(Fact fact) {
        return facts.contains(fact);
    }

    /** Returns whether that is a change. */
    boolean set(Fact fact, boolean holds) {
        return holds ? facts.add(fact) : facts.remove(fact);
    }

    /** Keeps the answers for the next views. They end the silence of each member that is heard, and prolong that of the others. */
    void answered(List<Answer> latest) {
        answers = latest;
        if (!latest.isEmpty()) {
            tokenIsNeeded = ClusterToken.isNeededBy(latest, member.options().initialClusterToken());
        }
        certified.keySet().removeIf(id -> member.membership().member(id) == null);
        set(Fact.ASKED_SINCE_CAUGHT_UP, has(Fact.CAUGHT_UP));
        View view = view(Set.of());
        view.members(view::hears).forEach(heard -> silences.answered(heard.id()));
        silent = view.members(other -> !view.hears(other)).stream()
                .collect(Collectors.toMap(
                        ClusterMember::id,
                        other -> silences.silent(other.id(), member.clock().nanos())));
    }

    void endRound(List<PeerState> stillApartFrom) {
        apartFrom = stillApartFrom;
        set(Fact.OTHER_LEADER, false);
    }

    /** Returns the JSON with which this member answers the request of the process {@code asker}. */
    String report(HttpRequest request, long asker) {
        PeerState state = get(asker);
        if (state.member(asker) != null) {
            certified.merge(asker, isCertified(request), Boolean::logicalOr);
        } else if (mode() == Mode.LIST
                && WriteCounters.NEW.isAtLeast(state.details().writes())) {
            callers.called(request, listed);
        }
        return state.json(tokenIsNeeded);
    }

    /** On the peer port, every verified certificate has a name. */
    static boolean isCertified(HttpRequest request) {
        return !request.commonName().isEmpty();
    }

    /** Returns this member's state for the member {@code asker}. */
    PeerState get(long asker) {
        return get(asker, member.membership().members());
    }

    private PeerState get(long asker, List<ClusterMember> members) {
        MemberOptions options = member.options();
        Membership membership = member.membership();
        LogPosition end = member.loop().logEnd();
        boolean learner = membership.learner(member.id());
        return new PeerState(
                new ClusterMember(member.id(), options.advertisePeerUrls(), learner, options.name(), List.of()),
                options.initialClusterToken(),
                "",
                has(Fact.ADMITS) && !learner ? PeerState.Phase.ADMITTING : PeerState.Phase.RUNNING,
                process,
                member.clusterId(),
                membership.clusterVersion(),
                leader(learner),
                members,
                founders,
                membership.removal(asker),
                new PeerState.Details(
                        end.term(),
                        end.index(),
                        member.applied().get() >= end.index(),
                        has(Fact.CAUGHT_UP),
                        writes(),
                        forks,
                        listed,
                        options.directory().forceRequest().toAbsolutePath().toString(),
                        has(Fact.HAS_SERVED),
                        false));
    }

    /** A learner holds no election, so Raft lets it name a leader that has long been gone. */
    private long leader(boolean isLearner) {
        long leader = member.loop().leader();
        return isLearner && member.transport().activeSince(leader) == 0 ? 0 : leader;
    }

    WriteCounters writes() {
        V2Store tree = member.tree();
        hadV2Data = hadV2Data || StateChecks.holdsV2Data(tree);
        return new WriteCounters(member.keyValues().revision(), auth.state().revision(), hadV2Data ? tree.index() : 0);
    }

    /** Returns the URLs of the listed members and of the recorded ones. */
    List<String> allUrls() {
        return Stream.concat(
                        listed.values().stream(),
                        Addresses.urlsOf(member.membership().members()).stream())
                .toList();
    }

    CompletableFuture<List<Answer>> ask(List<String> urls) {
        return survey.ask(urls, get(member.id()));
    }

    CompletableFuture<Void> askCallers() {
        return callers.ask(survey, get(member.id()));
    }

    /** Returns the view of the last answers. A member that is joining goes by the members that it found, until its log has it. */
    View view(Set<Fact> more) {
        Membership membership = member.membership();
        boolean isNew = has(Fact.JOINING) && membership.member(member.id()) == null;
        return view(isNew ? joining : membership.members(), answers, more, null);
    }

    /** {@code more} are the facts that hold for this view only. */
    View view(List<ClusterMember> members, List<Answer> heard, Set<Fact> more, @Nullable PeerState newcomer) {
        Set<Fact> all = new HashSet<>(facts);
        all.addAll(more);
        if (member.applied().get() == 0) {
            all.add(Fact.NOTHING_APPLIED);
        }
        if (member.dependencies().discovery().replaces()) {
            all.add(Fact.HAS_JOIN_REPLACE);
        }
        if (authenticates()) {
            all.add(Fact.AUTHENTICATES);
        }
        Map<Long, Link> links = new HashMap<>();
        members.forEach(each -> links.put(each.id(), link(each.id())));
        return new View(
                mode(),
                get(member.id(), members),
                all,
                heard,
                id -> links.computeIfAbsent(id, this::link),
                apartFrom,
                callers.states(),
                newcomer);
    }

    private boolean authenticates() {
        V2Node v2 = member.tree().peek(V2_AUTH_ENABLED);
        return auth.state().enabled()
                || member.options().auth().clientCertAuth()
                || (v2 != null && "true".equals(v2.value()));
    }

    private Link link(long id) {
        boolean isOwn = id == member.id();
        return new Link(
                isOwn || member.transport().activeSince(id) != 0,
                !isOwn && member.transport().isReachedBy(id),
                silent.getOrDefault(id, Duration.ZERO),
                member.membership().removal(id),
                !certified.getOrDefault(id, true));
    }
}
