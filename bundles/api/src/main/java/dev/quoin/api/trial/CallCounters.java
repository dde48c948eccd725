package dev.quoin.api.trial;

import java.util.List;
import org.osgi.annotation.versioning.ProviderType;

/** A service of each bundle that passes requests to plugins. It is thread-safe, and does not block. */
@ProviderType
public interface CallCounters {
    /** Returns a counter for each running plugin. A plugin that starts again gets a new counter. */
    List<CallCounter> counters();
}
