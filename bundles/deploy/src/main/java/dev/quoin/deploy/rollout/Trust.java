package dev.quoin.deploy.rollout;

import dev.quoin.deploy.format.DeployException;
import dev.quoin.deploy.format.Deployment;
import dev.quoin.deploy.format.SignedDeployment;

/** Decides which documents a member accepts. Every document passes here, whether it comes from the key, a peer or the command. */
public interface Trust {
    /** Throws unless one of the member's public keys has signed the document. */
    void verify(SignedDeployment signed) throws DeployException;

    /** Returns a document that is signed, is meant for this cluster, and is newer than {@code serial}. */
    default Deployment admit(SignedDeployment signed, String cluster, long serial) throws DeployException {
        verify(signed);
        Deployment deployment = signed.read();
        if (!deployment.cluster().equals(cluster)) {
            throw new DeployException("the deployment is for the cluster " + deployment.cluster()
                    + ", but the member is in the cluster " + cluster);
        } else if (deployment.serial() <= serial) {
            throw new DeployException("deployment " + deployment.serial() + " is not newer than deployment " + serial
                    + ", which the member has accepted");
        }
        return deployment;
    }

    /** As {@link #admit}, for a document that is to be run. */
    default Deployment admitToRun(SignedDeployment signed, String cluster, long serial) throws DeployException {
        Deployment deployment = admit(signed, cluster, serial);
        if (deployment.purpose() == Deployment.Purpose.CHECK) {
            throw new DeployException("the deployment was signed only for a check");
        }
        return deployment;
    }
}
