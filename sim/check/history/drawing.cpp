#include "sim/check/history/drawing.hpp"

#include <algorithm>
#include <map>
#include <optional>
#include <set>
#include <utility>
#include <vector>

namespace check {

namespace {

std::string label_of(const Operation& operation) {
  std::string out = describe(operation.op);
  if (operation.ret) out += ": " + describe(operation.ret);
  for (auto& c : out) {
    if (c < ' ' || c > '~') c = '?';
  }
  return out;
}

struct Bar {
  std::uint64_t client;
  std::size_t from;  // moments, numbered
  std::size_t to;
  std::string label;
  bool open;  // its outcome is unknown
};

// Touching moments stay apart: a return is drawn before a call only if it came strictly before it.
std::vector<Bar> bars_of(std::span<const Operation> history, std::size_t& moments) {
  std::set<std::pair<std::int64_t, bool>> times;
  for (const auto& operation : history) {
    times.insert({operation.start, false});
    if (operation.end) times.insert({*operation.end, true});
  }
  const auto number = [&](std::int64_t time, bool returns) {
    return static_cast<std::size_t>(std::distance(times.begin(), times.find({time, returns})));
  };
  moments = times.size() + 1;
  std::vector<Bar> bars;
  for (const auto& operation : history) {
    const auto to = operation.end ? number(*operation.end, true) : moments - 1;
    bars.push_back(
        {operation.client, number(operation.start, false), to, label_of(operation), !operation.end});
  }
  std::ranges::stable_sort(bars, {}, &Bar::from);
  return bars;
}

// Where each moment is drawn: wide enough for the label of every bar that ends there.
std::vector<std::size_t> columns_of(const std::vector<Bar>& bars, std::size_t moments) {
  std::vector<std::size_t> columns(moments, 0);
  for (std::size_t m = 0; m < moments; ++m) {
    if (m > 0) columns[m] = columns[m - 1] + 2;
    for (const auto& bar : bars) {
      if (bar.to == m) columns[m] = std::max(columns[m], columns[bar.from] + bar.label.size() + 1);
    }
  }
  return columns;
}

}  // namespace

std::string moment_text(std::int64_t ns) {
  return ns < 100'000'000 ? std::to_string(ns) : seconds_text(ns);
}

std::string seconds_text(std::int64_t ns) {
  auto micros = std::to_string(ns / 1'000 % 1'000'000);
  return std::to_string(ns / 1'000'000'000) + "." + std::string(6 - micros.size(), '0') + micros + "s";
}

std::string describe_call(const Operation& operation) {
  std::string text = "client " + std::to_string(operation.client) + "'s ";
  if (const auto* expiry = get_if<Expire>(&operation.op)) {
    return text + "lease of token " + std::to_string(expiry->token) + ", which could first expire at " +
           moment_text(operation.start);
  }
  text += describe(operation.op);
  if (operation.ret)
    text += " returned \"" + describe(operation.ret) + "\" at " + moment_text(*operation.end);
  return text;
}

std::span<const Operation> drawn_part(const History& history) {
  return std::span(history).last(std::min<std::size_t>(history.size(), 40));
}

std::string draw(const History& history, const std::function<std::string(std::uint64_t)>& name_of_client) {
  std::size_t moments = 0;
  const auto bars = bars_of(drawn_part(history), moments);
  const auto columns = columns_of(bars, moments);
  // The length comes first in the key, so that numbers are in their order.
  std::map<std::pair<std::size_t, std::string>, std::vector<std::string>> rows;
  for (const auto& bar : bars) {
    const auto name = name_of_client ? name_of_client(bar.client) : "client " + std::to_string(bar.client);
    auto& lines = rows[{name.size(), name}];
    const auto from = columns[bar.from];
    const auto to = columns[bar.to];
    auto line = std::ranges::find_if(lines, [&](const std::string& l) { return l.size() < from; });
    if (line == lines.end()) line = lines.insert(lines.end(), std::string());
    line->resize(from, ' ');
    *line += "[" + bar.label + std::string(to - from - bar.label.size() - 1, '-') + (bar.open ? ">" : "]");
  }
  std::size_t name_width = 0;
  for (const auto& row : rows) name_width = std::max(name_width, row.first.first);
  std::string out;
  if (bars.size() < history.size())
    out = "(" + std::to_string(history.size() - bars.size()) + " earlier operations are not drawn)\n";
  for (const auto& [client, lines] : rows) {
    auto name = client.second;
    name.resize(name_width + 2, ' ');
    for (const auto& line : lines) out += name + line + "\n";
  }
  return out;
}

}  // namespace check
