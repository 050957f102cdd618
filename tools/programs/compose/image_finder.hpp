// ImageFinder: the image of each service, from --image, from its build, or from the store of the user's container engine.
#pragma once

#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "tools/images/engine.hpp"
#include "tools/manifests/compose.hpp"

namespace sim::servers::compose {

struct FoundImage {
  std::optional<images::Image> image{};  ///< a dry run leaves one without an id, in place of a build
  std::string name{};                    ///< for the setting `image`
  std::string origin{};                  ///< for the user: where it came from, or why there is none
  std::set<std::string> unsimulated{};   ///< fields of the service
};

class ImageFinder {
 public:
  struct Options {
    images::Pull pull = images::Pull::never;
    bool builds = true;
    std::string results_folder = "faultline-test";  ///< no build sees it, since each run changes it
  };
  explicit ImageFinder(Options options) : options_(std::move(options)) {}

  /// `files` has the archives of --image, by service. Only the first call for a service does any work. Mistakes and failed builds
  /// are added to the project's findings.
  const FoundImage& find(const manifests::compose::Draft& draft, manifests::compose::Project& project,
                         const std::map<std::string, std::string>& files);

 private:
  FoundImage from_store(const manifests::compose::Draft& draft) const;
  FoundImage from_build(const manifests::compose::Draft& draft, manifests::compose::Project& project,
                        const std::map<std::string, std::string>& files);
  FoundImage from_earlier_build(const manifests::compose::Draft& draft, const manifests::compose::Project& project,
                                const std::string& why_unbuilt) const;
  /// Puts images in place of the contexts `service:NAME`. Returns why one is not at hand, or else nothing.
  std::string resolve_service_contexts(images::Build& build, const manifests::compose::Field& where,
                                       manifests::compose::Project& project, const std::map<std::string, std::string>& files);
  Result<images::Lookup> run_build(images::Build build, const std::string& inline_text) const;
  images::Pull pull_for(const manifests::compose::Draft& draft) const;

  Options options_;
  std::map<std::string, FoundImage> found_;               // by service
  std::map<std::vector<std::string>, FoundImage> built_;  // by the inputs of the build
  std::set<std::string> building_;                        // the services that wait for the image of another
  std::set<std::string> unset_;
  std::set<std::string> consulted_;
};

}  // namespace sim::servers::compose
