// Adds a student's courses to Home. Users without courses load nothing more.
import { facts } from "./api.js";

if (facts().tabs?.main?.some((/** @type {{ name: string }} */ tab) => tab.name === "courses")) import("./deadlines.js");
