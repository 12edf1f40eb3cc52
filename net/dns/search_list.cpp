#include "net/dns/search_list.hpp"

#include <algorithm>
#include <array>
#include <climits>
#include <cstdlib>
#include <fstream>
#include <iterator>
#include <sstream>
#include <unistd.h>

#include "core/base/parse_integer.hpp"

namespace net {
namespace {

struct SearchList {
  std::vector<std::string> domains;
  int ndots = 1;  // A name with so many dots is first tried without a domain.

  void read_line(const std::string& line) {
    std::istringstream text(line.substr(0, line.find_first_of("#;")));
    std::string keyword;
    text >> keyword;
    const std::vector<std::string> values(std::istream_iterator<std::string>(text), {});
    if (values.empty()) return;
    if (keyword == "search") domains = values;
    if (keyword == "domain") domains = {values.front()};
    for (const auto& option : values) {
      if (keyword == "options" && option.starts_with("ndots:"))
        ndots = base::parse_integer<int>(option.substr(6)).value_or(ndots);
    }
  }
};

SearchList read_search_list(const std::string& resolv_conf) {
  SearchList list;
  std::array<char, HOST_NAME_MAX + 1> host{};
  ::gethostname(host.data(), host.size() - 1);
  if (const auto dot = std::ranges::find(host, '.'); dot != host.end())
    list.read_line(std::string("domain ") + std::next(dot));
  std::ifstream file(resolv_conf);
  for (std::string line; std::getline(file, line);) list.read_line(line);
  if (const char* domains = std::getenv("LOCALDOMAIN")) list.read_line(std::string("search ") + domains);
  if (const char* options = std::getenv("RES_OPTIONS")) list.read_line(std::string("options ") + options);
  return list;
}

}  // namespace

std::vector<std::string> names_to_query(const std::string& name, const std::string& resolv_conf) {
  if (name.ends_with('.')) return {name};
  const auto list = read_search_list(resolv_conf);
  std::vector<std::string> names;
  for (const auto& domain : list.domains) {
    // "search ." means the bare name.
    if (domain != ".") names.push_back(name + "." + domain);
  }
  names.insert(std::ranges::count(name, '.') >= list.ndots ? names.begin() : names.end(), name);
  return names;
}

}  // namespace net
