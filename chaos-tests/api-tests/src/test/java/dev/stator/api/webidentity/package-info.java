/** Tests AssumeRoleWithWebIdentity with a server process and an unmodified AWS SDK. */
package dev.stator.api.webidentity;
