// A machine as a sequence of pieces, for snapshots: frozen at once, written and read a piece at a time.
//
//   a piece   elements, one behind the other: a tag (a byte), then the element. The first piece begins with
//   the
//             head, which stands nowhere else
//   head      1: format version, which follows from the machine's level; stamp; counters; rest; settings; how
//   many sessions, holds, blocks, records and
//             audit entries and keys follow
//   session   2: number, and its fields but for its holds
//   hold      3: token, and its fields
//   block     4: token, end, names, whether a Release ends it
//   record    5: name, and its fields
//   audit     6: number, and its fields
//   key       7: itself, and its fields
//   job       8: name, and its fields; from level 3
//   member    9: name, and its fields; from level 3
//
// The kinds come in this order, each with keys rising.
#pragma once

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <utility>

#include "core/base/result.hpp"
#include "core/state/machine.hpp"
#include "core/state/snapshot/rebuild.hpp"

namespace wire {
class Reader;
}  // namespace wire

namespace lock {

struct ImagePiece {
  std::string bytes;
  std::string next;  // where the following piece begins; empty: this is the last
};

class Image {
 public:
  // Takes a copy of the machine, which costs next to nothing and goes on being changed.
  explicit Image(Machine frozen) : machine_(std::move(frozen)) {}
  // A backup has neither the messages for other groups nor the copies of moves.
  static Image of_backup(Machine frozen);

  // Whole elements, as many as fit into `bytes_max` and at least one. `from` is empty, or the `next` of the
  // piece before; anything else gives a piece that no reader takes. The same state gives the same pieces on
  // every replica, and any piece can be had again.
  ImagePiece piece(const std::string& from, std::size_t bytes_max) const;

  const Machine& machine() const { return machine_; }
  // To be called until it says true before a large image is destroyed: see Machine::shed.
  bool shed(std::size_t elements) { return machine_.shed(elements); }

 private:
  // Returns whether a backup omits the record or the key with this name.
  bool omits(std::string_view name) const;
  Rebuild::Head head() const;

  Machine machine_;
  bool is_backup_ = false;
};

// Receives rows in the order of their names.
template <class Row>
using RowSink = std::function<void(const std::string& name, const Row& row)>;

// All records and keys of a state that is too large for memory. Each function calls its sink with every row.
struct StreamedRows {
  std::uint64_t records = 0;
  std::uint64_t keys = 0;
  std::uint64_t last_touch = 0;  // as Counters::touch
  std::function<void(const RowSink<RecordState>&)> for_each_record;
  std::function<void(const RowSink<KeyState>&)> for_each_key;
};
// Calls `emit` with each piece of the image of `machine`, which has `rows` in place of its own.
void write_image(const Machine& machine, const StreamedRows& rows, std::size_t bytes_max,
                 const std::function<void(std::string_view piece)>& emit);

// Takes pieces in their order, from a stranger: accepts only what an Image gives, whatever its bytes_max.
class ImageReader {
 public:
  // The bounds that no setting moves are those of the machine that was frozen; the image says the others.
  // `newest`: the highest level that this program knows.
  explicit ImageReader(Limits limits, base::Level newest = base::kLevelNewest)
      : newest_(newest), rebuild_(limits) {}

  // The records and keys on which nothing else depends are validated and passed to these sinks. The machine
  // will lack them.
  void divert(RowSink<RecordState> records, RowSink<KeyState> keys) {
    record_sink_ = std::move(records);
    key_sink_ = std::move(keys);
  }
  // Costs as much as the piece is long. After an error every feed and finish() says it again.
  base::Status feed(std::string_view piece);
  // Nothing may be missing. Costs nothing to speak of.
  base::Result<Machine> finish();
  // As Image::shed, of an image that was refused or isn't wanted any more.
  bool shed(std::size_t elements) { return rebuild_.shed(elements); }

 private:
  base::Status take(std::string_view piece);
  base::Status take_head(wire::Reader& reader);
  base::Status take_element(std::uint8_t tag, wire::Reader& reader);

  base::Level newest_;
  base::Level level_ = base::kLevelFirst;  // of the image, once its head is read
  Rebuild rebuild_;
  RowSink<RecordState> record_sink_;
  RowSink<KeyState> key_sink_;
  bool begun_ = false;
  std::optional<base::Error> error_;
};

}  // namespace lock
