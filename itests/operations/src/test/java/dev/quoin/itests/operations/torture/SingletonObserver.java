package dev.quoin.itests.operations.torture;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.itests.operations.GuardBundle;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Asks each member whether the singleton component is active in it. A leader is progress; a token that two have is a violation. */
final class SingletonObserver extends Client {
    private static final long PAUSE_MILLIS = 250;
    private static final String LEADS = "leads with ";

    private final List<Node> nodes;
    private final Connections connections;
    private final Map<Long, Node> owners = new HashMap<>();
    private final Map<Node, Long> lastTokens = new HashMap<>();

    SingletonObserver(List<Node> nodes, Connections connections) {
        super("singleton");
        this.nodes = nodes;
        this.connections = connections;
    }

    @Override
    void step() throws InterruptedException {
        for (Node node : nodes) {
            String answer = ask(node);
            if (answer.startsWith(LEADS)) {
                long token = Long.parseLong(answer.substring(LEADS.length()));
                assertThat(owners.computeIfAbsent(token, first -> node))
                        .as("the member with token " + token)
                        .isEqualTo(node);
                assertThat(token).as("the token of " + node).isGreaterThanOrEqualTo(lastTokens.getOrDefault(node, 0L));
                lastTokens.put(node, token);
                succeeded();
            }
        }
        Thread.sleep(PAUSE_MILLIS);
    }

    private String ask(Node node) throws InterruptedException {
        try {
            return connections.page(node, GuardBundle.LEADER_PATH);
        } catch (IOException down) {
            return "";
        }
    }
}
