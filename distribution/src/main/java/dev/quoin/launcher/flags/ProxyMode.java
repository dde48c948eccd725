package dev.quoin.launcher.flags;

import dev.quoin.common.datadir.DataLayout;
import dev.quoin.settings.flags.Settings;
import java.nio.file.Files;
import java.nio.file.Path;

/** Whether {@code etcd} without a command runs a member or the v2 proxy. As in etcd, a used data directory decides. */
public final class ProxyMode {
    private ProxyMode() {}

    public static boolean isProxy(Settings settings) throws Refusal {
        Path data = Path.of(settings.text("data-dir"));
        boolean member = Files.isDirectory(data.resolve(DataLayout.MEMBER));
        boolean proxy = Files.isDirectory(data.resolve("proxy"));
        if (member && proxy) {
            throw new Refusal(
                    Refusal.Form.FATAL,
                    "invalid datadir; both member and proxy directories exist in " + data
                            + "; move away the one that is not needed, or use another --data-dir");
        }
        if (proxy && !hasProxy(settings)) {
            throw new Refusal(
                    Refusal.Form.FATAL,
                    data
                            + " belongs to a v2 proxy, which etcd 3.6 removed; use --compatibility-level=3.5 or another --data-dir");
        }
        return proxy || (!member && !settings.text("proxy").equals("off"));
    }

    /** Whether a member that finds its discovered cluster full becomes a proxy. */
    public static boolean fallsBack(Settings settings) {
        return hasProxy(settings)
                && !settings.text("discovery").isEmpty()
                && settings.text("discovery-fallback").equals("proxy");
    }

    /** A proxy advertises no client URLs, so they are not required where one may result. */
    static boolean mayBeProxy(Settings settings) {
        return !settings.text("proxy").equals("off") || fallsBack(settings);
    }

    private static boolean hasProxy(Settings settings) {
        return settings.table().get("proxy").knownAt(settings.level());
    }
}
