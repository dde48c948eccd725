package dev.quoin.proxy.v2;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.client.ClientTls;
import dev.quoin.proxy.host.Network;
import dev.quoin.proxy.http.HttpBackends;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(60)
final class MemberRefreshTest {

    @Test
    void keepsTheLastListUntilAValidOneArrives(@TempDir Path data) throws Exception {
        Director director = new Director(5_000, () -> 0);
        try (Network network = new Network("test", 1);
                ServerSocket peer = new ServerSocket(0, 5, InetAddress.getLoopbackAddress())) {
            peer.setSoTimeout(60_000);
            String url = "http://127.0.0.1:" + peer.getLocalPort();
            director.replace(List.of(url));
            HttpBackends peers =
                    new HttpBackends(network, ClientTls.system(), new HttpBackends.Timeouts(0, 0, 0), Map.of());
            String valid = "[{\"peerURLs\":[\"%s\"],\"clientURLs\":[\"http://a:1\",\"http://b:1\"]}]".formatted(url);
            try (MemberRefresh refresh = new MemberRefresh(peers, ClusterFile.in(data), director, List.of(url))) {
                refresh.start(1);
                for (String body : List.of("[{", "[1]", "[]", valid)) {
                    try (Socket request = peer.accept()) {
                        assertThat(director.available()).hasSize(1);
                        answer(request, body);
                    }
                }
                // The next request shows that the last answer has been applied.
                peer.accept().close();
                assertThat(director.available()).hasSize(2);
            }
        }
    }

    private static void answer(Socket request, String body) throws IOException {
        BufferedReader in = new BufferedReader(new InputStreamReader(request.getInputStream(), UTF_8));
        assertThat(in.lines().takeWhile(line -> !line.isEmpty()).toList()).contains("GET /members HTTP/1.1");
        String head = "HTTP/1.1 200 OK\r\nConnection: close\r\nContent-Length: " + body.length() + "\r\n\r\n";
        request.getOutputStream().write((head + body).getBytes(UTF_8));
    }
}
