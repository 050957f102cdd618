// Explorer: finds out for an HttpClient which ports speak HTTP, and which requests they name (the setting `discovers`).
#pragma once

#include <map>
#include <set>
#include <string>
#include <vector>

#include "tools/programs/http/request.hpp"
#include "tools/programs/http/response.hpp"

namespace sim::servers {

class Explorer {
 public:
  explicit Explorer(const std::vector<std::string>& ports = {});

  /// Whether a round has this request now.
  bool is_due(const http::Request& request, Time now) const;
  bool needs_body(const http::Request& request) const;
  /// Returns further requests. `is_refused`: nobody listens there yet.
  std::vector<http::Request> learn(const http::Request& request, const http::ResponseReader& response, bool is_refused, Time now);

 private:
  struct Site {
    bool speaks_http = false;
    bool has_read_page = false;
    int strange_answers = 0;
    Time next_try{};
    std::set<std::string> documents{};      // the paths at which an OpenAPI document may still be
    std::map<std::string, int> failures{};  // of each path that it has found, until its first success
    std::set<std::string> known{"/"};
  };

  static std::vector<std::string> read(Site& site, const std::string& path, const http::ResponseReader& response);

  std::map<std::uint16_t, Site> sites_;
};

}  // namespace sim::servers
