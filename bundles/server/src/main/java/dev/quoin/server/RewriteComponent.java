package dev.quoin.server;

import dev.quoin.api.providers.DirectoryRewrite;
import dev.quoin.api.providers.LogSegments;
import java.io.IOException;
import org.jspecify.annotations.Nullable;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ReferenceCardinality;

/** Offers the rewrite of the running member's directory. */
@Component
public final class RewriteComponent implements DirectoryRewrite {

    private final MemberComponent member;

    /** Absent if a third party's WAL has replaced Quoin's. */
    @Reference(cardinality = ReferenceCardinality.OPTIONAL)
    private volatile @Nullable LogSegments segments;

    @Activate
    public RewriteComponent(@Reference MemberComponent member) {
        this.member = member;
    }

    @Override
    public Rest begin() throws IOException {
        EtcdServer server = member.status().running();
        LogSegments present = segments;
        if (server == null || !server.ready()) {
            throw new IOException("the member is not serving");
        } else if (server.integrity().suspect()) {
            // The old checkpoint and WAL may be all that the store can be rebuilt from.
            throw new IOException("the member's data may be damaged; rebuild the member first");
        } else if (present == null) {
            throw new IOException("the WAL is not Quoin's, so its files cannot be rewritten");
        }
        return listener -> new Rewrite(server, present, listener).run();
    }
}
