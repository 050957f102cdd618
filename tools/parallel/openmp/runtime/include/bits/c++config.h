// Stands before libstdc++'s own header. In an instrumented program, std::string is compiled from its templates, so that its
// accesses are seen. libstdc++ does the same for _GLIBCXX_ASSERTIONS.
#pragma GCC system_header
#include_next <bits/c++config.h>

#if defined(__SANITIZE_THREAD__) && _GLIBCXX_USE_CXX11_ABI
#undef _GLIBCXX_EXTERN_TEMPLATE
#define _GLIBCXX_EXTERN_TEMPLATE -1
#endif
