package example;

import dev.quoin.client.Client;
import dev.quoin.client.Ownership;
import dev.quoin.client.PrefixCache;
import dev.quoin.embedded.EmbeddedMember;
import jakarta.servlet.ServletException;
import jakarta.servlet.annotation.WebServlet;
import jakarta.servlet.http.HttpServlet;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;
import java.nio.file.Path;

/** Counts visits. It starts and stops on Tomcat's threads, and calls from them. With {@code shop.data} it embeds its member. */
@WebServlet(urlPatterns = "/visits", loadOnStartup = 1)
public class Visits extends HttpServlet {
    private EmbeddedMember member;
    private Client client;
    private PrefixCache cache;

    @Override
    public void init() {
        String url = System.getProperty("shop.url");
        String data = System.getProperty("shop.data");
        if (data == null) {
            client = Client.builder().endpoints(url).build();
        } else {
            member = EmbeddedMember.builder()
                    .dataDirectory(Path.of(data))
                    .clientUrls(url)
                    .peerUrls(System.getProperty("shop.peer"))
                    .start();
            member.ready().join();
            member.checkReadiness().join();
            member.warnings();
            client = member.client();
        }
        cache = client.cache("visits").start();
    }

    @Override
    protected void doGet(HttpServletRequest request, HttpServletResponse response) throws IOException, ServletException {
        try (Ownership lock = client.mutex("lock").lock()) {
            lock.put("visits", "v").join();
            response.getWriter().print(client.get("visits").join().orElseThrow().getVersion());
        } catch (InterruptedException e) {
            throw new ServletException(e);
        }
    }

    /** It leaves the cache to the client. */
    @Override
    public void destroy() {
        if (member == null) {
            client.close();
        } else {
            member.close();
        }
    }
}
