/// The REST API under `/api/`, with one `…Resources` class for each subject's routes and handlers. Start with
/// `RestApi`, which checks and routes each request. `OpenApi` describes the same routes.
package org.carrel.web.rest;
