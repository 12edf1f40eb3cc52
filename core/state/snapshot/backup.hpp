// A backup: what a cluster's state was at one entry of its log, as a file.
//
//   the line "lockd backup"
//   blocks   kind (1), length of the payload (4, little-endian), payload, crc32c (4; of the one of the block
//            before, of kind, length and payload: a block that is lost, doubled or in another's place is
//            noticed)
//
//   1 head   format version, when it was taken, cluster, entry, its term, members, version of lockd
//   2 piece  of a machine's image (image.hpp), in their order
//   3 end    how many pieces there are, and their bytes
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "core/api/reply.hpp"
#include "core/base/bytes.hpp"
#include "core/base/fields.hpp"
#include "core/base/result.hpp"
#include "core/base/variant.hpp"

namespace wire {

// Goes up with what older programs can't read.
constexpr std::uint64_t kBackupFormat = 1;

struct BackupHead {
  std::uint64_t format = kBackupFormat;
  std::int64_t taken_ms = 0;  // since 1970, by the clock of whoever took it: for people
  lock::BackupSource source;
  bool operator==(const BackupHead&) const = default;
  FIELDS(format, taken_ms, source.cluster, source.index, source.term, source.members, source.version);
};
struct BackupEnd {
  std::uint64_t pieces = 0;
  std::uint64_t bytes = 0;
  bool operator==(const BackupEnd&) const = default;
  FIELDS(pieces, bytes);
};

// Each call answers the next bytes of the file.
class BackupWriter {
 public:
  std::string begin(const BackupHead& head);
  std::string piece(std::string_view piece);
  std::string end();

 private:
  std::string block(std::uint8_t kind, std::string_view payload);

  std::uint32_t checksum_ = 0;
  BackupEnd end_;
};

// Takes the file in any cuts. Accepts only what a BackupWriter gives; after an error it stays in error.
class BackupReader {
 public:
  using Part = base::Variant<BackupHead, base::Bytes, BackupEnd>;

  void feed(std::string_view bytes);
  // Nothing: more bytes are needed. Behind the BackupEnd nothing may follow.
  base::Result<std::optional<Part>> next();
  // Once all was fed and next() has nothing more: whether that was a whole backup.
  base::Status finish() const;

 private:
  base::Result<std::optional<Part>> read();
  base::Result<Part> decode(std::uint8_t kind, std::string_view payload);

  std::string buffer_;
  std::size_t consumed_ = 0;
  std::uint32_t checksum_ = 0;
  bool has_title_ = false, has_head_ = false, has_end_ = false;
  BackupEnd seen_;
  std::optional<base::Error> error_;
};

}  // namespace wire
