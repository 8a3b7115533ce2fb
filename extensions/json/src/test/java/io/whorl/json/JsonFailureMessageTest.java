package io.whorl.json;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.whorl.Whorl;
import io.whorl.api.Codec;
import io.whorl.testkit.TestCluster;
import org.junit.jupiter.api.Test;

class JsonFailureMessageTest {
    record Account(int pin) {}

    @Test
    void a_failed_request_names_the_field_but_not_its_value() {
        try (TestCluster cluster = TestCluster.start(1)) {
            Whorl node = cluster.node(0);
            node.bucket("accounts", Codec.utf8(), Codec.utf8()).put("alice", "{\"pin\": \"secret\"}");

            assertThatThrownBy(() -> node.bucket("accounts", Codec.utf8(), JsonCodec.of(Account.class))
                            .get("alice"))
                    .hasMessageContaining("Account at /pin")
                    .hasMessageNotContaining("secret");
        }
    }
}
