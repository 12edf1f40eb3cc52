// GET /v1/search filters the listing of names on the server, so that a browser receives only one page.
#include <algorithm>
#include <nlohmann/json.hpp>
#include <set>

#include "core/api/job_health.hpp"
#include "core/api/memory.hpp"
#include "core/http/listings.hpp"
#include "core/http/operations.hpp"
#include "core/http/responses.hpp"
#include "net/http/paging.hpp"
#include "net/http/routes.hpp"

namespace net::http {

namespace {

// One request reads at most this many listings. The client continues with `after`.
constexpr int kListingsPerSearch = 20;
constexpr std::size_t kPageBytesMax = 2u << 20;

using NameTest = bool (*)(const lock::NameView& view, std::int64_t now_ms);

bool is_failing(const lock::NameView& view, std::int64_t now_ms) {
  return view.job && !lock::health_of(*view.job, now_ms).is_ok();
}

constexpr std::pair<std::string_view, NameTest> kNameStates[] = {
    {"any", [](const lock::NameView&, std::int64_t) { return true; }},
    {"used", [](const lock::NameView& view,
                std::int64_t) { return view.holder_count > 0 || view.waiters > 0 || view.blocked_for; }},
    {"contended",
     [](const lock::NameView& view, std::int64_t) { return view.waiters > 0 || view.blocked_for; }},
    {"blocked", [](const lock::NameView& view, std::int64_t) { return view.blocked_for.has_value(); }},
    {"recorded", [](const lock::NameView& view, std::int64_t) { return view.record && !view.job; }},
    {"failing", is_failing},
};

bool contains_ignoring_case(std::string_view text, std::string_view part) {
  const auto lower = [](char c) { return c >= 'A' && c <= 'Z' ? static_cast<char>(c + 32) : c; };
  return part.empty() || !std::ranges::search(text, part, {}, lower, lower).empty();
}

class NameSearch : public std::enable_shared_from_this<NameSearch> {
 public:
  NameSearch(ExchangePtr exchange, ::http::Fields& fields)
      : exchange_(std::move(exchange)),
        query_{fields.text("prefix").value_or(""), fields.text("after").value_or(""), true,
               ::http::name_kind_of(fields), fields.text("pool").value_or("")},
        part_(fields.text("contains").value_or("")),
        limit_(row_limit_of(fields)) {
    if (!query_.pool.empty() && query_.only != lock::NameKind::members)
      fields.refuse("field 'pool' requires only=members");
    const auto state = fields.text("state").value_or("any");
    for (const auto& [name, test] : kNameStates) {
      if (name == state) has_state_ = test;
    }
    if (!has_state_)
      fields.refuse("field 'state' must be any, used, contended, blocked, recorded or failing");
  }

  void read_listing() {
    exchange_->call(lock::Query(query_), ::http::kReplyTimeout,
                    [self = shared_from_this()](const client::Finished& finished) {
                      const auto* reply = base::get_if<lock::Reply>(&finished.outcome);
                      const auto* listing = reply ? base::get_if<lock::Listing>(reply) : nullptr;
                      if (!listing) return self->exchange_->respond(::http::problem_of(finished.outcome));
                      self->filter(*listing);
                    });
  }

 private:
  void filter(const lock::Listing& listing) {
    missing_.insert(listing.missing.begin(), listing.missing.end());
    const auto now = std::chrono::floor<lock::Millis>(exchange_->loop().wall_time());
    for (const auto& view : listing.names) {
      if (has_state_(view, now.count()) && contains_ignoring_case(view.name, part_)) {
        if (names_.size() == limit_ || bytes_ > kPageBytesMax) return finish(true);
        names_.push_back(::http::json_of_name(exchange_, view));
        bytes_ += lock::memory_of(lock::Reply(view));
      }
      query_.after = view.name;
    }
    // Every further listing would wait for the unavailable group again.
    if (!listing.more || !missing_.empty() || ++listings_ == kListingsPerSearch) return finish(listing.more);
    read_listing();
  }

  void finish(bool has_more) {
    exchange_->respond(
        ::http::json_response({{"names", std::move(names_)},
                               {"after", has_more ? nlohmann::json(query_.after) : nlohmann::json()},
                               {"missing_groups", json_of_groups(missing_)}}));
  }

  ExchangePtr exchange_;
  lock::List query_;
  std::string part_;
  std::size_t limit_;
  NameTest has_state_ = nullptr;
  nlohmann::json names_ = nlohmann::json::array();
  std::set<base::GroupId> missing_;
  int listings_ = 0;
  std::size_t bytes_ = 0;  // of the names before they became JSON
};

void search_names(const ExchangePtr& exchange, const std::string&) {
  ::http::Fields fields(exchange->target(), exchange->request().body);
  const auto search = std::make_shared<NameSearch>(exchange, fields);
  if (accept_request(exchange, fields)) search->read_listing();
}

constexpr Route kSearchRoutes[] = {{"GET", "/v1/search", search_names}};

}  // namespace

std::span<const Route> search_routes() {
  return kSearchRoutes;
}

}  // namespace net::http
