package dev.quoin.operator.cluster;

import dev.quoin.operator.cluster.EtcdAdmin.Report;
import dev.quoin.operator.model.ClusterSpec;
import dev.quoin.operator.model.EtcdCluster;
import dev.quoin.operator.model.InvalidSpecException;
import dev.quoin.operator.model.MemberImage;
import dev.quoin.operator.plan.ClusterState;
import dev.quoin.operator.plan.ClusterState.Feature;
import dev.quoin.operator.plan.Findings;
import dev.quoin.operator.plan.MemberChecks;
import dev.quoin.rpc.etcdserverpb.Member;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.Pod;
import java.time.Instant;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** The pods, claims and members of a cluster in one pass, by name. */
record Observation(
        EtcdCluster cluster,
        ClusterSpec spec,
        Map<String, Pod> pods,
        Map<String, PersistentVolumeClaim> claims,
        EtcdAdmin.Survey survey,
        Findings.V2Data v2Data) {

    private static final Pattern FIRST_LABEL = Pattern.compile("https?://([a-z0-9-]+)\\..*");
    private static final Pattern REJECTION = Pattern.compile("([0-9a-f]{1,16}) (\\d{1,18}) (.*)");

    ClusterState state(boolean bootstrapped, Instant now) {
        MemberPods template = new MemberPods(cluster, spec);
        Map<String, ClusterState.Pod> podStates = new TreeMap<>();
        pods.forEach((name, pod) -> podStates.put(name, PodStates.of(pod, spec, template, now)));
        Map<String, ClusterState.Claim> claimStates = new TreeMap<>();
        claims.forEach((name, claim) -> claimStates.put(name, claimState(claim, template)));
        Optional<Report> view = survey.reports().values().stream()
                .filter(report -> !report.members().isEmpty())
                .max(Comparator.comparing(Report::linearizable)
                        .thenComparing(report -> report.id() == report.leader()));
        List<ClusterState.Member> members = view.stream()
                .flatMap(report -> report.members().stream().map(member -> member(member, report.leader(), template)))
                .sorted(Comparator.comparing(ClusterState.Member::name))
                .toList();
        boolean quorum = view.filter(Report::linearizable).isPresent() && !split();
        return new ClusterState(
                spec.size(),
                bootstrapped,
                quorum,
                members,
                podStates,
                claimStates,
                features(),
                Set.of(),
                new Findings(
                        survey.checks(),
                        alarms(),
                        rejection(),
                        v2Data,
                        spec.variable("ETCD_DEPLOY_OPTIONAL").matches("(?i)true|t|1")));
    }

    /** A member without a quorum may know of alarms that have ended, so it counts only if none has a quorum. */
    private List<Findings.Alarm> alarms() {
        boolean quorum = survey.reports().values().stream().anyMatch(Report::linearizable);
        return survey.reports().values().stream()
                .filter(report -> report.linearizable() || !quorum)
                .flatMap(report -> report.alarms().stream())
                .distinct()
                .sorted(Comparator.comparing(Findings.Alarm::type).thenComparingLong(Findings.Alarm::memberId))
                .toList();
    }

    private Findings.Rejection rejection() {
        Matcher recorded = REJECTION.matcher(Labels.annotation(cluster, Labels.REJECTED));
        if (!recorded.matches()) {
            return Findings.Rejection.NONE;
        }
        boolean sameSpec = Long.parseLong(recorded.group(2)) == Labels.generation(cluster);
        return new Findings.Rejection(Long.parseUnsignedLong(recorded.group(1), 16), sameSpec ? recorded.group(3) : "");
    }

    /** The Raft term of the members that have a quorum, or 0. */
    long term() {
        return survey.reports().values().stream()
                .filter(Report::linearizable)
                .mapToLong(Report::term)
                .max()
                .orElse(0);
    }

    /** That of the members that have a quorum, in hexadecimal. */
    Optional<String> clusterId() {
        return survey.reports().values().stream()
                .filter(Report::linearizable)
                .findFirst()
                .map(report -> Long.toHexString(report.clusterId()));
    }

    /**
     * Whether two members with a quorum list different members. That is either a change in progress or two clusters, and
     * neither list may be the reason to delete a pod.
     */
    private boolean split() {
        return survey.reports().values().stream()
                        .filter(Report::linearizable)
                        .map(report ->
                                report.members().stream().map(Member::getID).collect(Collectors.toSet()))
                        .distinct()
                        .count()
                > 1;
    }

    private ClusterState.Claim claimState(PersistentVolumeClaim claim, MemberPods template) {
        return new ClusterState.Claim(
                Labels.annotation(claim, Labels.SEED)
                                .equals(cluster.getMetadata().getUid())
                        || Labels.annotation(claim, Labels.FOUNDING).equals("true"),
                claim.getSpec().getVolumeName() != null,
                template.outdated(claim));
    }

    /** A member has no name before it starts, but its peer URL tells its pod. */
    private ClusterState.Member member(Member member, long leader, MemberPods template) {
        String url = member.getPeerURLsCount() == 0 ? "" : member.getPeerURLs(0);
        Matcher host = FIRST_LABEL.matcher(url);
        boolean own = host.matches() && template.peerUrl(host.group(1)).equals(url);
        boolean named = !own && (pods.containsKey(member.getName()) || claims.containsKey(member.getName()));
        String name = own ? host.group(1) : named ? member.getName() : Long.toHexString(member.getID());
        Report report = survey.reports().get(name);
        boolean healthy = report != null
                && report.id() == member.getID()
                && (member.getIsLearner() ? report.leader() != 0 : report.linearizable());
        return new ClusterState.Member(
                name,
                member.getID(),
                member.getIsLearner(),
                !member.getName().isEmpty(),
                healthy,
                member.getID() == leader,
                !own && !named);
    }

    private Set<Feature> features() {
        int minor = lowestMinor().orElse(Integer.MAX_VALUE);
        Set<Feature> features = EnumSet.noneOf(Feature.class);
        if (minor >= 3) {
            features.add(Feature.LEADER_TRANSFER);
        }
        if (minor >= 4) {
            features.add(Feature.LEARNERS);
        }
        return features;
    }

    private OptionalInt lowestMinor() {
        return survey.reports().values().stream()
                .flatMapToInt(report -> MemberImage.minorOf(report.version()).stream())
                .min();
    }

    /** Called before a member is added, when all members have reported their versions. */
    void checkVersionChange() throws InvalidSpecException {
        String level = spec.members().level();
        boolean changed =
                pods.values().stream().noneMatch(pod -> MemberPods.level(pod).equals(level));
        OptionalInt target = MemberImage.minorOf(level);
        OptionalInt running = lowestMinor();
        if (!changed || target.isEmpty() || running.isEmpty()) {
            return;
        }
        int from = running.getAsInt();
        if (target.getAsInt() < from) {
            throw new InvalidSpecException(
                    spec.levelField(),
                    "cannot downgrade from 3." + from + " to " + level + "; apply the previous value");
        }
        if (target.getAsInt() > from + 1) {
            throw new InvalidSpecException(
                    spec.levelField(),
                    "cannot skip a minor version; upgrade from 3." + from + " to 3." + (from + 1) + " first");
        }
    }

    /** The first known reason why a pod does not serve. A pod that the given text names comes first. */
    Optional<String> problem(String about) {
        return pods.entrySet().stream()
                // With a quorum, the pod of a member that has just been removed explains nothing.
                .filter(pod -> term() == 0 || !pod.getValue().isMarkedForDeletion() || listed(pod.getKey()))
                .sorted(Comparator.comparing(pod -> !about.contains(pod.getKey())))
                .flatMap(pod -> PodProblems.describe(pod.getValue())
                        .or(() -> survey.checks()
                                .getOrDefault(pod.getKey(), MemberChecks.PASSED)
                                .failure())
                        .or(() -> Optional.ofNullable(survey.errors().get(pod.getKey())))
                        .filter(problem -> !about.contains(problem))
                        .map(problem -> "pod " + pod.getKey() + ": " + problem)
                        .stream())
                .findFirst();
    }

    private boolean listed(String name) {
        return survey.reports().values().stream()
                .flatMap(report -> report.members().stream())
                .anyMatch(member -> member.getName().equals(name));
    }
}
