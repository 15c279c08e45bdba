package org.kingcobra.http.internal;

import tools.jackson.core.StreamReadConstraints;
import tools.jackson.core.StreamWriteConstraints;
import tools.jackson.core.json.JsonFactory;
import tools.jackson.core.json.JsonFactoryBuilder;
import tools.jackson.core.json.JsonWriteFeature;

/** The limits and the escapes of all JSON. Jackson's defaults differ between its versions, and an application chooses the version. */
public final class JsonFactories {
    private static final int NESTING_LEVELS_MAX = 1_000;
    private static final int NUMBER_CHARACTERS_MAX = 1_000;
    private static final int NAME_CHARACTERS_MAX = 50_000;
    private static final int STRING_CHARACTERS_MAX = 20_000_000;

    private JsonFactories() {}

    public static JsonFactoryBuilder builder() {
        return JsonFactory.builder()
                .streamReadConstraints(StreamReadConstraints.builder()
                        .maxNestingDepth(NESTING_LEVELS_MAX)
                        .maxNumberLength(NUMBER_CHARACTERS_MAX)
                        .maxNameLength(NAME_CHARACTERS_MAX)
                        .maxStringLength(STRING_CHARACTERS_MAX)
                        .build())
                .streamWriteConstraints(StreamWriteConstraints.builder()
                        .maxNestingDepth(NESTING_LEVELS_MAX)
                        .build())
                // An error may quote half of a surrogate pair, which only an escape can represent.
                .disable(JsonWriteFeature.COMBINE_UNICODE_SURROGATES_IN_UTF8);
    }
}
