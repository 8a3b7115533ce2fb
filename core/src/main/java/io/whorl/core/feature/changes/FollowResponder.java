package io.whorl.core.feature.changes;

import io.whorl.core.message.FollowMessage.FollowResult;
import io.whorl.core.message.value.RejectionReason;

/** Receives the outcome of a query to one replica. Exactly one method is called, once. */
interface FollowResponder {
    void onResult(FollowResult result);

    void onRejected(RejectionReason reason, String detail);
}
