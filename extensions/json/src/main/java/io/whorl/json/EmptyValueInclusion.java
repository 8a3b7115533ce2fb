package io.whorl.json;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.databind.introspect.Annotated;
import com.fasterxml.jackson.databind.introspect.JacksonAnnotationIntrospector;

/**
 * Makes a mapper write the properties that {@code @JsonInclude(NON_EMPTY)} leaves out. {@link RoundTripCheck} then
 * notices if an empty list would come back as the field's initial value.
 */
final class EmptyValueInclusion extends JacksonAnnotationIntrospector {
    private static final long serialVersionUID = 1L;

    @Override
    public JsonInclude.Value findPropertyInclusion(Annotated annotated) {
        JsonInclude.Value inclusion = super.findPropertyInclusion(annotated);
        return inclusion.getValueInclusion() == JsonInclude.Include.NON_EMPTY
                ? inclusion.withValueInclusion(JsonInclude.Include.ALWAYS)
                : inclusion;
    }
}
