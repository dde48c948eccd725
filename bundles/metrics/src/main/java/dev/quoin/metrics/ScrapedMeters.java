package dev.quoin.metrics;

import dev.quoin.api.endpoint.HttpHandler;
import dev.quoin.api.endpoint.HttpRequest;
import dev.quoin.api.endpoint.HttpResponder;
import dev.quoin.os.SystemFiles;
import java.nio.file.Path;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;

/** The meters of all bundles, and the page {@code /metrics} that shows them. */
@Component(
        service = {ScrapedMeters.class, HttpHandler.class},
        property = {
            HttpHandler.PATHS + "=/metrics",
            HttpHandler.LISTENERS + "=client",
            HttpHandler.LISTENERS + "=metrics"
        })
public final class ScrapedMeters implements HttpHandler {

    private static final Path PROC = SystemFiles.proc("");

    final Registry registry = new Registry();
    private final MetricsPage page = new MetricsPage(registry, PROC);

    /** Wires; nothing is read before the first scrape. */
    @Activate
    public ScrapedMeters() {}

    /** Metrics are scraped while the member starts. */
    @Override
    public boolean waitsForMember(HttpRequest head) {
        return false;
    }

    @Override
    public void handle(HttpRequest request, HttpResponder responder) {
        page.answer(request, responder);
    }
}
