/**
 * Advice helps to choose a partner, and never punishes: quality of service, the reporting tree and merit. All classes are pure.
 * docs/explanation/advice.md explains them.
 */
@NullMarked
package org.kingcobra.advice;

import org.jspecify.annotations.NullMarked;
