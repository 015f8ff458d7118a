/**
 * Verifies the OpenID Connect tokens of AssumeRoleWithWebIdentity. Start at {@code
 * WebIdentityVerifier}. Only this package imports the JWT library.
 */
@NullMarked
package dev.stator.router.security.webidentity;

import org.jspecify.annotations.NullMarked;
