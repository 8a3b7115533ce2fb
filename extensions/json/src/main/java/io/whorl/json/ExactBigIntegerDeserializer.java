package io.whorl.json;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.databind.DeserializationContext;
import com.fasterxml.jackson.databind.deser.std.NumberDeserializers;
import java.io.IOException;
import java.math.BigInteger;

/** Rejects a number with a fraction. Unlike {@link Jackson2ExactParser}, it also sees numbers that Jackson has buffered. */
final class ExactBigIntegerDeserializer extends NumberDeserializers.BigIntegerDeserializer {
    private static final long serialVersionUID = 1L;

    @Override
    public BigInteger deserialize(JsonParser parser, DeserializationContext context) throws IOException {
        Jackson2ExactParser.rejectFraction(parser);
        return super.deserialize(parser, context);
    }
}
