// The main parts of the page in Firefox.

import { startFirefox } from "./other-browsers.mjs";
import { testIn } from "./cross-browser.mjs";

testIn("Firefox", !process.env.FIREFOX && "Firefox", startFirefox);
