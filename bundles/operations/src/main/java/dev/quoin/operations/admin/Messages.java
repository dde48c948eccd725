package dev.quoin.operations.admin;

import dev.quoin.api.backend.InstalledBackend;
import dev.quoin.api.operations.BundleState;
import dev.quoin.api.operations.FeatureState;
import dev.quoin.api.operations.MemberState;
import dev.quoin.api.operations.Step;
import dev.quoin.api.server.FilterState;
import dev.quoin.rpc.admin.Backend;
import dev.quoin.rpc.admin.Bundle;
import dev.quoin.rpc.admin.Feature;
import dev.quoin.rpc.admin.Filter;
import dev.quoin.rpc.admin.OperationEvent;
import dev.quoin.rpc.admin.Provider;
import dev.quoin.rpc.admin.StatusResponse;
import java.util.Locale;

/** Converts the API's records to the admin service's protobuf messages. */
final class Messages {
    private Messages() {}

    static StatusResponse.Builder status(MemberState member) {
        MemberState.Figures figures = member.figures();
        return StatusResponse.newBuilder()
                .setName(member.name())
                .setVersion(member.version())
                .setDataDir(member.dataDirectory())
                .setReady(member.ready())
                .setReason(member.reason())
                .setMemberId(id(figures.memberId()))
                .setLeaderId(id(figures.leaderId()))
                .setTerm(figures.term())
                .setAppliedIndex(figures.appliedIndex())
                .setRevision(figures.revision())
                .setSizeOnDisk(figures.sizeOnDisk())
                .setSizeInUse(figures.sizeInUse())
                .setBackend(member.backend())
                .addAllMissing(member.missing());
    }

    private static String id(long id) {
        return id == 0 ? "" : Long.toHexString(id);
    }

    static Bundle bundle(BundleState state) {
        return Bundle.newBuilder()
                .setName(state.name())
                .setVersion(state.version())
                .setState(state.condition().name().toLowerCase(Locale.ROOT))
                .setReason(state.reason())
                .setUpdated(state.updated())
                .build();
    }

    /** @param updated whether its bundle runs from another jar than the one that was installed */
    static Provider provider(dev.quoin.api.providers.Provider provider, boolean updated) {
        return Provider.newBuilder()
                .setService(provider.service().label())
                .setBundle(provider.bundle())
                .setVersion(provider.version())
                .setRanking(provider.ranking())
                .setRole(provider.role().name().toLowerCase(Locale.ROOT))
                .setOwn(provider.isOwn() && !updated)
                .build();
    }

    static Filter filter(FilterState state) {
        return Filter.newBuilder()
                .setBundle(state.bundle())
                .setName(state.name())
                .setRequired(state.required())
                .setState(state.condition().name().toLowerCase(Locale.ROOT))
                .setProblem(state.problem())
                .setCalls(state.calls())
                .setRefusals(state.refusals())
                .setNanos(state.nanos())
                .build();
    }

    static Backend backend(InstalledBackend engine) {
        return Backend.newBuilder()
                .setName(engine.name())
                .setActive(engine.active())
                .setDurable(engine.durable())
                .setSizeOnDisk(engine.sizeOnDisk())
                .setSizeInUse(engine.sizeInUse())
                .build();
    }

    static Feature feature(FeatureState state) {
        return Feature.newBuilder()
                .setName(state.name())
                .setInstalled(state.installed())
                .build();
    }

    static OperationEvent event(Step step) {
        return OperationEvent.newBuilder()
                .setOperation(step.operation())
                .setStep(step.text())
                .setOutcome(OperationEvent.Outcome.valueOf(step.outcome().name()))
                .setAdvice(step.advice())
                .setKeys(step.amount().keys())
                .setKeysTotal(step.amount().keysTotal())
                .setBytes(step.amount().bytes())
                .setBytesPerSecond(step.amount().bytesPerSecond())
                .setMillisLeft(step.amount().millisLeft())
                .setElapsedMillis(step.elapsedMillis())
                .build();
    }
}
