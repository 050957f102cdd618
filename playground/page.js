// The functions of page.hpp, as a library for Emscripten's linker. site/playground/worker.js puts `page` into the module.
/* global addToLibrary, Module, UTF8ToString, stringToNewUTF8 */
// @ts-nocheck: these names exist only in the linked file
addToLibrary({
  page_fetch_module__deps: ['$UTF8ToString', '$stringToNewUTF8'],
  page_fetch_module: name => stringToNewUTF8(Module.page.fetchModule(UTF8ToString(name)).join(' ')),
  page_send__deps: ['$UTF8ToString'],
  page_send: (kind, text, size) => Module.page.send(UTF8ToString(kind), UTF8ToString(text, size)),
});
