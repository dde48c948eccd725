package dev.quoin.deploy.rollout;

import dev.quoin.deploy.format.Content;
import dev.quoin.deploy.format.DeployException;
import java.util.List;

/** Reads and writes the member's configurations. */
public interface ConfigurationAccess {
    /** Returns the PIDs whose configurations differ from those of the content, and the deployed ones that it lacks. */
    List<String> outdated(Content content) throws DeployException;

    /** Writes or removes these configurations as the content has them, and waits until the components have received that. */
    void write(Content content, List<String> pids) throws DeployException;
}
