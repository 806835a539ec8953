/// The REST interface below `/api/`: one class `…Resources` for each subject, with its routes and their handlers.
/// Begin with `RestApi`, which checks each request and leads it to its route; `OpenApi` describes the same routes.
package org.carrel.web.rest;
