// The table that tests/ports/exhaust sends to a server has every route and command.
#include <gmock/gmock.h>
#include <set>

#include "core/redis/session.hpp"
#include "net/http/routes.hpp"
#include "tests/ports/table.hpp"

namespace ports_test {
namespace {

using Names = std::set<std::string>;

Names names_of(const std::vector<Row>& rows) {
  Names names;
  for (const auto& row : rows) names.insert(row.name);
  return names;
}

template <class... Ts>
void add_alternatives(Names& names, const base::Variant<Ts...>*) {
  (names.insert(base::kTagOf<Ts>.name), ...);
}

TEST(ExpensiveRequests, CoverEveryRoute) {
  Names routes;
  for (const auto& part : net::http::all_routes()) {
    for (const auto& route : part) routes.insert(std::string(route.method) + " " + route.path);
  }
  EXPECT_THAT(names_of(http_rows()), testing::ContainerEq(routes));
}

TEST(ExpensiveRequests, CoverEveryRedisCommand) {
  const auto commands = redis::Session::command_names();
  EXPECT_THAT(names_of(redis_rows()), testing::ContainerEq(Names(commands.begin(), commands.end())));
}

TEST(ExpensiveRequests, CoverEveryNativeRequest) {
  Names requests{lock::OpenSession::kTag.name, lock::KeepAlive::kTag.name, lock::CloseSession::kTag.name};
  add_alternatives(requests, static_cast<lock::Operation*>(nullptr));
  add_alternatives(requests, static_cast<lock::Query*>(nullptr));
  add_alternatives(requests, static_cast<lock::Admin*>(nullptr));
  EXPECT_THAT(names_of(native_rows()), testing::ContainerEq(requests));
}

}  // namespace
}  // namespace ports_test
