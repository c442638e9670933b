// The main parts of the page in WebKit, for Safari.

import { startWebKit } from "./other-browsers.mjs";
import { testIn } from "./cross-browser.mjs";

testIn("WebKit", !process.env.WEBKIT && "WebKitGTK", startWebKit);
