#include "cli/raftsim/page/player.hpp"

#include <algorithm>
#include <map>
#include <nlohmann/json.hpp>

#include "cli/raftsim/page/client_marks.hpp"
#include "cli/raftsim/page/names.hpp"

namespace raftsim {

namespace {

// Serializes a run in the form that player.d.ts declares.
class PlayerData {
 public:
  explicit PlayerData(const sim::Overview& run) : run_(run) {}

  // Returns JSON that is safe inside a <script>.
  std::string text(sim::Time start) {
    const auto& record = run_.record;
    json data{{"start", micros(start)}, {"end", micros(record.end)}};
    for (const auto* list : {"servers", "periods", "states", "messages"}) data[list] = json::array();
    for (sim::Place server = 0; server < run_.machines; ++server) {
      data["servers"].push_back(name_of(run_, server));
      data["driftsPpm"].push_back(record.drift_ppm[server]);
    }
    for (const auto& period : record.periods)
      data["periods"].push_back({micros(period.from), micros(std::min(period.until, record.end))});
    for (const auto& state : record.states) data["states"].push_back(row_of(state));
    for (const auto& message : record.messages) {
      data["messages"].push_back(
          {micros(message.sent), message.arrived ? micros(*message.arrived) - micros(message.sent) : -1,
           message.from, message.to, number_of(message.kind), number_of(message.details)});
    }
    data["notes"] = notes(start);
    data["texts"] = texts_;
    auto text = data.dump(-1, ' ', true, json::error_handler_t::replace);
    // Escaping '<' prevents the text from closing the script or opening a comment.
    for (std::size_t at = 0; (at = text.find('<', at)) != std::string::npos;) text.replace(at, 1, "\\u003c");
    return text;
  }

 private:
  using json = nlohmann::json;

  static std::int64_t micros(sim::Time time) { return time.count() / 1000; }

  std::size_t number_of(const std::string& text) {
    const auto [known, is_new] = numbers_.try_emplace(text, texts_.size());
    if (is_new) texts_.push_back(text);
    return known->second;
  }

  json notes(sim::Time start) const {
    auto all = json::array();
    const auto add = [&](sim::Time at, const std::string& what, bool is_notable = true) {
      if (is_recorded(run_.record, at)) all.push_back({micros(at), what, is_notable});
    };
    for (const auto& fault : run_.faults) {
      add(fault.from, fault.what);
      if (fault.to) add(*fault.to, "end of " + fault.what);
    }
    for (const auto& mark : client_marks(run_)) add(mark.at, mark.text, mark.is_bad());
    if (run_.record.failure) add(start, "the failure");
    return all;
  }

  // Of a server that is down, the page shows what is on its disk.
  json row_of(const sim::ServerState& state) {
    const bool is_up = state.part != sim::Part::down;
    auto log = json::array();
    for (const auto& part : is_up ? state.log : state.disk_log)
      log.push_back({part.first, part.last, part.term});
    const auto vote = is_up ? state.vote : state.disk_vote;
    return {micros(state.at),
            state.server,
            number_of(role_name(state)),
            is_up ? state.term : state.disk_term,
            number_of(vote ? node_name(run_, *vote) : ""),
            is_up ? json(state.committed) : json(-1),
            std::move(log),
            state.snapshot,
            state.disk_log.empty() ? state.snapshot : state.disk_log.back().last,
            micros(state.clock_jumps),
            state.overwritten ? json{state.overwritten->first, state.overwritten->last} : json(0)};
  }

  const sim::Overview& run_;
  std::vector<std::string> texts_;
  std::map<std::string, std::size_t> numbers_;
};

}  // namespace

bool is_recorded(const sim::RunRecord& record, sim::Time at) {
  const auto period = std::ranges::lower_bound(record.periods, at, {}, &sim::TimeRange::until);
  return period != record.periods.end() && period->from <= at;
}

std::string player_html(const sim::Overview& run, sim::Time start) {
  const auto& periods = run.record.periods;
  const bool is_whole =
      periods.size() == 1 && periods[0].from == sim::Time(0) && periods[0].until >= run.record.end;
  return std::string(
             "<div class=\"player\" hidden=\"hidden\">\n<h4>Step through the run</h4>\n<div "
             "class=\"controls\">"
             "<button class=\"back\">Back</button><button class=\"play\">Play</button>"
             "<button class=\"next\">Next</button><select aria-label=\"Jump to an event\"></select>"
             "<label><input type=\"checkbox\"/> heartbeats</label></div>\n"
             "<label class=\"slider\"><output></output><input type=\"range\" min=\"0\" value=\"0\" "
             "aria-label=\"time\"/></label>\n<svg class=\"window\" role=\"img\" "
             "aria-label=\"the servers and their messages around this moment\"></svg>\n"
             "<div class=\"wide\"><table class=\"logs\"></table></div>\n"
             "<div class=\"wide\"><table class=\"servers\"></table></div>\n"
             "<div class=\"two\"><div><b>At this moment</b><ul class=\"changes\" "
             "aria-live=\"polite\"></ul></div>"
             "<div><b>Messages under way</b><ul class=\"flying\"></ul></div></div>\n"
             "<p class=\"key\">Each step is a change of a server or a message, so time is not to scale. A "
             "cell "
             "of a log shows the term of its entries, and is dashed until the server knows that they are "
             "committed. With several Raft groups, this is the first one.") +
         (is_whole
              ? ""
              : " The run is too long for one page: the slider covers the periods in the lane \"slider\".") +
         "</p>\n</div>\n<script type=\"application/json\">" + PlayerData(run).text(start) + "</script>\n";
}

const char* player_script() {
  static constexpr const char* kScripts[] = {
#include "cli/raftsim/page/player.js.inc"
  };
  return kScripts[0];
}

}  // namespace raftsim
