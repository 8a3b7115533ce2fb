/** What the tests of several modules share. */
package io.whorl.support;
