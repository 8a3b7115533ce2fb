package io.whorl.internal.call;

import static org.assertj.core.api.Assertions.assertThat;

import io.whorl.core.coordinate.CoordinatorOptions;
import io.whorl.core.feature.register.GetPurpose;
import io.whorl.core.feature.register.RegisterOperation;
import io.whorl.core.message.RegisterMessage.RegisterOperationType;
import io.whorl.core.ring.ClusterLevel;
import org.junit.jupiter.api.Test;

/** Tests which gets of a transaction an older member may execute. */
class RegisterCallTest {
    @Test
    void only_renewals_and_releases_need_a_member_that_knows_them() {
        CallFormat format = new CallFormat();
        for (GetPurpose purpose : GetPurpose.values()) {
            RegisterOperation get =
                    new RegisterOperation(new byte[1], RegisterOperationType.GET, purpose.code(), 1, null, false);
            byte[] call = format.encode(new DataCall.RegisterCall(1, get.withPriority(5), CoordinatorOptions.of(0, 1)));

            assertThat(format.decodeCall(call).orElseThrow().memberLevel())
                    .isEqualTo(
                            purpose == GetPurpose.RENEW || purpose == GetPurpose.RELEASE
                                    ? ClusterLevel.RESERVATIONS
                                    : ClusterLevel.FIRST);
        }
    }
}
