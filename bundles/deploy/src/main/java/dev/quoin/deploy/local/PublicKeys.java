package dev.quoin.deploy.local;

import dev.quoin.deploy.format.DeployException;
import dev.quoin.deploy.format.SignedDeployment;
import dev.quoin.deploy.format.SigningKeys;
import dev.quoin.deploy.rollout.Trust;
import java.security.PublicKey;
import java.util.ArrayList;
import java.util.List;

/**
 * Trusts the keys of {@code --deploy-public-keys}. Files are read at each use, so that a key can be rotated without a restart.
 *
 * @param sources keys, or the paths of files with keys
 */
public record PublicKeys(List<String> sources) implements Trust {
    @Override
    public void verify(SignedDeployment signed) throws DeployException {
        List<String> problems =
                new ArrayList<>(List.of("the deployment is not signed by a key in the member's --deploy-public-keys"));
        if (read(problems).stream().noneMatch(signed::isSignedBy)) {
            throw new DeployException(String.join("; ", problems));
        }
    }

    /** Throws if no source yields a key. */
    public void requireAny() throws DeployException {
        List<String> problems = new ArrayList<>();
        if (read(problems).isEmpty()) {
            throw new DeployException(String.join("; ", problems) + "; correct --deploy-public-keys");
        }
    }

    /** Returns a message for each source that yields no key. */
    public List<String> problems() {
        List<String> problems = new ArrayList<>();
        read(problems);
        return problems;
    }

    private List<PublicKey> read(List<String> problems) {
        List<PublicKey> keys = new ArrayList<>();
        for (String source : sources) {
            try {
                keys.addAll(SigningKeys.publicKeys(source));
            } catch (DeployException e) {
                problems.add(e.reason());
            }
        }
        return keys;
    }
}
