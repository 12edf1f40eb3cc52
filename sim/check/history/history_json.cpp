#include <algorithm>
#include <array>
#include <bit>
#include <map>
#include <rapidjson/document.h>
#include <rapidjson/stringbuffer.h>
#include <rapidjson/writer.h>
#include <set>

#include "core/base/hex.hpp"
#include "core/base/overload.hpp"
#include "core/json/limits.hpp"
#include "sim/check/history/caller_cache.hpp"
#include "sim/check/history/history_file.hpp"
#include "sim/check/history/micro_ops_json.hpp"
#include "sim/check/history/read_text.hpp"
#include "sim/check/history/typed_values.hpp"

namespace check {

namespace {

using Json = rapidjson::Value;

// Reads the members of one JSON object; keeps the first thing that is wrong, and refuses members nobody asked
// for.
class Members {
 public:
  // `object`: nullptr where there is none.
  Members(const Json* object, std::string_view name, std::string& error)
      : object_(object), name_(name), error_(error) {
    if (!object_ || object_->IsObject()) return;
    object_ = nullptr;
    fail(std::string(name_) + " is not an object; expected {…}");
  }

  bool has(const char* key) { return look(key) != nullptr; }
  bool is_null(const char* key) {
    const auto* found = look(key);
    return found && found->IsNull();
  }

  std::uint64_t number(const char* key) {
    const Json* found = find(key, "a non-negative integer");
    if (!found) return 0;
    if (found->IsUint64()) return found->GetUint64();
    return mistyped(key, "a non-negative integer"), 0;
  }
  std::int64_t integer(const char* key) {
    const Json* found = find(key, "an integer");
    if (!found) return 0;
    if (found->IsInt64()) return found->GetInt64();
    return mistyped(key, "a 64-bit integer"), 0;
  }
  bool boolean(const char* key) {
    const Json* found = find(key, "true or false");
    if (!found) return false;
    if (found->IsBool()) return found->GetBool();
    return mistyped(key, "true or false"), false;
  }
  // As long as the object.
  std::string_view view(const char* key) {
    const Json* found = find(key, "a string");
    if (!found) return {};
    if (found->IsString()) return text_of(*found);
    return mistyped(key, "a string"), std::string_view();
  }
  std::string text(const char* key) { return std::string(view(key)); }
  // A text, a whole number or null.
  Value value(const char* key) {
    const Json* found = find(key, "a string, an integer or null");
    if (!found || found->IsNull()) return std::nullopt;
    if (found->IsString()) return text_of_string(text_of(*found));
    if (found->IsUint64() || found->IsInt64()) return written(*found);
    return mistyped(key, "a string, an integer or null"), std::nullopt;
  }
  std::string one_of(const char* key, std::initializer_list<std::string_view> words) {
    auto word = text(key);
    if (std::ranges::find(words, word) != words.end() || !error_.empty()) return word;
    std::string all;
    for (const auto one : words) all += (all.empty() ? "one of " : ", ") + std::string(one);
    return mistyped(key, all.c_str()), word;
  }
  Token token(const char* key) {
    const auto v = number(key);
    if (v == 0 && error_.empty()) fail(member(key) + " is 0; tokens start at 1");
    return v;
  }
  std::vector<Token> tokens(const char* key) {
    std::vector<Token> tokens;
    const Json* found = find(key, "an array of tokens");
    if (!found) return tokens;
    if (!found->IsArray()) return mistyped(key, "an array of tokens"), tokens;
    for (const auto& one : found->GetArray()) {
      if (!one.IsUint64()) return mistyped(key, "an array of tokens"), tokens;
      tokens.push_back(one.GetUint64());
    }
    return tokens;
  }
  std::vector<std::string> texts(const char* key) {
    std::vector<std::string> texts;
    const Json* found = find(key, "an array of strings");
    if (!found) return texts;
    if (!found->IsArray()) return mistyped(key, "an array of strings"), texts;
    for (const auto& one : found->GetArray()) {
      if (!one.IsString()) return mistyped(key, "an array of strings"), texts;
      texts.emplace_back(text_of(one));
    }
    return texts;
  }
  // Of a transaction.
  MicroOps micro_ops(const char* key) {
    constexpr auto expected =
        "an array of [\"r\", KEY], [\"r\", KEY, VALUE], [\"w\", KEY, VALUE], [\"w\", KEY, VALUE, EXPIRY], "
        "[\"add\", KEY, NUMBER], [\"exists\", KEY] or [\"range\", KEY, VALUE], where VALUE is a string or "
        "null";
    const Json* found = find(key, expected);
    auto ops = found ? read_micro_ops(*found) : MicroOps();
    if (!ops) mistyped(key, expected);
    return ops ? *std::move(ops) : MicroOps();
  }
  ValueDiffers key_and_value(const char* key) {
    constexpr auto expected = "[KEY, VALUE], where VALUE is a string or null";
    const Json* found = find(key, expected);
    auto pair = found ? read_key_and_value(*found) : ValueDiffers();
    if (!pair) mistyped(key, expected);
    return pair ? *std::move(pair) : ValueDiffers();
  }
  std::optional<std::uint64_t> maybe_number(const char* key) {
    return has(key) ? std::optional(number(key)) : std::nullopt;
  }
  std::optional<Token> maybe_token(const char* key) {
    return has(key) ? std::optional(token(key)) : std::nullopt;
  }
  // `name`: how errors call it.
  Members object(const char* key, std::string_view name) {
    return Members(find(key, "an object"), name, error_);
  }

  void finish() {
    if (!error_.empty() || !object_) return;
    if (object_->MemberCount() == static_cast<std::size_t>(std::popcount(found_))) return;
    const auto keys = known();
    for (const auto& member_of : object_->GetObject()) {
      const auto key = text_of(member_of.name);
      if (object_->FindMember(member_of.name)->value != member_of.value)
        return fail(member(key) + " has two values; expected each key once");
      if (std::ranges::find(keys, key) != keys.end()) continue;
      std::string all;
      for (const auto& one : keys) all += (all.empty() ? "" : ", ") + std::string(one);
      return fail("unknown key " + member(key) + "; valid keys: " + (all.empty() ? "none" : all));
    }
  }
  void fail(std::string what) {
    if (error_.empty()) error_ = std::move(what);
  }

 private:
  static std::string_view text_of(const Json& json) { return {json.GetString(), json.GetStringLength()}; }
  static std::string written(const Json& json) {
    rapidjson::StringBuffer out;
    rapidjson::Writer<rapidjson::StringBuffer> writer(out);
    json.Accept(writer);
    return {out.GetString(), out.GetSize()};
  }

  const Json* look(std::string_view key) {
    if (asked_count_ == 0 || asked_[asked_count_ - 1] != key.data()) {
      CHECK(asked_count_ < asked_.size());
      asked_[asked_count_++] = key.data();
    }
    if (!object_) return nullptr;
    std::uint64_t place = 1;
    for (const auto& member_of : object_->GetObject()) {
      if (text_of(member_of.name) == key) {
        found_ |= place;
        return &member_of.value;
      }
      place <<= 1;
    }
    return nullptr;
  }
  const Json* find(const char* key, const char* expected) {
    if (const auto* found = look(key)) return found;
    fail("missing " + member(key) + "; expected " + expected);
    return nullptr;
  }
  void mistyped(const char* key, const char* expected) {
    fail(member(key) + " is " + written(*look(key)) + "; expected " + expected);
  }
  std::string member(std::string_view key) const {
    return "\"" + (name_.empty() ? "" : std::string(name_) + ".") + std::string(key) + "\"";
  }
  std::set<std::string_view> known() const { return {asked_.begin(), asked_.begin() + asked_count_}; }

  const Json* object_;
  std::string_view name_;
  std::string& error_;
  // A key that is asked for twice may stand here twice.
  std::array<const char*, 48> asked_ = {};
  std::size_t asked_count_ = 0;
  // A bit for each of the first 64 members: no object that we know has more.
  std::uint64_t found_ = 0;
};

Op read_acquire(Members& args) {
  Acquire acquire{args.has("wait") ? args.boolean("wait") : true, args.maybe_number("detached_ms")};
  const auto mode = args.has("mode") ? args.text("mode") : "exclusive";
  if (mode == "shared") acquire.mode = Mode::shared;
  if (mode == "counted") {
    acquire.mode = Mode::counted;
    acquire.limit = args.number("limit");
    if (acquire.limit == 0) args.fail("\"args.limit\" is 0; expected 1 or more");
  }
  if (acquire.mode == Mode::exclusive && mode != "exclusive")
    args.fail("\"args.mode\" is \"" + mode + "\"; expected \"exclusive\", \"shared\" or \"counted\"");
  acquire.max_hold_ms = args.maybe_number("max_hold_ms").value_or(0);
  acquire.lock_delay_ms = args.maybe_number("lock_delay_ms").value_or(0);
  acquire.is_pinned = args.has("pinned") && args.boolean("pinned");
  if (args.has("queue")) acquire.queue = args.text("queue");
  if (args.has("level")) acquire.level = args.integer("level");
  acquire.any = args.maybe_number("any").value_or(0);
  if (args.has("of")) acquire.of = args.texts("of");
  if (acquire.any > 0 && acquire.of.empty()) args.fail("\"args.any\" requires a pool in \"args.of\"");
  return acquire;
}

Op read_once(Members& args) {
  Once once;
  once.keep_ms = args.number("keep_ms");
  once.attempts = args.number("attempts");
  once.replay = args.one_of("on_fail", {"next", "replay"}) == "replay";
  if (args.has("input")) once.input = args.text("input");
  if (args.has("wait")) once.wait = args.boolean("wait");
  if (args.has("period")) once.period = Once::Period{args.integer("period"), args.integer("latest")};
  once.fresh_ms = args.maybe_number("fresh_ms").value_or(0);
  once.max_hold_ms = args.maybe_number("max_hold_ms").value_or(0);
  once.retry_delay_ms = args.maybe_number("retry_delay_ms").value_or(0);
  if (args.has("refund")) {
    const bool is_possible = args.one_of("refund", {"if_left", "possible"}) == "possible";
    once.refund = is_possible ? Once::Refund::possible : Once::Refund::if_left;
  }
  if (once.period && args.has("claim")) {
    using enum Once::Claim::Kind;
    const auto kind = args.one_of("claim", {"current", "catch_up", "again"});
    once.claim = Once::Claim{kind == "again"      ? again
                             : kind == "catch_up" ? catch_up
                                                  : current,
                             args.integer("period_ends"),
                             args.has("earliest") ? args.integer("earliest") : once.period->begins,
                             args.has("called_at") ? args.integer("called_at") : 0};
  }
  return once;
}

Op read_finish(Members& args) {
  OnceFinish finish{args.token("token"), args.integer("code"), args.text("value"), false};
  if (args.has("cut")) finish.cut = args.boolean("cut");
  return finish;
}

// "superseded" and "deadlock" say that it was refused whatever the lock's state.
NotGranted read_not_granted(Members& ret) {
  const bool superseded = ret.has("superseded") && ret.boolean("superseded");
  const bool deadlock = ret.has("deadlock") && ret.boolean("deadlock");
  return NotGranted{superseded || deadlock, superseded};
}

Ret read_once_ret(Members& ret) {
  if (ret.has("outcome")) {
    JobOutcome outcome{ret.text("outcome"),   ret.integer("code"),    ret.text("value"),
                       ret.number("attempt"), ret.number("revision"), false};
    if (ret.has("cut")) outcome.cut = ret.boolean("cut");
    return outcome;
  }
  if (!ret.boolean("run")) return read_not_granted(ret);
  return Run{ret.token("token"), ret.number("attempt")};
}

Ret read_finished(Members& ret) {
  if (ret.boolean("finished")) return Finished{ret.text("state"), ret.number("revision")};
  ret.boolean("stale_token");
  return StaleToken{};
}

Op read_status_set(Members& args) {
  StatusSet set;
  set.state = args.text("state");
  if (args.has("code")) set.code = args.integer("code");
  if (args.has("value")) set.value = args.text("value");
  set.token = args.maybe_token("token");
  set.if_revision = args.maybe_number("if_revision");
  if (args.has("ttl_ms")) set.ttl_ms = args.number("ttl_ms");
  return set;
}

Ret read_granted(Members& ret) {
  if (!ret.boolean("granted")) return read_not_granted(ret);
  return Granted{ret.token("token"), ret.maybe_number("entries").value_or(1), ret.maybe_number("slot")};
}

Ret read_status_written(Members& ret) {
  if (ret.boolean("set")) return StatusWritten{ret.token("revision")};
  if (ret.has("stale_token") && ret.boolean("stale_token")) return StaleToken{};
  return RevisionDiffers{ret.number("revision")};
}

Ret read_cleared(Members& ret) {
  const bool cleared = ret.boolean("cleared");
  if (!cleared && ret.has("revision")) return RevisionDiffers{ret.number("revision")};
  return Cleared{cleared};
}

Ret read_status_seen(Members& ret) {
  StatusSeen seen;
  if (!ret.is_null("state")) {
    RecordSeen record;
    record.state = ret.text("state");
    record.revision = ret.token("revision");
    if (ret.has("value")) record.value = ret.text("value");
    if (ret.has("code") && !ret.is_null("code")) record.code = ret.integer("code");
    if (ret.has("token") && !ret.is_null("token")) record.token = ret.token("token");
    record.cut = ret.has("cut") && ret.boolean("cut");
    seen.record = std::move(record);
  }
  // What has no list has told its one holder.
  const bool one = ret.has("holder") && !ret.is_null("holder");
  if (ret.has("holders")) {
    seen.holders = ret.tokens("holders");
    for (const Token holder : seen.holders) {
      if (holder == 0) ret.fail("\"ret.holders\" contains 0; tokens start at 1");
    }
    if (ret.has("holder") && seen.holders != (one ? std::vector{ret.token("holder")} : std::vector<Token>()))
      ret.fail("\"ret.holder\" contradicts \"ret.holders\"; expected the same token, or only the list");
  } else if (one) {
    seen.holders = {ret.token("holder")};
  } else if (!ret.has("holder")) {
    ret.token("holder");
  }
  seen.more = ret.maybe_number("holder_count").value_or(0) > seen.holders.size();
  return seen;
}

Ret read_txn_ret(Members& ret) {
  if (ret.has("differs")) return ret.key_and_value("differs");
  return Committed{ret.micro_ops("txn")};
}

Ret read_string_seen(Members& ret) {
  return ValueSeen{ret.is_null("value") ? Value() : Value(ret.view("value"))};
}

struct Shape {
  Op (*args)(Members&);
  Ret (*ret)(Members&);
};

Ret read_done(Members&) {
  return Done{};
}
Ret read_value_seen(Members& ret) {
  return ValueSeen{ret.value("value")};
}

const std::map<std::string_view, Shape>& shapes() {
  static const std::map<std::string_view, Shape> all{
      {"acquire", {read_acquire, read_granted}},
      {"release",
       {[](Members& a) -> Op { return Release{a.token("token"), a.has("stopped") && a.boolean("stopped")}; },
        [](Members& r) -> Ret { return Stood{r.boolean("released")}; }}},
      {"renew",
       {[](Members& a) -> Op {
          return Renew{a.token("token"), a.number("ttl_ms")};
        },
        [](Members& r) -> Ret { return Stood{r.boolean("held")}; }}},
      {"check",
       {[](Members& a) -> Op { return CheckHold{a.token("token")}; },
        [](Members& r) -> Ret { return Stood{r.boolean("held")}; }}},
      {"status_set", {read_status_set, read_status_written}},
      {"status_clear",
       {[](Members& a) -> Op { return StatusClear{a.maybe_number("if_revision")}; }, read_cleared}},
      {"status_get", {[](Members&) -> Op { return StatusGet{}; }, read_status_seen}},
      {"expire",
       {[](Members& a) -> Op {
          return Expire{a.token("token"), a.has("closed") && a.boolean("closed")};
        },
        nullptr}},
      {"read", {[](Members&) -> Op { return Read{}; }, read_value_seen}},
      {"write", {[](Members& a) -> Op { return Write{a.value("value")}; }, read_done}},
      {"cas",
       {[](Members& a) -> Op {
          return Cas{a.value("from"), a.value("to")};
        },
        [](Members& r) -> Ret { return Swapped{r.boolean("swapped")}; }}},
      {"get", {[](Members&) -> Op { return Get{}; }, read_string_seen}},
      {"put", {[](Members& a) -> Op { return Put{a.view("value")}; }, read_done}},
      {"append", {[](Members& a) -> Op { return Append{a.view("value")}; }, read_done}},
      {"leave",
       {[](Members& a) -> Op { return Leave{a.token("token"), a.has("stopped") && a.boolean("stopped")}; },
        [](Members& r) -> Ret { return Stood{r.boolean("left")}; }}},
      {"downgrade",
       {[](Members& a) -> Op { return Downgrade{a.token("token")}; },
        [](Members& r) -> Ret { return Stood{r.boolean("downgraded")}; }}},
      {"break",
       {[](Members& a) -> Op {
          return Break{a.token("token"), a.has("now") && a.boolean("now")};
        },
        [](Members& r) -> Ret {
          r.has("blocked_ms");
          return Stood{r.boolean("broken")};
        }}},
      {"once", {read_once, read_once_ret}},
      {"once_finish", {read_finish, read_finished}},
      {"txn", {[](Members& a) -> Op { return Txn{a.micro_ops("txn")}; }, read_txn_ret}},
  };
  return all;
}

void read_outcome(Members& line, std::string_view name, const Shape& shape, Operation& operation) {
  if (!line.has("end"))
    return line.fail("missing \"end\"; expected a time, or null if the outcome is unknown");
  if (line.is_null("end")) {
    if (line.has("ret"))
      line.fail("\"ret\" is not allowed with \"end\": null, which marks an unknown outcome");
    return;
  }
  if (!shape.ret)
    return line.fail("\"end\" of operation \"" + std::string(name) + "\" is a time; expected null");
  operation.end = line.integer("end");
  if (*operation.end < operation.start)
    line.fail("\"end\" is before \"start\"; expected a time at or after it");
  if (operation.queued && (*operation.queued < operation.start || *operation.queued > *operation.end))
    line.fail("\"queued\" is not between \"start\" and \"end\"");
  Members ret = line.object("ret", "ret");
  operation.ret = shape.ret(ret);
  ret.finish();
  if (const auto* txn = get_if<Txn>(&operation.op); txn && !is_outcome(*txn, *operation.ret))
    line.fail("\"ret.txn\" does not match \"args.txn\"; expected the same steps, each with its value");
}

void read_line(const Json& json, Operation& operation, CallerCache& callers, std::string& error) {
  Members line(&json, "", error);
  operation.client = line.number("client");
  if (line.has("key")) operation.key = line.view("key");
  operation.start = line.integer("start");
  operation.group = line.maybe_number("group");
  if (line.has("queued")) operation.queued = line.integer("queued");
  if (line.has("session")) {
    Asker asker{line.number("session")};
    if (line.has("under")) asker.under = line.tokens("under");
    if (line.has("shown")) asker.shown = line.tokens("shown");
    asker.level = line.maybe_number("level").value_or(0);
    operation.asker = callers.add(operation.client, std::move(asker));
  }
  const auto name = line.view("op");
  // A transaction has its keys in its steps.
  if (name != "txn") line.view("key");
  if (name == "txn" && !operation.key.empty())
    line.fail("\"key\" of a txn is \"" + std::string(operation.key) + "\"; omit it or use \"\"");
  if (!error.empty()) return;
  const auto found = shapes().find(name);
  if (found == shapes().end()) {
    std::string known;
    for (const auto& shape : shapes()) known += (known.empty() ? "" : ", ") + std::string(shape.first);
    line.fail("unknown operation \"" + std::string(name) + "\"; expected one of " + known);
    return;
  }
  if (line.has("args")) {
    Members args = line.object("args", "args");
    operation.op = found->second.args(args);
    args.finish();
  } else {
    Members args(nullptr, "args", error);
    operation.op = found->second.args(args);
  }
  read_outcome(line, name, found->second, operation);
  line.finish();
}

// lockctl 0.1.0 and 0.2.0 write the value of a record or a job as it is, even if it is not UTF-8. This
// returns the line with that value in today's form.
std::string with_binary_value_as_text(std::string_view line) {
  rapidjson::Document json;
  json.Parse(line.data(), line.size());
  if (json.HasParseError() || !json.IsObject()) return std::string(line);
  const auto op = json.FindMember("op");
  const auto is_op = [&](const char* name) { return op != json.MemberEnd() && op->value == name; };
  if (!is_op("once") && !is_op("once_finish") && !is_op("status_set") && !is_op("status_get"))
    return std::string(line);
  for (auto& part : json.GetObject()) {
    if (!part.value.IsObject() || !part.value.HasMember("value") || !part.value["value"].IsString()) continue;
    Json& value = part.value["value"];
    const auto text = '\0' + base::hex_bytes({value.GetString(), value.GetStringLength()});
    value.SetString(text.data(), static_cast<rapidjson::SizeType>(text.size()), json.GetAllocator());
  }
  rapidjson::StringBuffer out;
  rapidjson::Writer<rapidjson::StringBuffer> writer(out);
  json.Accept(writer);
  return {out.GetString(), out.GetSize()};
}

}  // namespace

base::Result<History> parse_json(std::string_view text, const std::string& file,
                                 std::vector<std::size_t>* lines) {
  History history;
  history.reserve(static_cast<std::size_t>(std::ranges::count(text, '\n')) + 1);
  std::string copy;  // in which a line is parsed where it stands
  std::string error;
  CallerCache callers;
  // Enough for nearly every line.
  std::vector<char> room(std::size_t{1} << 16);
  rapidjson::MemoryPoolAllocator<> pool(room.data(), room.size());
  rapidjson::Document json(&pool);
  std::size_t line_number = 0;
  while (!text.empty()) {
    ++line_number;
    const auto newline = text.find('\n');
    const auto line = text.substr(0, newline);
    text = newline == std::string_view::npos ? std::string_view() : text.substr(newline + 1);
    if (line.find_first_not_of(" \t\r") == std::string_view::npos) continue;
    const auto where = [&] { return file + ":" + std::to_string(line_number) + ": "; };
    if (line.find('\0') != std::string_view::npos) return base::Error{where() + kZeroByteError};
    if (history.empty() && line[line.find_first_not_of(" \t\r")] == '[')
      return base::Error{where() +
                         "found a JSON array; expected one object per line (convert it with `jq -c '.[]'`)"};
    if (const auto exceeded = bounded_json::check_limits(line, bounded_json::kFileValuesMax))
      return base::Error{where() + exceeded->message};
    json.SetNull();
    pool.Clear();
    copy = line;
    json.ParseInsitu<rapidjson::kParseValidateEncodingFlag>(copy.data());
    if (json.GetParseError() == rapidjson::kParseErrorStringInvalidEncoding) {
      copy = with_binary_value_as_text(line);
      json.ParseInsitu<rapidjson::kParseValidateEncodingFlag>(copy.data());
    }
    if (json.HasParseError() || !json.IsObject()) {
      return base::Error{where() +
                         "not a JSON object; expected one operation per line, such as {\"client\": …, "
                         "\"key\": …, \"op\": …, \"args\": {…}, \"start\": …, \"end\": …, \"ret\": {…}}"};
    }
    if (lines != nullptr) lines->push_back(line_number);
    read_line(json, history.emplace_back(), callers, error);
    if (error.empty()) continue;
    // It may tell of a key with a line end in it.
    std::ranges::replace_if(
        error, [](unsigned char c) { return c < 0x20; }, ' ');
    return base::Error{where() + error};
  }
  return history;
}

}  // namespace check
