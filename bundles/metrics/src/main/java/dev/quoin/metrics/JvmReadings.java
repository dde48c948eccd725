package dev.quoin.metrics;

import dev.quoin.api.memory.MemoryBudget;
import dev.quoin.api.metrics.Meters;
import java.lang.management.BufferPoolMXBean;
import java.lang.management.GarbageCollectorMXBean;
import java.lang.management.ManagementFactory;

/**
 * What the JVM tells about itself, in place of the {@code go_} families of etcd: those have no honest counterpart. Beans
 * are asked for when the page is first printed, not before: the first use of a bean costs start-up time.
 */
final class JvmReadings {

    void register(Meters meters) {
        String memory = "jvm_memory_used_bytes";
        String memoryHelp = "Memory in use, in bytes.";
        meters.gauge(
                memory,
                memoryHelp,
                () -> ManagementFactory.getMemoryMXBean().getHeapMemoryUsage().getUsed(),
                "area",
                "heap");
        meters.gauge(
                memory,
                memoryHelp,
                () -> ManagementFactory.getMemoryMXBean()
                        .getNonHeapMemoryUsage()
                        .getUsed(),
                "area",
                "nonheap");
        meters.gauge(
                "jvm_memory_max_bytes",
                "Limit of the heap, in bytes.",
                () -> Runtime.getRuntime().maxMemory(),
                "area",
                "heap");
        meters.gauge(
                "jvm_buffer_pool_used_bytes",
                "Memory of direct buffers, in bytes.",
                () -> ManagementFactory.getPlatformMXBeans(BufferPoolMXBean.class).stream()
                        .filter(pool -> pool.getName().equals("direct"))
                        .mapToLong(BufferPoolMXBean::getMemoryUsed)
                        .sum(),
                "pool",
                "direct");
        MemoryBudget budget = MemoryBudget.PROCESS;
        meters.gauge("quoin_memory_budget_bytes", "The memory that clients may make this process hold.", budget::limit);
        meters.gauge("quoin_memory_budget_used_bytes", "The part of the memory budget that is in use.", budget::used);
        meters.gauge(
                "quoin_memory_budget_waiting_calls", "Calls that wait for room in the memory budget.", budget::waiting);
        meters.counter(
                "quoin_memory_budget_refused_total",
                "Requests that were refused or cut off for lack of memory.",
                budget::refusals);
        meters.gauge(
                "jvm_threads_current",
                "Live threads.",
                () -> ManagementFactory.getThreadMXBean().getThreadCount());
        meters.counter(
                "jvm_gc_collections_total",
                "Collections by all collectors.",
                () -> ManagementFactory.getGarbageCollectorMXBeans().stream()
                        .mapToLong(GarbageCollectorMXBean::getCollectionCount)
                        .sum());
        meters.counter(
                "jvm_gc_collection_seconds_total",
                "Time that all collectors took, in seconds.",
                () -> ManagementFactory.getGarbageCollectorMXBeans().stream()
                                .mapToLong(GarbageCollectorMXBean::getCollectionTime)
                                .sum()
                        / 1000.0);
    }
}
