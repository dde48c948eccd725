package dev.quoin.server;

import java.util.function.Consumer;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;

/** Lets the application that embeds the member, which shares only the JDK's types with it, say how far the member has got with leaving. */
@Component(property = "quoin.role=departure")
public final class DepartureComponent implements Consumer<String> {
    private final MemberComponent member;

    @Activate
    public DepartureComponent(@Reference MemberComponent member) {
        this.member = member;
    }

    /** Takes {@code leaving}, {@code left}, or the empty string if the member stays. It blocks until that is on the disk. */
    @Override
    public void accept(String state) {
        EtcdServer server = member.status().running();
        if (server != null) {
            server.services().automatic().files().recordLeaving(state);
        }
    }
}
