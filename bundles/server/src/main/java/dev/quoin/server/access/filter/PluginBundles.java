package dev.quoin.server.access.filter;

import java.util.Map;
import java.util.Set;

/** What the framework knows of the bundles that provide one kind of plugin. Bundles are named by their symbolic names. Any thread. */
public interface PluginBundles {

    /** The state of a bundle whose plugin is not registered. */
    enum Status {
        /** It is uninstalled, or is an authenticator's and was stopped by Quoin's command. */
        REMOVED,
        /** It is an authenticator's, is not active, and the framework is not going to start it. */
        STOPPED,
        /** It is a filter's, and is stopped or cannot be resolved. */
        INACTIVE,
        /** It is starting or stopping, the framework is going to start it, or the framework is stopping. */
        CHANGING,
        /** It is active, and has a filter's component that lacks its configuration. */
        UNCONFIGURED,
        /** It is active, and has a plugin's component that waits for a service, is being activated, or has failed. */
        WAITING,
        /** It is active, and has no such component. */
        RUNNING
    }

    String name(long bundleId);

    boolean isActive(String bundle);

    /** Whether Quoin is updating or starting bundles, so that any service may be gone for a moment. */
    boolean updating();

    /** Notes that a bundle's plugin has left. If it was idle, the bundle declares none for as long as it is stopped. */
    void left(String bundle, boolean idle);

    /** May block. {@code bound} has the ids of the components that the member has bound. */
    Status status(String bundle, Set<Long> bound);

    /** The plugins that bundles declare and that are not bound yet. May block. */
    Map<PluginId, Selection> declared(Set<Long> bound);

    /** For a member outside a framework: a plugin that is unregistered is gone. */
    class None implements PluginBundles {
        @Override
        public String name(long bundleId) {
            return "bundle-" + bundleId;
        }

        @Override
        public boolean isActive(String bundle) {
            return true;
        }

        @Override
        public boolean updating() {
            return false;
        }

        @Override
        public void left(String bundle, boolean idle) {}

        @Override
        public Status status(String bundle, Set<Long> bound) {
            return Status.REMOVED;
        }

        @Override
        public Map<PluginId, Selection> declared(Set<Long> bound) {
            return Map.of();
        }
    }
}
