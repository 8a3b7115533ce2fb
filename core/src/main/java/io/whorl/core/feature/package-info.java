/**
 * What Whorl adds to the Dynamo paper, one package for each feature. The stored parts of features are in {@code store},
 * and their messages in {@code message}. Only {@code node} imports them.
 */
package io.whorl.core.feature;
