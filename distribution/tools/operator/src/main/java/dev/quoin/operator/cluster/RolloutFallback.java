package dev.quoin.operator.cluster;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.quoin.operator.model.ClusterSpec;
import dev.quoin.operator.model.InvalidSpecException;
import dev.quoin.operator.plan.ClusterState;
import dev.quoin.operator.plan.Findings.V2Data;
import dev.quoin.operator.plan.Readiness;
import dev.quoin.operator.plan.Step;
import io.fabric8.kubernetes.api.model.HasMetadata;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Decides when a pass uses the last completed spec instead of the current one: while a rollout is stopped, and a member has to be
 * restarted or replaced. A voter that left to make room for its successor is not replaced so, since it would then leave again.
 */
record RolloutFallback(Observation seen, ClusterState state) {
    /** All annotations of a resource share 256 KiB, and kubectl keeps a copy of the spec there too. */
    private static final int SPEC_CHARS_MAX = 32 << 10;

    private static final ObjectMapper JSON = new ObjectMapper();

    /** Writes what later passes need to know into the cluster's annotations. Call it before the step runs. */
    void remember(Step step, ClusterObjects objects) {
        if (step instanceof Step.RemoveMember remove && remove.cause() == Step.Cause.DEAD && state.upgrading()) {
            objects.annotate(seen.cluster(), Map.of(Labels.VOTER_LOST, "true"));
        } else if (voterLost() && state.quorum() && state.active().size() >= state.size()) {
            objects.annotate(seen.cluster(), Map.of(Labels.VOTER_LOST, "false"));
        }
        String spec = String.valueOf(seen.cluster().getSpec());
        if (Readiness.of(state).ready()
                && spec.length() <= SPEC_CHARS_MAX
                && !spec.equals(Labels.annotation(seen.cluster(), Labels.COMPLETED_SPEC))) {
            objects.annotate(seen.cluster(), Map.of(Labels.COMPLETED_SPEC, spec));
        }
    }

    /** Returns the observation under the completed spec, if that is to be used in place of the step of a stopped rollout. */
    Optional<Observation> insteadOf(Step step) {
        return completedSpec()
                .filter(spec -> witnesses(step).anyMatch(member -> builtFrom(spec, member)))
                .map(spec ->
                        new Observation(seen.cluster(), spec, seen.pods(), seen.claims(), seen.survey(), V2Data.SAFE));
    }

    /** The pods or claims of which one must match the completed spec. There are none if nothing needs a repair. */
    private Stream<? extends HasMetadata> witnesses(Step step) {
        if (voterLost() && state.quorum() && state.upgrading() && state.active().size() < state.size()) {
            return state.active().stream()
                    .flatMap(member -> Stream.ofNullable(seen.pods().get(member.name())));
        }
        if (step instanceof Step.RestartMember restart) {
            return Stream.ofNullable(seen.claims().get(restart.name()));
        }
        return step instanceof Step.DeletePod delete
                ? Stream.ofNullable(seen.claims().get(delete.name()))
                : Stream.empty();
    }

    private boolean builtFrom(ClusterSpec spec, HasMetadata member) {
        Map<String, String> expected = new MemberPods(seen.cluster(), spec).annotations();
        return MemberPods.level(member).equals(spec.members().level())
                && Stream.of(Labels.IMAGE, Labels.TEMPLATE)
                        .allMatch(key -> Labels.annotation(member, key).equals(expected.get(key)));
    }

    private boolean voterLost() {
        return Labels.annotation(seen.cluster(), Labels.VOTER_LOST).equals("true");
    }

    /** The author of the resource can edit the annotation, so it is validated like a spec. */
    private Optional<ClusterSpec> completedSpec() {
        try {
            String json = Labels.annotation(seen.cluster(), Labels.COMPLETED_SPEC);
            return Optional.of(seen.spec()
                    .withMembersOf(
                            ClusterSpec.parse(JSON.readTree(json), seen.spec().defaults())));
        } catch (JsonProcessingException | InvalidSpecException unusable) {
            return Optional.empty();
        }
    }
}
