/** The protections of a user's service. These tests lie outside the library's packages, whose code the determinism check skips. */
@NullMarked
package org.kingcobra.protection;

import org.jspecify.annotations.NullMarked;
