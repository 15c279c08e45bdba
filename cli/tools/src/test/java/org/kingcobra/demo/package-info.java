@NullMarked
package org.kingcobra.demo;

import org.jspecify.annotations.NullMarked;
