#include "core/http/listings.hpp"

#include <nlohmann/json.hpp>

#include "core/http/operations.hpp"
#include "core/http/responses.hpp"
#include "core/render/reply_json.hpp"

namespace http {

using nlohmann::json;

json json_of_name(const ExchangePtr& exchange, const lock::NameView& view) {
  json out = render::json_of(view, view.name);
  if (!view.job) return out;
  const auto now = std::chrono::floor<lock::Millis>(exchange->loop().wall_time());
  render::add_job_health(out, *view.job, now.count());
  return out;
}

std::optional<lock::NameKind> name_kind_of(Fields& fields) {
  const auto only = fields.text("only");
  if (only == "locks") return lock::NameKind::locks;
  if (only == "jobs") return lock::NameKind::jobs;
  if (only == "members") return lock::NameKind::members;
  if (only) fields.refuse("field 'only' must be locks, jobs or members");
  return std::nullopt;
}

void respond_with_listing(const ExchangePtr& exchange, Fields& fields, lock::List query) {
  query.prefix = fields.text("prefix").value_or("");
  query.after = fields.text("after").value_or("");
  if (!accept_request(exchange, fields)) return;
  call_and_respond(exchange, lock::Query(std::move(query)), kReplyTimeout,
                   [exchange](const lock::Reply& reply, const client::Finished&) -> std::optional<Response> {
                     const auto* listing = base::get_if<lock::Listing>(&reply);
                     if (!listing) return std::nullopt;
                     auto names = json::array();
                     for (const auto& view : listing->names) names.push_back(json_of_name(exchange, view));
                     return json_response({{"names", names}, {"more", listing->more}});
                   });
}

}  // namespace http
