package io.whorl.internal.damage;

import io.whorl.core.node.cluster.ReplicaSurvey;
import io.whorl.core.spi.Lane;
import io.whorl.core.spi.LossConsent;

/** Reports to a storage engine with damaged files which replicas the peers can restore. Runs on the cluster lane. */
public record LossConsentMonitor(LossConsent consent, ReplicaSurvey survey, Lane lane) {

    private static final long POLL_NANOS = 1_000_000_000L;

    public void start() {
        if (consent != LossConsent.NOT_NEEDED) {
            poll();
        }
    }

    private void poll() {
        consent.setRestorable(consent.isWanted() ? survey.restorableReplicas() : replica -> false);
        lane.schedule(POLL_NANOS, this::poll);
    }
}
