package io.whorl.core.feature.changes;

import io.whorl.core.message.FollowMessage.FollowQuery;
import io.whorl.core.message.FollowMessage.FollowResult;
import io.whorl.core.message.value.Callback;

/** Sends a follower's queries for one bucket, through the node in this process or through a client's connection. */
public interface FollowPort {
    /** Sends a query. The callback is called at most once, on any thread; it is always called unless the node stops. */
    void send(int partition, FollowQuery query, Callback<FollowResult> callback);
}
