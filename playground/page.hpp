// Page: what the C++ asks of the worker that runs it. page.js passes the calls on.
#pragma once

#include <cstddef>

extern "C" {

/// Fetches a module and those that it uses into the folder of modules. Returns their names, the used ones first, between blanks.
/// An empty text: the playground has no such module. The caller frees the text.
char* page_fetch_module(const char* name);

/// Sends a text to the page. site/playground/process.js lists the kinds.
void page_send(const char* kind, const char* text, std::size_t size);
}
