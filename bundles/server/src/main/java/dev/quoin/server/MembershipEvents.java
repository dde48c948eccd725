package dev.quoin.server;

import dev.quoin.server.admission.AutomaticMembership;

/** Carries out what {@link AutomaticMembership} decides about a run. */
record MembershipEvents(EtcdServer server, MemberEvents.Observer observer) implements AutomaticMembership.Listener {

    @Override
    public void serves(boolean now) {
        if (now) {
            observer.ready();
        } else {
            server.services().kv().watches().endAll();
            server.state().tree().endWatches();
            observer.apart();
        }
    }

    @Override
    public void removed() {
        server.removed();
    }

    @Override
    public void reopen() {
        observer.reopen();
    }

    @Override
    public void failed(Throwable cause) {
        observer.fatal(cause);
    }
}
