// The requests that a service names itself: the links of its first page, and the GETs of its OpenAPI document.
#pragma once

#include <array>
#include <string>
#include <string_view>
#include <vector>

namespace sim::servers {

/// Each of these functions gives no more paths.
inline constexpr std::size_t kMaxDiscovered = 8;
/// Where FastAPI, Swagger, Spring and NestJS serve the document.
inline constexpr std::array kOpenApiPaths{"/openapi.json", "/swagger.json", "/v3/api-docs", "/api-json"};

/// Of a link on the page /. Empty: it leads elsewhere, to a static file, or to what may change something, as /logout does.
std::string path_of_link(std::string_view link);
/// Of HTML, or the strings of JSON that begin with a slash.
std::vector<std::string> paths_in_page(std::string_view body);
/// Of version 2 or 3, without operations that need a parameter.
std::vector<std::string> paths_in_openapi(std::string_view body);

}  // namespace sim::servers
