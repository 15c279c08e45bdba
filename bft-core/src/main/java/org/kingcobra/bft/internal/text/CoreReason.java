package org.kingcobra.bft.internal.text;

import com.google.common.base.Enums;
import org.kingcobra.bft.model.Reason;

/** The explanations of bft-core. Sentences may be reworded freely, but names and arguments are signed, and never change. */
public enum CoreReason implements Reason {
    // Approvals
    APPROVALS_SO_FAR("proposal {0} has {1} of {2} approvals"),

    // Decoding a request
    INVALID_REQUEST("expected a valid {0} as version {1} of {2} has it"),
    INVALID_ENCODING("check its encoding"),
    CONSTRUCTOR_FAILED("the constructor of {0} refuses its fields"),
    INVALID_FIELD_ORDER("check the numbers and the order of the fields of {0}"),
    INVALID_FIELD("check the field {0} of {1}"),

    // Typed services
    NO_HANDLER("no active service handles {0}"),
    NO_HANDLER_FOR_INVALID_NAME("no active service handles this name"),
    ;

    private final String sentence;

    CoreReason(String sentence) {
        this.sentence = sentence;
    }

    @Override
    public String sentence() {
        return sentence;
    }

    /** Replaces the signed forms of these reasons by their sentences, for a message that no replica signs. */
    public static String render(String text) {
        return SignedForm.render(
                text, name -> Enums.getIfPresent(CoreReason.class, name).toJavaUtil());
    }
}
