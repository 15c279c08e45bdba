/**
 * A reference model of the library's built-in (<i>core</i>) commands, for differential testing of the executor.
 *
 * <p>Start reading at {@link CoreModel}. It predicts whether each command is authorized, its reply, and the group's
 * state after each batch. {@link CoreRefusal} lists the possible reasons for a refusal.
 *
 * <p>The model is deliberately naive. It may share value types, codecs and signature code with the library, but no
 * decision logic, because a shared bug would go unnoticed. This package is internal and may change in any release.
 */
@NullMarked
package org.kingcobra.sim.internal.model;

import org.jspecify.annotations.NullMarked;
