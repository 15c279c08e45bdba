/**
 * Java records as Protocol Buffers, with one encoding for each value. {@link org.kingcobra.bft.schema.RecordCodec} lists
 * the types that can be encoded. A service's author needs only {@link org.kingcobra.bft.schema.Since} from here.
 */
@NullMarked
package org.kingcobra.bft.schema;

import org.jspecify.annotations.NullMarked;
