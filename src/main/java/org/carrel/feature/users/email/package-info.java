/// Each user's email address, and the links that reset a forgotten password (ADR 123). Start with `AccountAddresses`.
package org.carrel.feature.users.email;
