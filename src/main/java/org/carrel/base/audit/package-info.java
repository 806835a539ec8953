/// The audit log, which records who did what. Start with the interface `Audit`. `AuditLog` writes entries without
/// blocking the caller, and `AuditSearch` reads them.
package org.carrel.base.audit;
