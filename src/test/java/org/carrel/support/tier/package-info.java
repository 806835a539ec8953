/// Which test runs when, and how results reach `./carrel test`. The tiers are described in `CONTRIBUTING.md`.
package org.carrel.support.tier;
