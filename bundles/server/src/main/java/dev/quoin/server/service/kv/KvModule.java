package dev.quoin.server.service.kv;

import dev.quoin.api.server.CompatibilityLevel;
import dev.quoin.server.apply.SlowRequests;
import dev.quoin.server.apply.TxnApplier;
import dev.quoin.server.config.MemberOptions;
import dev.quoin.server.membership.DefaultRetention;
import dev.quoin.server.service.MemberContext;
import dev.quoin.server.service.RequestPipeline;

/** Builds the KV and Watch services, and runs automatic compaction. */
public final class KvModule {

    private final KeyValues keyValues;
    private final Watches watches;
    private final AutoCompaction autoCompaction;
    private final StoreGrowth growth;
    private final RetentionChoice choice;
    private final DefaultRetention recorded;

    public KvModule(MemberContext member, RequestPipeline pipeline, TxnApplier txns, SlowRequests slow) {
        keyValues = new KeyValues(
                member::keyValues,
                member.applied(),
                pipeline.proposals(),
                pipeline.reads(),
                pipeline.guard(),
                member.headers(),
                txns,
                pipeline.quotaCheck(),
                pipeline.workers(),
                slow);
        watches = new Watches(
                listener -> member.current()
                        .watch(listener, () -> member.membership().appliesFrom(CompatibilityLevel.V3_5)),
                pipeline.guard());
        autoCompaction = new AutoCompaction(
                pipeline.timer(),
                retention -> new Compactor(
                        retention,
                        member.loop(),
                        () -> member.keyValues().revision(),
                        pipeline.proposals(),
                        member.clock()));
        growth = new StoreGrowth(member, pipeline, autoCompaction);
        choice = new RetentionChoice(member, pipeline.proposals());
        recorded = member.membership().defaultRetention();
    }

    /** See {@link RetentionChoice#decide}. */
    public void caughtUp(boolean foundedFromList) {
        choice.decide(foundedFromList);
    }

    /** Looks after the store's history. Call it every second while the member serves. */
    public void tend() {
        choice.propose();
        autoCompaction.defaultToAuto(recorded.isAuto());
        growth.run();
    }

    /** See {@link StoreGrowth#reusesFreedSpace}. */
    public boolean reusesFreedSpace() {
        return growth.reusesFreedSpace();
    }

    public StoreGrowth growth() {
        return growth;
    }

    /** Schedules automatic compaction with these settings, which replace any earlier ones. */
    public void scheduleCompaction(MemberOptions.Compaction settings) {
        autoCompaction.configure(settings.mode(), settings.retention());
    }

    public KeyValues keyValues() {
        return keyValues;
    }

    public Watches watches() {
        return watches;
    }
}
