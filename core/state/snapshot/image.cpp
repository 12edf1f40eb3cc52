#include "core/state/snapshot/image.hpp"

#include <cstdint>
#include <utility>

#include "core/base/check.hpp"
#include "core/state/snapshot/message_codec.hpp"
#include "core/state/types/group_message.hpp"
#include "core/wire/archive.hpp"

namespace lock {
namespace {

// The format of the first level; each level has one of its own, in order.
constexpr std::uint64_t kFirstFormat = 2;

std::uint64_t format_of(base::Level level) {
  return kFirstFormat + level.value - base::kLevelFirst.value;
}

// For ever, as those of kTag. They also order the kinds.
enum class Kind : std::uint8_t {
  head = 1,
  session = 2,
  hold = 3,
  block = 4,
  record = 5,
  audit = 6,
  key = 7,
  job = 8,
  member = 9
};

Rebuild::Head head_of(const Machine& machine) {
  return {machine.level(),
          machine.stamp(),
          machine.counters(),
          machine.rest(),
          settings_of(machine.limits()),
          machine.sessions().size(),
          machine.holds().size(),
          machine.blocks().size(),
          machine.records().size(),
          machine.audit().entries().size(),
          machine.policy().state(),
          machine.full_disks(),
          machine.keys().size(),
          machine.placement() == nullptr ? std::nullopt : std::optional(*machine.placement()),
          machine.erased_keys().rows(),
          machine.jobs().size(),
          machine.pool_members().size(),
          machine.state().head.epoch,
          machine.state().head.uncounted_quotas,
          machine.state().head.wall_offset};
}

// Puts elements into a piece until one is too many, and knows where that one stands.
class Packer {
 public:
  Packer(base::Level level, std::size_t bytes_max, bool is_backup)
      : level_(level), bytes_max_(bytes_max), is_backup_(is_backup) {}

  // Whether it is in.
  bool add(Kind kind, const auto&... parts) {
    const std::size_t before = bytes.size();
    base::Encoder(bytes).u8(static_cast<std::uint8_t>(kind));
    wire::Writer writer(bytes, level_, kMessageCodec);
    writer(parts...);
    if (before == 0 || bytes.size() <= bytes_max_) return true;
    bytes.resize(before);
    return false;
  }

  // Whether all from `at` on are in; else `next` is set.
  bool add_all(Kind kind, const auto& map, auto at, const auto& omits) {
    for (; at != map.end(); ++at) {
      if (omits(at->first) || add(kind, at->first, image_of(at->second))) continue;
      next = static_cast<char>(kind);
      wire::Writer writer(next, level_);
      writer(at->first);
      return false;
    }
    return true;
  }

  std::string bytes;
  std::string next;

 private:
  template <class Element>
  static const Element& image_of(const Element& element) {
    return element;
  }
  // The client may confirm its grant after the backup, and the restored cluster would not know that.
  void confirm_in_backup(HoldEntries& entries) const {
    for (HoldEntry& entry : entries) entry.is_provisional = entry.is_provisional && !is_backup_;
  }
  static const AuditRecord& image_of(const Audit::Entry& entry) { return *entry.record; }
  Block image_of(Block block) const {
    confirm_in_backup(block.entries);
    return block;
  }
  Hold image_of(Hold hold) const {
    confirm_in_backup(hold.entries);
    return hold;
  }

  base::Level level_;
  std::size_t bytes_max_;
  bool is_backup_;
};

base::Error refusal(const char* flaw) {
  return base::Error{std::string("cannot read a snapshot chunk: ") + flaw};
}

// A cursor is the kind and the key of the first element behind it. Nothing: it was never given. Kinds behind
// that of the cursor are taken from their beginning.
template <class Map>
std::optional<typename Map::const_iterator> place_of(const Map& map, Kind kind, std::string_view cursor) {
  if (cursor.empty() || static_cast<Kind>(cursor.front()) != kind) return map.begin();
  using Key = std::remove_const_t<typename Map::value_type::first_type>;
  auto key = wire::read<Key>(cursor.substr(1), "a cursor");
  if (!key) return std::nullopt;
  return map.lower_bound(key.value());
}

}  // namespace

Image Image::of_backup(Machine frozen) {
  Image image(std::move(frozen));
  image.is_backup_ = true;
  return image;
}

bool Image::omits(std::string_view name) const {
  const ShardState& shards = machine_.shards();
  return is_backup_ && shards.has_transfers() && shards.other_owner(name) &&
         !(is_scoped(name) && shards.placement()->has_torn_keys);
}

Rebuild::Head Image::head() const {
  auto head = head_of(machine_);
  if (!is_backup_ || !head.placement) return head;
  for (auto& [to, outbox] : head.placement->outboxes) outbox.waiting = {};
  if (std::exchange(head.placement->transfers, {}).empty()) return head;
  for (const auto& [name, record] : machine_.records()) head.records -= omits(name) ? 1 : 0;
  for (const auto& [key, state] : machine_.keys()) head.keys -= omits(scoped(key)) ? 1 : 0;
  return head;
}

ImagePiece Image::piece(const std::string& from, std::size_t bytes_max) const {
  const auto first = from.empty() ? Kind::head : static_cast<Kind>(from.front());
  if (first > Kind::member || (!from.empty() && first <= Kind::head)) return {};
  Packer packer(machine_.level(), bytes_max, is_backup_);
  if (from.empty()) packer.add(Kind::head, format_of(machine_.level()), head());
  bool is_known = true;
  // Whether the piece may go on with the next kind.
  const auto add = [&](Kind kind, const auto& map) {
    if (kind < first) return true;
    const auto at = place_of(map, kind, from);
    is_known = is_known && at.has_value();
    const auto is_omitted = [&](const auto& key) {
      if constexpr (std::is_same_v<decltype(key), const std::string&>)
        return is_backup_ && (kind == Kind::key ? omits(scoped(key)) : omits(key));
      return false;
    };
    return is_known && packer.add_all(kind, map, *at, is_omitted);
  };
  const bool all = add(Kind::session, machine_.sessions()) && add(Kind::hold, machine_.holds()) &&
                   add(Kind::block, machine_.blocks()) && add(Kind::record, machine_.records()) &&
                   add(Kind::audit, machine_.audit().entries()) && add(Kind::key, machine_.keys()) &&
                   add(Kind::job, machine_.jobs()) && add(Kind::member, machine_.pool_members());
  if (!is_known) return {};
  CHECK(all == packer.next.empty());
  return {std::move(packer.bytes), std::move(packer.next)};
}

void write_image(const Machine& machine, const StreamedRows& rows, std::size_t bytes_max,
                 const std::function<void(std::string_view piece)>& emit) {
  Packer packer(machine.level(), bytes_max, /*is_backup=*/false);
  const auto sink_of = [&](Kind kind) {
    return [&, kind](const auto& key, const auto& element) {
      while (!packer.add(kind, key, element)) emit(std::exchange(packer.bytes, {}));
    };
  };
  auto head = head_of(machine);
  head.records = rows.records;
  head.keys = rows.keys;
  head.counters.touch = rows.last_touch;
  sink_of(Kind::head)(format_of(machine.level()), head);
  for (const auto& [id, session] : machine.sessions()) sink_of(Kind::session)(id, session);
  for (const auto& [token, hold] : machine.holds()) sink_of(Kind::hold)(token, hold);
  for (const auto& [token, block] : machine.blocks()) sink_of(Kind::block)(token, block);
  rows.for_each_record(sink_of(Kind::record));
  for (const auto& [number, entry] : machine.audit().entries()) sink_of(Kind::audit)(number, *entry.record);
  rows.for_each_key(sink_of(Kind::key));
  for (const auto& [name, job] : machine.jobs()) sink_of(Kind::job)(name, job);
  for (const auto& [name, member] : machine.pool_members()) sink_of(Kind::member)(name, member);
  emit(packer.bytes);
}

base::Status ImageReader::feed(std::string_view piece) {
  if (error_) return *error_;
  auto status = take(piece);
  if (!status) error_ = status.failure();
  return status;
}

base::Result<Machine> ImageReader::finish() {
  if (!error_ && !begun_) error_ = base::Error{"invalid snapshot: it is empty"};
  if (error_) return *error_;
  auto machine = rebuild_.finish();
  error_ = machine ? base::Error{"the snapshot has already been read"} : machine.failure();
  return machine;
}

base::Status ImageReader::take(std::string_view piece) {
  if (piece.empty()) return refusal("it is empty");
  for (wire::Reader reader(piece, level_, kMessageCodec); reader.more();) {
    const auto tag = reader.tag();
    if ((tag == static_cast<std::uint8_t>(Kind::head)) == begun_)
      return refusal("the header is missing or misplaced");
    auto status = begun_ ? take_element(tag, reader) : take_head(reader);
    if (!status) return status;
    begun_ = true;
  }
  return base::Done{};
}

base::Status ImageReader::take_head(wire::Reader& reader) {
  std::uint64_t format = 0;
  Rebuild::Head head;
  reader(format);
  if (format < kFirstFormat || format > format_of(newest_)) return refusal("unsupported format version");
  head.level = level_ = base::Level(format - kFirstFormat + base::kLevelFirst.value);
  reader.speak(level_);
  reader(head);
  if (const char* flaw = reader.flaw_so_far()) return refusal(flaw);
  return rebuild_.begin(head);
}

base::Status ImageReader::take_element(std::uint8_t tag, wire::Reader& reader) {
  const auto read = [&](auto key, auto element) -> base::Status {
    reader(key, element);
    if (const char* flaw = reader.flaw_so_far()) return refusal(flaw);
    auto status = rebuild_.add(key, std::move(element));
    if constexpr (std::is_same_v<decltype(element), RecordState>) {
      if (const auto row = status && record_sink_ ? rebuild_.take_independent_record(key) : std::nullopt)
        record_sink_(key, *row);
    } else if constexpr (std::is_same_v<decltype(element), KeyState>) {
      if (const auto row = status && key_sink_ ? rebuild_.take_independent_key(key) : std::nullopt)
        key_sink_(key, *row);
    }
    return status;
  };
  switch (static_cast<Kind>(tag)) {
    case Kind::head:
      break;
    case Kind::session:
      return read(SessionId(), Session());
    case Kind::hold:
      return read(Token(), Hold());
    case Kind::block:
      return read(Token(), Block());
    case Kind::record:
      return read(std::string(), RecordState());
    case Kind::audit:
      return read(std::uint64_t(0), AuditRecord());
    case Kind::key:
      return read(std::string(), KeyState());
    case Kind::job:
      return read(std::string(), Job());
    case Kind::member:
      return read(std::string(), PoolMember());
  }
  return refusal("unknown tag");
}

}  // namespace lock
