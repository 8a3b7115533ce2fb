package io.whorl.json;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.exc.InputCoercionException;
import com.fasterxml.jackson.core.util.JsonParserDelegate;
import java.io.IOException;

/**
 * Keeps Jackson 2 from dropping digits. Where the type leaves the choice, as {@code Object} does, a number that no
 * double can hold is read as a {@code BigDecimal}. A number with a fraction is not read as an integer.
 *
 * <p>Jackson's own features do not suffice: {@code USE_BIG_DECIMAL_FOR_FLOATS} also turns every stored double into a
 * {@code BigDecimal}, and disabling {@code ACCEPT_FLOAT_AS_INT} also rejects 19.0.
 */
final class Jackson2ExactParser extends JsonParserDelegate {

    Jackson2ExactParser(JsonParser parser) {
        super(parser);
    }

    @Override
    public NumberType getNumberType() throws IOException {
        return exceedsDouble() ? NumberType.BIG_DECIMAL : super.getNumberType();
    }

    @Override
    public NumberTypeFP getNumberTypeFP() throws IOException {
        return exceedsDouble() ? NumberTypeFP.BIG_DECIMAL : super.getNumberTypeFP();
    }

    @Override
    public Number getNumberValue() throws IOException {
        return exceedsDouble() ? getDecimalValue() : super.getNumberValue();
    }

    /** Jackson calls this to buffer the properties that precede a type id. */
    @Override
    public Object getNumberValueDeferred() throws IOException {
        return exceedsDouble() ? getDecimalValue() : super.getNumberValueDeferred();
    }

    private boolean exceedsDouble() throws IOException {
        return hasToken(JsonToken.VALUE_NUMBER_FLOAT) && !JsonNumbers.fitsDouble(getText());
    }

    @Override
    public byte getByteValue() throws IOException {
        rejectFraction(this);
        return super.getByteValue();
    }

    @Override
    public short getShortValue() throws IOException {
        rejectFraction(this);
        return super.getShortValue();
    }

    @Override
    public int getIntValue() throws IOException {
        rejectFraction(this);
        return super.getIntValue();
    }

    @Override
    public long getLongValue() throws IOException {
        rejectFraction(this);
        return super.getLongValue();
    }

    @Override
    public int getValueAsInt() throws IOException {
        rejectFraction(this);
        return super.getValueAsInt();
    }

    @Override
    public long getValueAsLong() throws IOException {
        rejectFraction(this);
        return super.getValueAsLong();
    }

    static void rejectFraction(JsonParser parser) throws IOException {
        if (parser.hasToken(JsonToken.VALUE_NUMBER_FLOAT) && JsonNumbers.hasFraction(parser.getDecimalValue())) {
            throw new InputCoercionException(parser, JsonErrors.FRACTION, parser.currentToken(), Long.TYPE);
        }
    }
}
